// The jobs of one state. Reading them takes none.
import { useState } from 'preact/hooks';
import { run, runAll, stream } from '../core/api.js';
import { isCut, show, startOf, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, moment, plural } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { BulkDialog } from '../ui/bulk-dialog.js';
import { useDialog } from '../ui/dialog.js';
import { Card, Empty, IconButton, Loaded, mono, SearchBox, smallButton } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { ACTIONS, actionsFor, Job } from './job.js';
import { stateBadge } from './figures.js';

/** @import { Action } from './job.js' */

const { a, div, p, progress, span } = tags;

const PAGE = 25;
const MAX_SORTED_JOBS = 2000; // Q.PEEK sorts all delayed and leased jobs in one step

/**
 * @typedef {object} JobList
 * @property {QueueJob[]} jobs
 * @property {boolean} [complete]
 * @property {boolean} [hasNext] only for a page
 * @property {number} [total] only for a scan
 * @property {QueueJob | null} [withId] the job, of any state, whose id is the search text
 */

/**
 * @param {JobFilter} filter
 * @param {AbortSignal} signal
 * @param {(list: JobList) => void} update
 */
async function scan(filter, signal, update) {
  const { count: total, ids } = await stream('jobs', filter, signal, (found) =>
    update({ total: found.count, jobs: [] }),
  );
  const jobs = await runAll(...ids.map((id) => /** @type {const} */ (['Q.JOB', filter.key, id])));
  return { total, jobs: jobs.filter((job) => job !== null), complete: true };
}

/**
 * Lists a page in the queue's order if that is cheap, and otherwise the first findings of a scan.
 *
 * @param {{ filter: JobFilter, search?: Bytes, start: number, info: QueueInfo }} query
 * @param {AbortSignal} signal
 * @param {(list: JobList) => void} update
 * @returns {Promise<JobList>}
 */
async function loadJobs({ filter, search, start, info }, signal, update) {
  const { key, state } = filter;
  const isTimed = state === 'delayed' || state === 'leased';
  if (search || (isTimed && info.delayed + info.leased > MAX_SORTED_JOBS)) {
    const [found, withId] = await Promise.all([
      scan(filter, signal, update),
      search ? run('Q.JOB', key, search) : null,
    ]);
    return { ...found, withId };
  }
  const jobs = await run('Q.PEEK', key, 'STATE', state, start, PAGE + 1);
  return { jobs: jobs.slice(0, PAGE), hasNext: jobs.length > PAGE, complete: true };
}

/** @param {QueueJob} job */
const jobLink = ({ id }) =>
  isCut(id) ? mono(id, 40) : a({ href: hrefWith({ job: id }) }, mono(id, 40));

/** @param {QueueJob} job */
function contentCell({ id, state, payload, error, progress: percent }) {
  const href = hrefWith({ job: startOf(id) });
  return [
    payload === null
      ? stateBadge(state)
      : a({ class: 'content', href }, mono(payload || '(empty)', 110)),
    error && div({ class: 'jobs-dead' }, show(error, 110)),
    percent !== undefined &&
      div(progress({ value: percent, max: 100, 'aria-label': 'Progress' }), ` ${percent} %`),
  ];
}

/** @type {(state: JobState) => TableProps<QueueJob>['columns']} */
function columns(state) {
  return [
    column('Id', jobLink, 'unbroken'),
    column(state === 'finished' ? 'Outcome' : 'Payload', contentCell, 'wide'),
    state === 'leased' && minor(column('Consumer', (job) => mono(job.consumer ?? ''), 'unbroken')),
    minor(numberColumn('Deliveries', (job) => job.deliveries)),
    state === 'delayed' &&
      numberColumn('Ready in', (job) => (job['due-in'] < 0 ? '–' : duration(job['due-in']))),
    ['ready', 'dead'].includes(state) && minor(numberColumn('Enqueued', (job) => moment(job.put))),
    state === 'finished' && numberColumn('Finished', (job) => job.finished && moment(job.finished)),
  ];
}

/**
 * @param {{
 *   name: Bytes,
 *   state: JobState,
 *   search?: Bytes,
 *   selected?: Bytes,
 *   info: QueueInfo,
 *   onChange: () => void,
 * }} props
 */
