// The jobs of one state, which follow the queue, and the actions for several of them.
import { useRef, useState } from 'preact/hooks';
import { run, stream } from '../core/api.js';
import { isCut, show, startOf, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, moment, plural } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { BulkDialog, Names } from '../ui/bulk-dialog.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Card, Empty, Loaded, mono, smallButton } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { searchAdvice, searchFacts, TextSearchBox } from '../ui/text-search.js';
import { POLL_MILLIS, stateBadge } from './figures.js';
import { indexOf, loadJobs, PAGE } from './job-list.js';
import { ACTIONS, actionsFor, firstLine, Job } from './job.js';

/** @import { JobList } from './job-list.js' */
/** @import { Action } from './job.js' */

const { a, button, div, input, li, p, progress, span, ul } = tags;

/**
 * The scan of a large queue is repeated less often.
 *
 * @param {number} tookMillis
 */
const pauseAfter = (tookMillis) =>
  Math.min(Math.max(POLL_MILLIS, 4 * tookMillis), 10 * POLL_MILLIS);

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
    error && div({ class: 'jobs-dead' }, show(firstLine(error), 110)),
    percent !== undefined &&
      div(progress({ value: percent, max: 100, 'aria-label': 'Progress' }), ` ${percent} %`),
  ];
}

/** @param {QueueJob} job */
function failedAt({ attempts }) {
  const last = attempts?.at(-1);
  return last ? moment(last.started + last.duration) : '–';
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
    state === 'ready' && minor(numberColumn('Enqueued', (job) => moment(job.put))),
    state === 'dead' && minor(numberColumn('Failed', failedAt)),
    state === 'finished' && numberColumn('Finished', (job) => job.finished && moment(job.finished)),
  ];
}

/**
 * The checkboxes of a page. A selection is made of ids, so it stays right while the rows move.
 *
 * @param {QueueJob[]} jobs
 * @param {Bytes[]} selection
 * @param {(selection: Bytes[]) => void} select
 * @returns {Column<QueueJob>}
 */
function selectionColumn(jobs, selection, select) {
  /** @type {(label: string, ids: Bytes[]) => Child} */
  function checkbox(label, ids) {
    const checked = ids.every((id) => selection.includes(id));
    const others = selection.filter((id) => !ids.includes(id));
    const onChange = () => select(checked ? others : [...others, ...ids]);
    return input({ type: 'checkbox', 'aria-label': label, checked, onChange });
  }
  return {
    title: checkbox(
      'Select this page',
      jobs.flatMap(({ id }) => (isCut(id) ? [] : id)),
    ),
    cell: ({ id }) => !isCut(id) && checkbox(`Select ${show(id, 40)}`, [id]),
    class: 'select',
  };
}

/** @param {{ name: Bytes, state: JobState, params: Params, onChange: () => void }} props */
export function Jobs({ name, state, params, onChange }) {
  const { q, glob, error, job: opened } = params;
  const search = { q, glob };
  const filter = { key: name, state, pattern: toPattern(search), error };
  const withErrors = state === 'dead' || Boolean(params.errors) || error !== undefined;
  const query = { filter, start: Math.trunc(Number(params.start)) || 0, withErrors };
  const isListed = useRef(false); // then a scan's progress would only make the rows flicker
  /** @type {Load<JobList>} */
  const list = useLoad(
    (signal, update) => loadJobs(query, signal, isListed.current ? undefined : update),
    [query],
    pauseAfter,
  );
  isListed.current = Boolean(list.data?.complete);
  const withId = useLoad(() => (q ? run('Q.JOB', name, q) : null), [q], POLL_MILLIS).data;
  const may = usePermissions(
    Object.fromEntries(ACTIONS.map(({ action, command }) => [action, command(name, '1')])),
  );
  const [dialog, open] = useDialog();
  const [selection, select] = useState(/** @type {Bytes[]} */ ([]));

  const refresh = () => {
    list.reload();
    onChange();
  };
  /** @param {Action} action */
  const confirmAll = ({ action, verb, allVerb, danger }) =>
    open(BulkDialog, {
      title: allVerb,
      verb,
      danger,
      noun: 'job',
      counting: 'jobs',
      changing: 'change-jobs',
      filter: { ...filter, pattern: toPattern(search, { strict: true }), action },
      onDone: refresh,
      description: `This applies to the ${state} jobs below.`,
      facts: { Queue: mono(name), ...searchFacts(search), Error: error && mono(error) },
    });
  /** @param {Action} action */
  const confirmSelected = (action) =>
    open(SelectedDialog, {
      name,
      state,
      action,
      ids: selection,
      onDone: () => {
        select([]);
        refresh();
      },
    });
  const origin = list.data?.jobs.find((job) => job.origin !== undefined)?.origin;
  const actions = actionsFor({ state, origin }).filter(({ action }) => may[action]);
  /** @param {Action} each */
  function actionButton(each) {
    const look = each.danger ? 'danger' : undefined;
    return selection.length > 0
      ? smallButton(`${each.verb.split(' ')[0]} selected`, () => confirmSelected(each), look)
      : smallButton(each.allVerb, () => confirmAll(each), look);
  }

  /** @param {JobList} data */
  const content = (data) => [
    h(ErrorGroups, { ...data, current: error }),
    (data.total > 0 || !data.complete || selection.length > 0) &&
      div(
        { class: 'toolbar' },
        h(Position, { ...data, selected: selection.length }),
        selection.length > 0 && smallButton('Deselect', () => select([])),
        actions.map(actionButton),
      ),
    data.jobs.length > 0 &&
      h(Table, {
        label: `The ${state} jobs`,
        rows: data.jobs,
        keyOf: (job) => startOf(job.id),
        columns: [
          actions.length > 0 && selectionColumn(data.jobs, selection, select),
          ...columns(state),
        ],
      }),
    data.total === 0 && data.complete && h(NoJobs, { state, search, error }),
    data.complete && h(Pager, data),
  ];
  const onGroup = () => go({ errors: withErrors ? null : 1, error: null, start: null });

  return h(
    Card,
    { 'aria-label': 'Jobs' },
    div(
      { class: 'toolbar' },
      h(TextSearchBox, {
        label: 'Search jobs',
        placeholder: 'Id, payload or error',
        search,
        onSearch: (chosen) => go({ ...chosen, start: null }),
      }),
      state !== 'dead' &&
        button({ 'aria-pressed': withErrors, onClick: onGroup }, 'Group by error'),
    ),
    withId &&
      p(
        { class: 'notice' },
        'The job with this id is ',
        stateBadge(withId.state),
        ': ',
        jobLink(withId),
      ),
    h(Loaded, { from: list }, content),
    opened !== undefined &&
      h(Job, {
        key: opened,
        name,
        id: opened,
        may,
        onChange: refresh,
        onClose: () => go({ job: null }),
      }),
    dialog,
  );
}

