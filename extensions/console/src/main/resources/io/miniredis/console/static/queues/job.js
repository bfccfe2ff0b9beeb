// One job, with its attempts and the actions for its state.
import { run } from '../core/api.js';
import { show, startOf, toText } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { dateTime, duration, moment } from '../core/format.js';
import { useAction, useLoad } from '../core/hooks.js';
import { Dialog } from '../ui/dialog.js';
import { Empty, Facts, Loaded, mono, Problem } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { Value } from '../ui/value.js';
import { POLL_MILLIS, stateBadge } from './figures.js';

const { button, div, h3, progress, span } = tags;

/**
 * @typedef {{ state: JobState | JobOutcome, origin?: Stored }} Candidate
 *
 * @typedef {object} Action
 * @property {JobAction} action
 * @property {string} verb
 * @property {string} allVerb
 * @property {boolean} [danger]
 * @property {(key: Bytes, id: Bytes) => Command} command
 * @property {(job: Candidate) => boolean} fits
 */

/** @type {Action[]} */
export const ACTIONS = [
  {
    action: 'retry',
    verb: 'Retry',
    allVerb: 'Retry all',
    command: (key, id) => ['Q.RETRY', key, id],
    // A dead letter goes back.
    fits: ({ state, origin }) => state === 'dead' || (state === 'ready' && origin !== undefined),
  },
  {
    action: 'start',
    verb: 'Start now',
    allVerb: 'Start all now',
    command: (key, id) => ['Q.UPDATE', key, id, 'DELAY', 0],
    fits: ({ state }) => state === 'delayed',
  },
  {
    action: 'cancel',
    verb: 'Cancel',
    allVerb: 'Cancel all',
    danger: true,
    command: (key, id) => ['Q.CANCEL', key, id],
    fits: ({ state }) => ['ready', 'delayed', 'leased', 'dead'].includes(state),
  },
];

/** @param {Candidate} job */
export const actionsFor = (job) => ACTIONS.filter(({ fits }) => fits(job));

/**
 * An error may be a stack trace, so its lines stay.
 *
 * @param {Stored} error
 */
const errorText = (error) =>
  span({ class: 'mono lines jobs-dead' }, toText(startOf(error)) ?? show(error));

/** @type {Column<JobAttempt>[]} */
const ATTEMPT_COLUMNS = [
  column('Started', ({ started }) => moment(started), 'unbroken'),
  minor(numberColumn('Duration', (attempt) => duration(attempt.duration))),
  column('Error', ({ error }) => (error ? errorText(error) : '–'), 'wide'),
];

/** @param {QueueJob} job */
const facts = (job) => ({
  State: stateBadge(job.state),
  Enqueued: dateTime(job.put),
  Finished: job.finished && dateTime(job.finished),
  [job.state === 'leased' ? 'Lease expires in' : 'Ready in']:
    job['due-in'] >= 0 && duration(job['due-in']),
  Deliveries: job.deliveries,
  Priority: job.priority || null,
  Group: job.group && mono(job.group),
  Consumer: job.consumer && mono(job.consumer),
  Headers: job.headers?.map((text, i, all) =>
    i % 2 ? div(mono(all[i - 1]), ': ', mono(text)) : null,
  ),
  'Dead letter of': job.origin && mono(job.origin),
  Progress: job.progress !== undefined && [
    progress({ value: job.progress, max: 100, 'aria-label': 'Progress' }),
    ` ${job.progress} % ${show(job['progress-message'] ?? '')}`,
  ],
  // An attempt has only the beginning of a long stack trace.
  Error:
    job.error &&
    !job.attempts?.some(({ error }) => error && startOf(error) === startOf(job.error ?? '')) &&
    errorText(job.error),
});

/**
 * @param {{
 *   name: Bytes,
 *   id: Bytes,
 *   may: Record<JobAction, boolean>,
 *   onChange: () => void,
 *   onClose: () => void,
 * }} props
 */
export function Job({ name, id, may, onChange, onClose }) {
  const job = useLoad(() => run('Q.JOB', name, id), [name, id], POLL_MILLIS);
  const act = useAction(async (/** @type {Action['command']} */ command) => {
    const changed = await run(...command(name, id));
    job.reload();
    onChange();
    if (changed === 0)
      throw new Error('The job has changed its state meanwhile, so nothing was done.');
  });
  /** @param {Action} action */
  const actionButton = ({ action, verb, danger, command }) =>
    may[action] &&
    button(
      { class: danger ? 'danger' : 'primary', onClick: () => act.run(command) },
      danger ? `${verb} the job` : verb,
    );

  /** @param {QueueJob | null} data */
  function content(data) {
    if (data === null) return h(Missing);
    return [
      h(Details, { job: data }),
      h(Problem, { error: act.error }),
      div({ class: 'actions end' }, actionsFor(data).map(actionButton)),
    ];
  }

  return h(
    Dialog,
    { title: `Job ${show(id, 80)}`, wide: true, onClose },
    h(Loaded, { from: job }, content),
  );
}

const Missing = () =>
  h(
    Empty,
    { title: 'This job does not exist' },
    'The queue keeps finished jobs only for the time of its option RESULTS.',
  );

/** @param {{ job: QueueJob }} props */
const Details = ({ job }) => [
  h(Facts, { facts: facts(job) }),
  job.payload !== null && [h3('Payload'), h(Value, { bytes: job.payload, label: 'Payload' })],
  job.attempts && [
    h3('Attempts'),
    h(Table, { label: 'Attempts', rows: job.attempts, columns: ATTEMPT_COLUMNS }),
  ],
];
