// The steps of a job in their order, and the children of each gather.
import { useState } from 'preact/hooks';
import { isError, run, tryAll } from '../core/api.js';
import { show, startOf } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, moment, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { Badge, Loaded, mono, smallButton } from '../ui/parts.js';
import { column, Table } from '../ui/table.js';
import { pauseAfter, POLL_MILLIS, stateBadge } from './figures.js';
import { longText } from './long-text.js';
import { childCount, linkToQueue, queueLink, suspension } from './waiting.js';

const { div, h3, li, ol, p, progress, span } = tags;

const MAX_STEPS = 50;
const PAGE = 10;

/** @typedef {{ child: JobChild, job: QueueJob | null }} ChildRow */

/** @type {(queue: Stored, id: Stored) => Child} */
export const linkToJob = (queue, id) =>
  queueLink(startOf(queue), { job: startOf(id) }, ['job ', mono(id, 40)]);

/** @type {Record<JobStep['outcome'], 'good' | 'warn' | 'bad'>} */
const TONES = { waiting: 'warn', done: 'good', failed: 'bad', timeout: 'bad', cancelled: 'bad' };

/** @param {{ name: Bytes, id: Bytes, job: QueueJob }} props */
export function Steps({ name, id, job }) {
  const steps = useLoad(() => run('Q.STEPS', name, id), [name, id], pauseAfter);
  /** @param {JobStep[] | null} data */
  function content(data) {
    const all = data ?? [];
    const hidden = Math.max(0, all.length - MAX_STEPS);
    /** @param {JobStep} step */
    const item = (step) =>
      h(Step, { key: startOf(step.name), name, id, job, step, isLast: step === all.at(-1) });
    return [
      hidden > 0 && p({ class: 'muted' }, `After ${plural(hidden, 'earlier step')}:`),
      ol({ class: 'steps', 'aria-label': 'Steps' }, all.slice(hidden).map(item)),
    ];
  }
  return [h3('Steps'), h(Loaded, { from: steps }, content)];
}

/** @param {{ name: Bytes, id: Bytes, job: QueueJob, step: JobStep, isLast: boolean }} props */
function Step({ name, id, job, step, isLast }) {
  const tone = TONES[step.outcome];
  const time =
    step.ended < 0
      ? `since ${moment(step.started)}`
      : `${moment(step.started)}, took ${duration(Math.max(0, step.ended - step.started))}`;
  return li(
    { class: `step-${tone}` },
    div(
      { class: 'step-head' },
      span(mono(step.name, 80), ' ', h(Badge, { tone }, outcomeText(job, step))),
      span({ class: 'muted' }, time),
    ),
    'value' in step && step.value && div({ class: 'muted' }, longText(step.value, 'mono')),
    step.type === 'sleep' &&
      div(
        { class: 'muted' },
        'A sleep',
        step.duration !== undefined && ` of ${duration(step.duration)}`,
      ),
    step.type === 'await' &&
      !step.value &&
      step.ended >= 0 &&
      div({ class: 'muted' }, 'A wait for a value'),
    step.type === 'gather' &&
      (step.queues
        ? h(Gather, { name, id, step, isLast })
        : div({ class: 'muted' }, childCount(step.children))),
  );
}

/** @type {(job: QueueJob, step: JobStep) => string} */
function outcomeText(job, step) {
  if (step.outcome === 'waiting' && job.state === 'suspended') return suspension(job);
  if (step.outcome === 'failed' && step.type === 'gather') return `${count(step.failed)} failed`;
  return step.outcome === 'timeout' ? 'timed out' : step.outcome;
}

/** @param {{ name: Bytes, id: Bytes, step: GatherStep, isLast: boolean }} props */
function Gather({ name, id, step, isLast }) {
  const { children, unfinished = 0, failed, queues = [] } = step;
  const [chosen, choose] = useState(/** @type {number | null} */ (null));
  const [opened, open] = useState(false);
  const start = chosen ?? Math.floor(Math.max(0, step['first-failed'] ?? 0) / PAGE) * PAGE;
  const parts = Object.entries({ done: children - unfinished - failed, failed, unfinished }).filter(
    ([, jobs]) => jobs > 0,
  );
  /** @type {(title: string, to: number) => Child} */
  const pageButton = (title, to) =>
    to >= 0 && to < children && smallButton(title, () => choose(to));
  const isListed = children > 0 && (opened || isLast || failed > 0);
  return [
    div(
      { class: 'shares', 'aria-hidden': true },
      parts.map(([part, jobs]) => span({ class: `share-${part}`, style: { flexGrow: jobs } })),
    ),
    div(
      { class: 'toolbar' },
      span(
        childCount(children),
        queues.map((queue, i) => [i ? ', ' : ' in ', linkToQueue(queue)]),
        parts.map(([part, jobs], i) => `${i ? ',' : ':'} ${count(jobs)} ${part}`),
      ),
      isListed
        ? [pageButton('Previous', start - PAGE), pageButton('Next', start + PAGE)]
        : children > 0 && smallButton('Show them', () => open(true)),
    ),
    isListed && h(Children, { name, id, step, start }),
  ];
}

/**
 * A page of children. Their parent knows only how they have ended; their queue knows the rest, if
 * the user may read it.
 *
 * @param {{ name: Bytes, id: Bytes, step: GatherStep, start: number }} props
 */
function Children({ name, id, step, start }) {
  /** @returns {Promise<ChildRow[]>} */
  async function load() {
    const children = (await run('Q.STEPS', name, id, startOf(step.name), start, PAGE)) ?? [];
    const jobs = await tryAll(
      ...children.map(
        ([child, , , queue]) => /** @type {const} */ (['Q.JOB', startOf(queue), child]),
      ),
    );
    return children.map((child, i) => {
      const job = jobs[i];
      return { child, job: isError(job) ? null : job };
    });
  }
  const page = useLoad(load, [name, id, start], POLL_MILLIS);
  /** @type {(Column<ChildRow> | false)[]} */
  const columns = [
    column(
      'Child',
      ({ child: [child, , , queue] }) => (child === '0' ? 'never put' : linkToJob(queue, child)),
      'unbroken',
    ),
    (step.queues ?? []).length > 1 &&
      column('Queue', ({ child }) => mono(child[3], 40), 'unbroken'),
    column('State', childState, 'unbroken'),
    column('Result', childDetail, 'wide'),
  ];
  return h(Loaded, { from: page }, (rows) =>
    h(Table, { label: `The children of ${show(step.name, 40)}`, rows, columns }),
  );
}

/** @param {ChildRow} row */
function childState({ child: [, outcome], job }) {
  if (outcome === 'lost') return h(Badge, { tone: 'bad' }, 'lost');
  if (outcome === 'timeout') return h(Badge, { tone: 'bad' }, 'timed out');
  if (outcome !== 'unfinished') return stateBadge(outcome);
  return job ? stateBadge(job.state) : h(Badge, { tone: '' }, 'unfinished');
}

/** @param {ChildRow} row */
function childDetail({ child: [, outcome, value], job }) {
  if (outcome === 'lost') return 'Its queue was deleted, renamed or replaced.';
  if (outcome === 'dead') return longText(value ?? '', 'jobs-dead');
  if (outcome !== 'unfinished' || !job) return value && longText(value, 'mono');
  if (job.state === 'suspended') return suspension(job);
  return (
    job.progress !== undefined && [
      progress({ value: job.progress, max: 100, 'aria-label': 'Progress' }),
      ` ${job.progress} %`,
    ]
  );
}