/**
 * @param {{
 *   name: Bytes,
 *   state: JobState,
 *   action: Action,
 *   ids: Bytes[],
 *   onDone: () => void,
 *   onClose: () => void,
 * }} props
 */
function SelectedDialog({ name, state, action: { action, verb, danger }, ids, onDone, onClose }) {
  const [hasRun, setHasRun] = useState(false);
  // The scan spares a job that has left the state, such as one that a worker has taken.
  async function change() {
    const { changed, error } = await stream(
      'change-jobs',
      { key: name, state, pattern: '', action, limit: ids.length, only: ids },
      new AbortController().signal,
      () => {},
    );
    setHasRun(true);
    onDone();
    const cause = error || 'The others have changed their state meanwhile.';
    if (changed < ids.length)
      throw new Error(`${count(changed)} of ${count(ids.length)} done. ${cause}`);
  }
  return h(
    FormDialog,
    {
      title: 'Selected jobs',
      verb: `${verb} ${plural(ids.length, 'job')}`,
      ready: !hasRun,
      danger,
      action: change,
      onClose,
    },
    p(`This applies to these ${state} jobs of `, mono(name), '.'),
    h(Names, { names: ids, total: ids.length }),
  );
}

/** @param {JobList & { current?: Bytes }} props */
function ErrorGroups({ errors, failed = 0, total, current }) {
  if (!errors || (failed === 0 && current === undefined))
    return errors && total > 0 && p({ class: 'muted' }, 'None of these jobs has an error.');
  /** @type {(title: Child, error: Bytes | undefined, jobs?: number) => Child} */
  const row = (title, error, jobs) =>
    li(
      { key: error },
      a(
        {
          href: hrefWith({ error, start: null }),
          'aria-current': error === current ? 'true' : undefined,
        },
        span({ class: 'grow' }, title),
        jobs !== undefined && span({ class: 'badge bad' }, count(jobs)),
      ),
    );
  const others = failed - errors.reduce((sum, group) => sum + group.count, 0);
  return ul(
    { class: 'error-groups', 'aria-label': 'Errors' },
    current !== undefined && row('← All errors', undefined),
    errors.map((group) => row(show(group.error), group.error, group.count)),
    others > 0 && li({ class: 'muted' }, `${plural(others, 'job')} with other errors`),
  );
}

/** @param {JobList & { selected: number }} props */
function Position({ jobs, total, start, complete, selected }) {
  const index = indexOf(start, total);
  return p(
    { class: 'muted grow', 'aria-busy': !complete },
    total > PAGE && jobs.length > 0 && `${count(index + 1)}–${count(index + jobs.length)} of `,
    plural(total, 'job'),
    !complete && ' · searching…',
    selected > 0 && ` · ${count(selected)} selected`,
  );
}

/** @param {{ state: JobState, search: TextSearch, error?: Bytes }} props */
const NoJobs = ({ state, search, error }) =>
  search.q || error
    ? h(Empty, { title: `No ${state} jobs match` }, searchAdvice(search), ' Or try another state.')
    : h(Empty, { title: `No ${state} jobs` }, 'Try another state.');

/** @param {JobList} props */
function Pager({ start, total }) {
  const index = indexOf(start, total);
  /** @type {(title: string, to: number, isPossible: boolean) => Child} */
  const turn = (title, to, isPossible) =>
    button(
      { class: 'small', disabled: !isPossible, onClick: () => go({ start: to || null }) },
      title,
    );
  return (
    total > PAGE &&
    div(
      { class: 'actions end' },
      turn('First', 0, index > 0),
      turn('Previous', index > PAGE ? start - PAGE : 0, index > 0),
      turn('Next', start + PAGE, index + PAGE < total),
      turn('Last', -PAGE, index + PAGE < total),
    )
  );
}
