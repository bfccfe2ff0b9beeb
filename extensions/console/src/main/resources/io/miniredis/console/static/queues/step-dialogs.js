// What an operator can do about a step: send its value, or run the job again from it.
import { useState } from 'preact/hooks';
import { run, runIn } from '../core/api.js';
import { show, startOf } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { currentDatabase } from '../core/router.js';
import { BytesField, readBytes } from '../keys/edit.js';
import { FormDialog } from '../ui/dialog.js';
import { Loaded } from '../ui/parts.js';
import { changeJob, isSameJob } from './job-changes.js';

const { label, option, p, select, span } = tags;

/** @typedef {{ name: Bytes, id: Bytes, onDone: (isChanged?: boolean) => void, onClose: () => void }} JobDialog */

/** @param {JobDialog & { job: QueueJob, step: Bytes }} props */
export function SendValue({ name, id, job, step, onDone, onClose }) {
  /** @param {Fields} fields */
  async function action(fields) {
    const value = readBytes(fields, 'value');
    const database = currentDatabase();
    // Q.SEND has no IFDEQ, and WATCH would always fail beside a busy producer.
    const current = await runIn(database, 'Q.JOB', name, id);
    if (!current || !isSameJob(current, job)) {
      onDone();
      throw new Error('Nothing was sent: the job has changed since you opened this dialog.');
    }
    const stored = await runIn(database, 'Q.SEND', name, id, step, value);
    onDone();
    if (stored === 0)
      throw new Error('Nothing was sent: the step already has a value, and the first one counts.');
  }
  return h(
    FormDialog,
    { title: `Send ${show(step, 40)} to job ${show(id, 40)}`, verb: 'Send', action, onClose },
    h(BytesField, { label: 'Value', name: 'value', rows: 6 }),
    p(
      { class: 'muted' },
      'Write it as the handler reads it, usually as JSON. The first value counts.',
    ),
  );
}

/** @param {JobDialog & { job: QueueJob }} props */
export function RetryFromStep({ name, id, job, onDone, onClose }) {
  const failed = job['failed-step'];
  const steps = useLoad(() => run('Q.STEPS', name, id), [name, id]);
  const names = (steps.data ?? []).map((step) => startOf(step.name));
  // A step whose failure has left the handler is not stored.
  if (steps.data && failed && !names.some((step) => show(step) === show(failed)))
    names.push(startOf(failed));
  const [chosen, choose] = useState(/** @type {number | null} */ (null));
  const index = chosen ?? names.findIndex((step, i) => step === failed || i === names.length - 1);
  async function action() {
    const retried = await changeJob(name, job, ['Q.RETRY', name, id, 'FROM', names[index]]);
    onDone(retried);
    if (!retried) throw new Error('The job has changed meanwhile, so nothing was done.');
  }
  /** @type {preact.JSX.GenericEventHandler<HTMLSelectElement>} */
  const onChange = (event) => choose(event.currentTarget.selectedIndex);
  const options = names.map((step, value) => option({ value }, show(step, 80)));
  return h(
    FormDialog,
    { title: `Retry job ${show(id, 80)}`, verb: 'Retry', ready: index >= 0, action, onClose },
    h(Loaded, { from: steps }, () =>
      label({ class: 'field' }, span('From step'), select({ value: index, onChange }, options)),
    ),
    p(
      { class: 'muted' },
      'This step and all later ones run again, and the earlier ones stay stored. If it is a gather with failed children, only those are repeated.',
    ),
  );
}
