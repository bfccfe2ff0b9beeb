// A key's way into a file, or into another key.
import { isError, orThrow, runIn, statusOf, tryAllIn } from '../core/api.js';
import { toBytes, toText } from '../core/bytes.js';
import { runWhole, saveFile } from '../core/download.js';
import { currentDatabase } from '../core/router.js';

const GONE = 'The key no longer exists.';

/** @typedef {{ scan: string, atOnce: (key: Bytes) => Command, width: number }} Scanned */

/**
 * The file of such a collection is a JSON array, with `width` scalars in each element.
 *
 * @type {Record<string, Scanned | undefined>}
 */
const SCANNED = {
  hash: { scan: 'HSCAN', atOnce: (key) => ['HGETALL', key], width: 2 },
  set: { scan: 'SSCAN', atOnce: (key) => ['SMEMBERS', key], width: 1 },
  zset: { scan: 'ZSCAN', atOnce: (key) => ['ZRANGE', key, 0, -1, 'WITHSCORES'], width: 2 },
};

/**
 * Bytes as JSON: a string, or `{ base64 }` if they are not UTF-8.
 *
 * @param {Bytes | null} bytes
 */
const toJson = (bytes) => toText(bytes ?? '') ?? { base64: btoa(bytes ?? '') };

/**
 * Reads a collection in steps, so that a large one does not stall the server. If the server cannot
 * confirm that it was unchanged meanwhile, one command reads it again.
 *
 * @type {(database: number, key: Bytes, kind: Scanned) => Promise<unknown[]>}
 */
async function scanned(database, key, { scan, atOnce, width }) {
  const items = await runWhole(database, scan, key).catch((error) =>
    statusOf(error) === 409 ? runWhole(database, ...atOnce(key)) : Promise.reject(error),
  );
  const elements = new Map(); // a scan may repeat one
  for (let i = 0; i < items.length; i += width)
    elements.set(items[i], width === 1 ? toJson(items[i]) : items.slice(i, i + width).map(toJson));
  return [...elements.values()];
}

/** @type {(database: number, key: Bytes) => Promise<unknown[]>} */
async function elementsOf(database, key) {
  // Indexes shift while a list changes, so steps could lose elements.
  return (await runWhole(database, 'LRANGE', key, 0, -1)).map(toJson);
}

/**
 * The command that a download needs.
 *
 * @type {(key: Bytes, type: string) => Command}
 */
export function readCommand(key, type) {
  const kind = SCANNED[type];
  if (kind) return [kind.scan, key, 0];
  if (type === 'list') return ['LRANGE', key, 0, -1];
  return [type === 'string' ? 'GET' : type === 'ReJSON-RL' ? 'JSON.GET' : 'DUMP', key];
}

/**
 * Saves a string as it is, a document or a collection as JSON, and other types for RESTORE.
 *
 * @param {Bytes} key
 * @param {string} type
 */
export async function download(key, type) {
  const database = currentDatabase();
  const kind = SCANNED[type];
  if (kind || type === 'list') {
    const elements = await (kind ? scanned(database, key, kind) : elementsOf(database, key));
    if (elements.length === 0) throw new Error(GONE);
    const lines = elements.map((each, i) => toBytes(`${i ? ',' : '['}\n${JSON.stringify(each)}`));
    return saveFile(key, 'json', [...lines, '\n]\n']);
  }
  const command = readCommand(key, type);
  const [value] = await runWhole(database, ...command);
  if (value === null) throw new Error(GONE);
  const extension = { GET: toText(value) === null ? 'bin' : 'txt', DUMP: 'dump' }[command[0]];
  saveFile(key, extension ?? 'json', [value]);
}

/**
 * Copies a key with its expiry. Returns false if the target exists.
 *
 * @param {Bytes} key
 * @param {Bytes} target
 */
export async function copy(key, target) {
  const database = currentDatabase();
  const [copied] = await tryAllIn(database, ['COPY', key, target]);
  if (!isError(copied) || !copied.$error.startsWith('CROSSSLOT')) {
    if (orThrow(copied) === 0 && (await runIn(database, 'EXISTS', key)) === 0)
      throw new Error(GONE);
    return copied === 1;
  }
  const [dump] = await runWhole(database, 'DUMP', key);
  const ttl = await runIn(database, 'PTTL', key);
  if (dump === null || ttl === -2) throw new Error(GONE);
  const expiry = ttl < 0 ? 0 : Math.max(1, ttl);
  const [restored] = await tryAllIn(database, ['RESTORE', target, expiry, dump]);
  if (isError(restored) && restored.$error.startsWith('BUSYKEY')) return false;
  orThrow(restored);
  return true;
}
