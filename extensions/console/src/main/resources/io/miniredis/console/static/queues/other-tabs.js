// What a search finds on the other tabs of a queue.
import { run, stream } from '../core/api.js';
import { h, tags } from '../core/dom.js';
import { count } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { Problem } from '../ui/parts.js';
import { POLL_MILLIS, STATES } from './figures.js';
import { queueLink } from './waiting.js';

const { p } = tags;

/**
 * Each tab takes a scan of the whole queue, so these get a tenth of the time at most.
 *
 * @param {number} tookMillis
 */
const pause = (tookMillis) => Math.max(POLL_MILLIS, 9 * tookMillis);

/**
 * @param {JobFilter} current
 * @param {AbortSignal} signal
 */
async function searchOtherTabs({ key, state: shown, pattern, spellings, group }, signal) {
  const info = await run('Q.INFO', key);
  /** @type {{ title: string, key: Bytes, state?: JobState, origin?: Bytes }[]} */
  const tabs = STATES.filter(({ state }) => state !== shown && info[state] > 0).map((tab) => ({
    ...tab,
    key,
  }));
  if (info['dead-letters'] && info.deadletter)
    tabs.push({ title: 'Dead letters', key: info.deadletter, origin: key });
  const found = [];
  for (const { title, ...place } of tabs) {
    const query = { ...place, pattern, spellings, group, size: 0 };
    const { count: jobs } = await stream('jobs', query, signal, () => {});
    if (jobs > 0) found.push({ title, ...place, jobs });
  }
  return found;
}

/** @param {{ filter: JobFilter, search: TextSearch }} props */
export function OtherTabs({ filter, search }) {
  const { data, error } = useLoad((signal) => searchOtherTabs(filter, signal), [filter], pause);
  if (error) return h(Problem, { error });
  if (!data) return p({ class: 'notice muted', 'aria-busy': true }, 'Searching the other tabs…');
  if (data.length === 0) return p({ class: 'notice muted' }, 'No matches on the other tabs.');
  return p(
    { class: 'notice' },
    'Matches on other tabs: ',
    data.map(({ title, key, state, origin, jobs }, i) => [
      i > 0 && ', ',
      queueLink(
        key,
        { ...search, state, origin, group: filter.group },
        `${title} (${count(jobs)})`,
      ),
    ]),
  );
}
