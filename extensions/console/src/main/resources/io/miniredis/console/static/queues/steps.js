// The steps of a job in their order, and the children of each gather.
import { useState } from 'preact/hooks';
import { isError, run, tryAll } from '../core/api.js';
import { show, startOf } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { Badge, Loaded, mono, smallButton } from '../ui/parts.js';
import { column, Table } from '../ui/table.js';
import { pauseAfter, POLL_MILLIS, stateBadge } from './figures.js';
import { queueLink } from './waiting.js';

const { div, h3, li, ol, p, progress, span } = tags;

const MAX_STEPS = 50;
const PAGE = 10;

/** @typedef {{ child: JobChild, job: QueueJob | null }} ChildRow */

/** @type {(queue: Stored, id: Stored) => Child} */
export const linkToJob = (queue, id) =>
  queueLink(startOf(queue), { job: startOf(id) }, ['job ', mono(id, 40)]);

/**
 * What a suspended job waits for.
 *
 * @param {QueueJob} job
 */
export const suspension = ({ children = 0, 'children-unfinished': unfinished, ...job }) =>
  unfinished
    ? `waits for ${count(unfinished)} of ${childCount(children)}`
    : `sleeps for another ${duration(job['due-in'])}`;

/** @param {number} children */
const childCount = (children) => (children === 1 ? '1 child' : `${count(children)} children`);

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
  const waits = isLast && job.state === 'suspended';
  const failed = step.type === 'gather' && step.failed > 0;
  const tone = waits ? 'warn' : failed ? 'bad' : 'good';
  const label = waits ? suspension(job) : failed ? `${count(step.failed)} failed` : 'done';
  return li(
    { class: `step-${tone}` },
    div(mono(step.name, 80), ' ', h(Badge, { tone }, label)),
    step.type === 'value' && step.value !== '' && div({ class: 'muted' }, mono(step.value, 200)),
    step.type === 'sleep' && div({ class: 'muted' }, `A sleep of ${duration(step.duration)}`),
    step.type === 'gather' && h(Gather, { name, id, step, isLast }),
  );
}

/** @param {{ name: Bytes, id: Bytes, step: GatherStep, isLast: boolean }} props */
function Gather({ name, id, step, isLast }) {
  const { children, unfinished, failed } = step;
  const [chosen, choose] = useState(/** @type {number | null} */ (null));
  const [opened, open] = useState(false);
  const start = chosen ?? Math.floor(Math.max(0, step['first-failed']) / PAGE) * PAGE;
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
        `${childCount(children)} in `,
        queueLink(startOf(step.queue), {}, mono(step.queue, 60)),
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
  const queue = startOf(step.queue);
  /** @returns {Promise<ChildRow[]>} */
  async function load() {
    const children = (await run('Q.STEPS', name, id, startOf(step.name), start, PAGE)) ?? [];
    const jobs = await tryAll(
      ...children.map(([child]) => /** @type {const} */ (['Q.JOB', queue, child])),
    );
    return children.map((child, i) => {
      const job = jobs[i];
      return { child, job: isError(job) ? null : job };
    });
  }
  const page = useLoad(load, [name, id, start], POLL_MILLIS);
  /** @type {Column<ChildRow>[]} */
  const columns = [
    column('Child', ({ child }) => linkToJob(queue, child[0]), 'unbroken'),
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
  if (outcome !== 'unfinished') return stateBadge(outcome);
  return job ? stateBadge(job.state) : h(Badge, { tone: '' }, 'unfinished');
}

/** @param {ChildRow} row */
function childDetail({ child: [, outcome, value], job }) {
  if (outcome === 'lost') return 'Its queue was deleted, renamed or replaced.';
  if (outcome === 'dead') return span({ class: 'jobs-dead' }, show(value ?? '', 120));
  if (outcome !== 'unfinished' || !job) return value && mono(value, 120);
  if (job.state === 'suspended') return suspension(job);
  return (
    job.progress !== undefined && [
      progress({ value: job.progress, max: 100, 'aria-label': 'Progress' }),
      ` ${job.progress} %`,
    ]
  );
}
