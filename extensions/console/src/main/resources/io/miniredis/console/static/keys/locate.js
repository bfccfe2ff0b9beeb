// Finds again the element that the user has opened, so that a change hits that one or none.
import { call, isError, orThrow, tryAll } from '../core/api.js';
import { isCut, startOf } from '../core/bytes.js';

/** Neighbors are sent back with a change, so large ones are left out. */
const MAX_NEIGHBOR_BYTES = 32_768;

/**
 * @typedef {[read: Command, expected: unknown]} Check
 * @typedef {{ value: Stored, checks: Check[] }} Found the element's current value. While the checks
 *   hold, it is the same element with that value.
 * @typedef {() => Promise<Found>} Locate throws if the element is gone
 */

/**
 * Compares two values, as far as both are known.
 *
 * @type {(one: Stored, other: Stored | undefined) => boolean}
 */
export function isSame(one, other) {
  if (one.length !== other?.length) return false;
  const [a, b] = [startOf(one), startOf(other)];
  return a.startsWith(b) || b.startsWith(a);
}

/**
 * Runs `commands` in one transaction if all checks hold. Returns their replies, or else null.
 *
 * @param {Bytes} key
 * @param {Check[]} checks
 * @param {Command[]} commands
 * @param {number} [database] if not the one in the URL
 */
export async function changeIf(key, checks, commands, database) {
  const reads = checks.map(([read]) => read);
  const expected = checks.map(([, reply]) => reply);
  const result = await call('change', { database, key, reads, expected, commands });
  return result.conflict ? null : result.replies.map(orThrow);
}

/**
 * Runs commands that read a key, which may have got another type.
 *
 * @template {readonly Command[]} const L
 * @param {L} commands
 */
async function read(...commands) {
  const replies = await tryAll(...commands);
  if (replies.some((reply) => isError(reply) && reply.$error.includes('WRONGTYPE')))
    throw new Error('Nothing was changed: a key of another type has replaced this one.');
  return /** @type {RepliesTo<L>} */ (replies.map(orThrow));
}

/** @param {string} noun */
const gone = (noun) =>
  new Error(`Nothing was changed: the ${noun} was deleted or has expired since you opened it.`);

/**
 * For an element that has a name.
 *
 * @type {(noun: string, command: ReadCommand) => Locate}
 */
export const byName = (noun, command) => async () => {
  const [value] = await read(command);
  if (value === null) throw gone(noun);
  return { value, checks: [[command, value]] };
};

/** @type {(key: Bytes, member: Bytes) => Locate} */
export const inSet = (key, member) => async () => {
  const command = /** @type {const} */ (['SISMEMBER', key, member]);
  if ((await read(command))[0] === 0) throw gone('member');
  return { value: member, checks: [[command, 1]] };
};

/**
 * An element of a list has no name, and its index shifts. It counts as the same if the length and
 * its neighbors are unchanged, or if it is at its index and no other element has its value.
 *
 * @param {Bytes} key
 * @param {number} index
 * @param {{ length: number, first: number, values: Stored[] }} seen the list's length, and a page
 * @returns {Locate}
 */
export const inList = (key, index, seen) => async () => {
  /** @param {number} i */
  const seenAt = (i) => seen.values[i - seen.first];
  /** @param {number} i */
  const isNeighbor = (i) => seenAt(i) !== undefined && seenAt(i).length <= MAX_NEIGHBOR_BYTES;
  let [from, to] = [index, index];
  for (let bytes = 0; bytes < MAX_NEIGHBOR_BYTES && isNeighbor(from - 1);)
    bytes += seenAt(--from).length;
  for (let bytes = 0; bytes < MAX_NEIGHBOR_BYTES && isNeighbor(to + 1);)
    bytes += seenAt(++to).length;

  const range = /** @type {const} */ (['LRANGE', key, from, to]);
  const [length, values] = await read(['LLEN', key], range);
  if (length === 0) throw gone('list');
  const value = values[index - from];
  const opened = seenAt(index);
  /** @type {Check[]} */
  const checks = [
    [['LLEN', key], length],
    [range, values],
  ];
  const isInPlace =
    length === seen.length &&
    values.length === to - from + 1 &&
    values.every((each, i) => from + i === index || isSame(each, seenAt(from + i)));
  if (isInPlace) return { value, checks };

  if (!isCut(opened) && seen.values.filter((each) => isSame(each, opened)).length === 1) {
    const search = /** @type {const} */ (['LPOS', key, opened, 'COUNT', 2]);
    const [indexes] = await read(search);
    if (String(indexes) === String(index)) return { value: opened, checks: [[search, indexes]] };
  }
  throw new Error(
    `Nothing was changed: the list has changed, so index ${index} may hold another element. Go back, and choose the element again.`,
  );
};
