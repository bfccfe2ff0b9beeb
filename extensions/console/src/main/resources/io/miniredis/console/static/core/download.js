// Whole values, which the replies of views would cut, and their way into a file.
import { ofRead, stream } from './api.js';
import { show, toArray } from './bytes.js';

const KEEP_FILE_MILLIS = 60_000;

/**
 * Runs a command, and returns every scalar of its reply, uncut and without the nesting. A scan
 * takes only its key, and runs to its end.
 *
 * @param {number} database
 * @param {Command} command
 * @returns {Promise<(Bytes | null)[]>}
 */
export async function runWhole(database, ...command) {
  /** @type {(Bytes | null)[]} */
  const scalars = [];
  const { signal } = new AbortController();
  await stream('download', { database, command }, signal, ({ rest, next = [] }) => {
    if (rest) scalars[scalars.length - 1] += rest;
    for (const scalar of next) scalars.push(scalar);
  }).catch((error) => Promise.reject(ofRead(error)));
  return scalars;
}

/**
 * Lets the browser save bytes as a file.
 *
 * @param {Bytes} name
 * @param {string} extension
 * @param {Bytes[]} pieces
 */
export function saveFile(name, extension, pieces) {
  const link = document.createElement('a');
  const file = new Blob(pieces.map(toArray), { type: 'application/octet-stream' });
  link.href = URL.createObjectURL(file);
  link.download = `${show(name, 100).replace(/[^\p{L}\p{N}.@-]/gu, '_')}.${extension}`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), KEEP_FILE_MILLIS);
}
