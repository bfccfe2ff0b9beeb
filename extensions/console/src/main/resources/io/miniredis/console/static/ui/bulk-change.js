// A bulk action finds its keys or jobs once. The browser keeps their names, and sends those in
// pages, so nothing that arrives later is changed, and the server never holds them all.
import { statusOf, stream } from '../core/api.js';
import { show } from '../core/bytes.js';
import { currentDatabase } from '../core/router.js';

const MAX_PAGE_NAMES = 500;
const MAX_PAGE_BYTES = 30_000; // JSON takes up to six times as many

/**
 * @typedef {Bytes[]} Target a name, and for a job its digest
 * @typedef {Coverage & { targets: Target[], tooLong?: number }} Found
 *
 * @typedef {object} BulkAction
 * @property {number} database
 * @property {string} noun
 * @property {string} skipped why a target may be skipped
 * @property {(signal: AbortSignal, onCount: (count: number) => void) => Promise<Found>} find
 * @property {(page: Target[], onEvent: () => void) => Promise<PageReport>} change
 */

/** A page is never aborted, since its outcome would be lost. */
export const NEVER = new AbortController().signal;

/**
 * @param {KeyFilter} filter
 * @returns {BulkAction}
 */
export function keyDeletion(filter) {
  const database = currentDatabase();
  return {
    database,
    noun: 'key',
    skipped: 'already deleted or expired',
    async find(signal, onCount) {
      /** @type {Set<Bytes>} */
      const names = new Set(); // a scan may find a key twice
      let tooLong = 0;
      const { missing = [] } = await stream(
        'key-names',
        { ...filter, database },
        signal,
        (step) => {
          step.names?.forEach((name) => names.add(name));
          tooLong += step.tooLong ?? 0;
          onCount(names.size);
        },
      );
      return { targets: [...names].sort().map((name) => [name]), tooLong, missing };
    },
    change: (page, onEvent) =>
      stream('delete-keys', { database, names: page.flat() }, NEVER, onEvent),
  };
}

/** @param {Target[]} targets */
function* pagesOf(targets) {
  for (let start = 0, end = 0; start < targets.length; start = end) {
    let bytes = targets[end++][0].length;
    while (end < targets.length && end - start < MAX_PAGE_NAMES) {
      bytes += targets[end][0].length;
      if (bytes > MAX_PAGE_BYTES) break;
      end++;
    }
    yield targets.slice(start, end);
  }
}

/**
 * Sends a page once. Without a report, its outcome is unknown, unless it was refused before it
 * began.
 *
 * @param {BulkAction} action
 * @param {Target[]} page
 * @returns {Promise<PageReport>}
 */
async function send(action, page) {
  let hasBegun = false;
  try {
    const report = await action.change(page, () => (hasBegun = true));
    return { ...report, error: show(report.error, 1000) };
  } catch (thrown) {
    const isRefused = !hasBegun && statusOf(thrown) >= 400 && statusOf(thrown) < 500;
    return {
      changed: 0,
      skipped: 0,
      failed: isRefused ? page.length : 0,
      unknown: isRefused ? 0 : page.length,
      error: thrown instanceof Error ? thrown.message : String(thrown),
      stopped: true,
    };
  }
}

/**
 * Changes the targets in their order, one page at a time.
 *
 * @param {BulkAction} action
 * @param {Target[]} targets
 * @param {AbortSignal} stop takes effect between two pages
 * @param {(counts: BulkCounts) => void} onProgress
 */
export async function changeAll(action, targets, stop, onProgress) {
  /** @type {BulkCounts} */
  let counts = { changed: 0, skipped: 0, failed: 0, unknown: 0, error: '' };
  for (const page of pagesOf(targets)) {
    onProgress(counts);
    const report = await send(action, page);
    counts = {
      changed: counts.changed + report.changed,
      skipped: counts.skipped + report.skipped,
      failed: counts.failed + report.failed,
      unknown: counts.unknown + report.unknown,
      error: report.error || counts.error,
    };
    if (report.stopped || stop.aborted) break;
  }
  return counts;
}