export function Jobs({ name, state, search, selected, info, onChange }) {
  const filter = { key: name, state, pattern: toPattern(search) };
  const [paging, setPaging] = useState({ state, start: 0 });
  const start = paging.state === state ? paging.start : 0;
  /** @type {Load<JobList>} */
  const list = useLoad(
    (signal, update) => loadJobs({ filter, search, start, info }, signal, update),
    [filter, start, !search && info[state] > 0],
  );
  const may = usePermissions(
    Object.fromEntries(ACTIONS.map(({ action, command }) => [action, command(name, '1')])),
  );
  const [dialog, open] = useDialog();

  const refresh = () => {
    list.reload();
    onChange();
  };
  /** @param {Action} action */
  const confirm = ({ action, verb, allVerb, danger }) =>
    open(BulkDialog, {
      title: allVerb,
      verb,
      danger,
      noun: 'job',
      counting: 'jobs',
      changing: 'change-jobs',
      filter: { ...filter, action },
      onDone: refresh,
      description: [
        `This applies to all ${state} jobs of `,
        mono(name),
        search && [' that match ', mono(search)],
        '.',
      ],
    });
  /** @param {Action} each */
  const bulkButton = (each) =>
    may[each.action] &&
    smallButton(each.allVerb, () => confirm(each), each.danger ? 'danger' : undefined);
  const first = list.data?.jobs[0];
  const toolbar = div(
    { class: 'toolbar' },
    h(SearchBox, {
      label: 'Search jobs',
      placeholder: 'Id, payload or error',
      value: search,
      onSearch: (text) => go({ q: text }),
    }),
    div(
      { class: 'actions' },
      first && actionsFor({ state, origin: first.origin }).map(bulkButton),
      h(IconButton, { name: 'refresh', label: 'Reload', onClick: refresh }),
    ),
  );
  /** @param {number} to */
  const onTurn = (to) => setPaging({ state, start: to });
  const onClose = () => go({ job: null });

  return h(
    Card,
    { 'aria-label': 'Jobs' },
    toolbar,
    h(Loaded, { from: list }, (data) => [
      h(Found, { ...data, state, isSearch: Boolean(search) }),
      h(Pager, { start, hasNext: data.hasNext, onTurn }),
    ]),
    selected !== undefined && h(Job, { name, id: selected, may, onChange: refresh, onClose }),
    dialog,
  );
}

/** @param {JobList & { state: JobState, isSearch: boolean }} props */
const Found = ({ jobs, total, complete, withId, state, isSearch }) => [
  withId &&
    p(
      { class: 'notice' },
      'The job with this id is ',
      stateBadge(withId.state),
      ': ',
      jobLink(withId),
    ),
  total !== undefined && h(ScanStatus, { total, shown: jobs.length, complete }),
  jobs.length > 0 && h(Table, { label: `The ${state} jobs`, rows: jobs, columns: columns(state) }),
  jobs.length === 0 && complete && h(NoJobs, { state, isSearch }),
];

/** @param {{ total: number, shown: number, complete?: boolean }} props */
const ScanStatus = ({ total, shown, complete }) =>
  p(
    { class: 'muted', role: 'status', 'aria-busy': !complete },
    plural(total, 'job'),
    !complete && ' · searching…',
    complete && total > shown && span(` · ${count(shown)} are shown`),
  );

/** @param {{ state: JobState, isSearch: boolean }} props */
const NoJobs = ({ state, isSearch }) =>
  isSearch
    ? h(Empty, { title: `No ${state} jobs match` }, 'Change the search, or try another state.')
    : h(Empty, { title: `No ${state} jobs` }, 'Try another state.');

/** @param {{ start: number, hasNext?: boolean, onTurn: (start: number) => void }} props */
const Pager = ({ start, hasNext, onTurn }) =>
  (start > 0 || hasNext) &&
  div(
    { class: 'actions end' },
    start > 0 && smallButton('Previous page', () => onTurn(start - PAGE)),
    hasNext && smallButton('Next page', () => onTurn(start + PAGE)),
  );
