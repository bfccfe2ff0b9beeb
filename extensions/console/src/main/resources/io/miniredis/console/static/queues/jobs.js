// The jobs of one state, which follow the queue, and the actions for several of them.
import { useRef, useState } from 'preact/hooks';
import { run, stream } from '../core/api.js';
import { isCut, show, startOf, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, moment, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { BulkDialog, Names } from '../ui/bulk-dialog.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Card, Empty, Loaded, mono, smallButton } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { searchAdvice, searchFacts, TextSearchBox } from '../ui/text-search.js';
import { firstLine, outcomes, pauseAfter, POLL_MILLIS, stateBadge } from './figures.js';
import { indexOf, loadJobs, PAGE } from './job-list.js';
import { actionsFor, Job, useJobPermissions } from './job.js';
import {
  groupLink,
  groupReason,
  queueLink,
  reasonBadge,
  suspension,
  suspensionReason,
} from './waiting.js';

/** @import { QueueSample } from './figures.js' */
/** @import { JobList } from './job-list.js' */
/** @import { Action } from './job.js' */

const { a, button, div, input, li, p, progress, span, ul } = tags;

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

/** @type {(name: Bytes, info: QueueInfo, state: JobState, jobs: QueueJob[]) => TableProps<QueueJob>['columns']} */
function columns(name, info, state, jobs) {
  /** @param {QueueJob} job */
  const groupCell = (job) =>
    job.group !== undefined && [
      groupLink(name, job.group),
      reasonBadge(groupReason(name, info, job)),
    ];
  return [
    column('Id', jobLink, 'unbroken'),
    column(state === 'finished' ? 'Outcome' : 'Payload', contentCell, 'wide'),
    jobs.some((job) => job.group !== undefined) && minor(column('Group', groupCell, 'unbroken')),
    jobs.some((job) => job.origin !== undefined) &&
      minor(column('Died in', (job) => mono(job.origin ?? '', 40), 'unbroken')),
    state === 'leased' && minor(column('Consumer', (job) => mono(job.consumer ?? ''), 'unbroken')),
    minor(numberColumn('Deliveries', (job) => job['origin-deliveries'] ?? job.deliveries)),
    state === 'delayed' &&
      numberColumn('Ready in', (job) => (job['due-in'] < 0 ? '–' : duration(job['due-in']))),
    state === 'suspended' &&
      column('Step', (job) => [
        mono(job['waits-in'] ?? '', 40),
        ' ',
        suspension(job),
        job['no-worker'] !== undefined && reasonBadge(suspensionReason(job)),
      ]),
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

/** @param {{ name: Bytes, info: QueueSample, state: JobState, params: Params, onChange: () => void }} props */
export function Jobs({ name, info, state, params, onChange }) {
  const { q, glob, error, group, origin: source, job: opened } = params;
  const search = { q, glob };
  const filter = { key: name, state, pattern: toPattern(search), error, group, origin: source };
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
  const may = useJobPermissions(name);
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
      facts: {
        Queue: mono(name),
        'Job group': group && mono(group),
        'Died in': source && mono(source),
        ...searchFacts(search),
        Error: error && mono(error),
      },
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

  const letters = state === 'dead' ? (info['dead-letters'] ?? 0) : 0;

  /** @param {JobList} data */
  const content = (data) => [
    h(ErrorGroups, { ...data, current: error, isWanted: withErrors }),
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
          ...columns(name, info, state, data.jobs),
        ],
      }),
    data.total === 0 && data.complete && letters === 0 && h(NoJobs, { state, search, error }),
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
    letters > 0 && h(DeadLetters, { name, group, letters, queue: info.deadletter }),
    source !== undefined &&
      p(
        { class: 'notice' },
        'Only the dead letters of ',
        queueLink(source, { state: 'dead' }, mono(source)),
        ' are listed. ',
        a({ href: hrefWith({ origin: null, start: null }) }, 'Show all'),
      ),
    state === 'finished' && group === undefined && h(Outcomes, { info }),
    withId &&
      p(
        { class: 'notice' },
        'The job with this id is ',
        stateBadge(withId.state),
        ': ',
        jobLink(withId),
      ),
    h(Loaded, { from: list }, content),
    opened !== undefined && h(Job, { key: opened, name, info, id: opened, onChange: refresh }),
    dialog,
  );
}

/** @param {{ name: Bytes, group?: Bytes, letters: number, queue?: Bytes | null }} props */
const DeadLetters = ({ name, group, letters, queue }) =>
  p(
    { class: 'notice bad' },
    group === undefined
      ? `${plural(letters, 'dead job')} ${letters === 1 ? 'is' : 'are'} in the dead-letter queue`
      : 'This group may have dead jobs in the dead-letter queue',
    queue && [' ', queueLink(queue, { origin: name, group, errors: 1 }, mono(queue))],
    '.',
  );

/** @param {{ info: QueueInfo }} props */
const Outcomes = ({ info }) =>
  info.finished > 0 &&
  div(
    { class: 'actions' },
    Object.entries(outcomes(info)).map(
      ([outcome, jobs]) => jobs > 0 && stateBadge(/** @type {JobOutcome} */ (outcome), jobs),
    ),
  );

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

/** @param {JobList & { current?: Bytes, isWanted: boolean }} props */
function ErrorGroups({ errors, failed = 0, total, current, isWanted }) {
  if (!errors || (failed === 0 && current === undefined))
    return (
      isWanted && errors && total > 0 && p({ class: 'muted' }, 'None of these jobs has an error.')
    );
  /** @type {(title: Child, error: Bytes | undefined, jobs?: number, look?: string) => Child} */
  const row = (title, error, jobs, look) =>
    li(
      { key: error, class: look },
      a(
        {
          href: hrefWith({ error, start: null }),
          'aria-current': error === current ? 'true' : undefined,
        },
        span({ class: 'grow' }, title),
        jobs !== undefined && span({ class: 'badge bad' }, count(jobs)),
      ),
    );
  /** @param {ErrorGroup} group */
  function rows({ error, count: jobs, lines }) {
    if (lines[0]?.count === jobs) return row(show(lines[0].error), lines[0].error, jobs);
    const details = lines
      .filter((line) => line.count > 1)
      .map((line) =>
        row(
          show(line.error.slice(error.length + 1).trimStart()),
          line.error,
          line.count,
          'message',
        ),
      );
    return [row(show(error), error, jobs), ...details];
  }
  const others = failed - errors.reduce((sum, group) => sum + group.count, 0);
  return ul(
    { class: 'error-groups', 'aria-label': 'Errors' },
    current !== undefined && row('← All errors', undefined),
    errors.flatMap(rows),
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
