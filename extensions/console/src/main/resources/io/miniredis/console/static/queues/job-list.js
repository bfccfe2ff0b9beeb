// Loads one page of the jobs in a state. Reading them takes none.
import { run, runAll, stream } from '../core/api.js';

export const PAGE = 25;
const MAX_SORTED_JOBS = 2000; // Q.PEEK sorts in one step, while other clients wait

/**
 * @typedef {object} JobList
 * @property {QueueJob[]} jobs
 * @property {number} total
 * @property {number} start the position of the page; below 0 it counts from the end
 * @property {boolean} complete
 * @property {FoundJobs} [scan] the report of the scan, if the list has needed one
 */

/** @type {(start: number, total: number) => number} */
export const indexOf = (start, total) => (start < 0 ? Math.max(0, total + start) : start);

/**
 * A page that the queue has left behind becomes the last or the first one.
 *
 * @type {(start: number, total: number) => number}
 */
const within = (start, total) =>
  total <= PAGE || -start >= total ? 0 : start >= total ? -PAGE : start;

/**
 * The jobs that a scan has found, unless they have left their state since.
 *
 * @param {JobFilter} filter
 * @param {number} start
 * @param {FoundJobs} found
 * @returns {Promise<JobList>}
 */
async function toList({ key, state }, start, found) {
  const { count, ids, complete } = found;
  const replies = await runAll(...ids.map((id) => /** @type {const} */ (['Q.JOB', key, id])));
  const jobs = replies
    .filter((job) => job !== null)
    .filter((job) => (job.finished ? 'finished' : job.state) === state);
  return { jobs, total: count, start, scan: found, complete: Boolean(complete) };
}

/**
 * @param {JobFilter} filter
 * @param {number} start
 * @param {AbortSignal} signal
 * @param {(list: JobList) => void} [update] gets the page of the jobs that were found so far
 * @returns {Promise<JobList>}
 */
async function scan(filter, start, signal, update) {
  const fromEnd = start < 0;
  const page = { fromEnd, skip: fromEnd ? Math.max(0, -start - PAGE) : start, size: PAGE };
  /** @type {Promise<unknown> | null} */
  let preview = null;
  const found = await stream('jobs', { ...filter, ...page }, signal, (report) => {
    if (update && !report.complete)
      preview ??= toList(filter, start, report)
        .then(update, () => {}) // the scan reports the error
        .finally(() => (preview = null));
  }).finally(() => preview);
  const valid = within(start, found.count);
  return valid === start ? toList(filter, start, found) : scan(filter, valid, signal, update);
}

/** @param {QueueInfo} info */
const timedJobs = (info) => info.delayed + info.leased + info.suspended;

/**
 * Whether Q.PEEK lists a page in the right order, and without much sorting.
 *
 * @type {(state: JobState, info: QueueInfo, index: number) => boolean}
 */
const canPeek = (state, info, index) =>
  ({
    ready: info.order !== 'priority' || index <= MAX_SORTED_JOBS,
    delayed: timedJobs(info) <= MAX_SORTED_JOBS,
    leased: timedJobs(info) <= MAX_SORTED_JOBS,
    suspended: timedJobs(info) <= MAX_SORTED_JOBS,
    dead: false,
    finished: true,
  })[state];

/**
 * Ready jobs come in the order of their delivery, delayed and leased ones in that of their times,
 * and dead and finished ones with the newest first.
 *
 * @param {{ filter: JobFilter & { state: JobState }, start: number, withErrors: boolean }} query
 * @param {AbortSignal} signal
 * @param {(list: JobList) => void} [update]
 * @returns {Promise<JobList>}
 */
export async function loadJobs({ filter, start: wanted, withErrors }, signal, update) {
  const { key, state, pattern, group, origin } = filter;
  const info = await run('Q.INFO', key);
  const total = info[state];
  if (total === 0) return { jobs: [], total, start: 0, complete: true };
  const start = within(wanted, total);
  const index = indexOf(start, total);
  if (pattern || (group ?? origin) !== undefined || withErrors || !canPeek(state, info, index))
    return scan(filter, start, signal, update);
  return {
    jobs: await run('Q.PEEK', key, 'STATE', state, index, PAGE),
    total,
    start,
    complete: true,
  };
}
