// Adds a job to a queue, which is created if it does not exist.
import { useRef } from 'preact/hooks';
import { run } from '../core/api.js';
import { show, startOf, toBytes } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { usePermissions } from '../core/hooks.js';
import { hrefInDatabase } from '../core/router.js';
import { BytesField, readBytes } from '../keys/edit.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Field } from '../ui/parts.js';

const { button, div } = tags;

const OWN_LIMIT = { type: 'number', min: 1, placeholder: 'as the queue' };

/** @typedef {{ name?: Bytes, group?: Bytes, hasPriorities?: boolean, onDone: () => void }} AddJobProps */

/** @param {AddJobProps} props without a `name`, the dialog asks for the queue */
export function AddJobButton(props) {
  const onAnyKey = props.name === undefined;
  const may = usePermissions({ put: ['Q.PUT', props.name ?? '', ''] }, { onAnyKey });
  const [dialog, open] = useDialog();
  const onClick = () => open(AddJob, props);
  return [may.put && button({ class: 'primary', onClick }, 'Add job'), dialog];
}

/** @param {AddJobProps & { onClose: () => void }} props */
function AddJob({ name, group, hasPriorities, onDone, onClose }) {
  // If a reply is lost, the same input has the same token, so a second click adds no second job.
  const sent = useRef({ input: '', token: '' });
  /** @param {Fields} fields */
  async function action(fields) {
    const input = JSON.stringify(fields);
    if (input !== sent.current.input)
      sent.current = { input, token: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    const queue = name ?? toBytes(fields.queue);
    const options = Object.entries({
      ID: toBytes(fields.job),
      GROUP: group ?? toBytes(fields.group),
      DELAY: Number(fields.seconds) * 1000,
      PRIORITY: fields.priority,
      COST: fields.cost,
      MAXDELIVERIES: fields.deliveries,
      TIMELIMIT: Number(fields.limit) * 1000,
      TOKEN: sent.current.token,
    }).filter(([, value]) => value);
    const id = await run('Q.PUT', queue, readBytes(fields, 'payload'), ...options.flat(), 'NOWAIT');
    if (id === 0) throw new Error('This id is in use, so no job was added. Choose another id.');
    const state = Number(fields.seconds) ? 'delayed' : 'ready';
    location.hash = hrefInDatabase('queues', { queue, group, state, job: startOf(id) });
    onDone();
  }
  return h(
    FormDialog,
    {
      title: group === undefined ? 'New job' : `New job in group ${show(group, 40)}`,
      verb: 'Add job',
      action,
      onClose,
    },
    name === undefined && h(Field, { label: 'Queue', name: 'queue', required: true }),
    h(BytesField, { label: 'Payload', name: 'payload', rows: 6 }),
    div(
      { class: 'fields' },
      h(Field, { label: 'Id', name: 'job', placeholder: 'automatic' }),
      h(Field, { label: 'Delay in seconds', name: 'seconds', type: 'number', min: 0 }),
      group === undefined && h(Field, { label: 'Job group', name: 'group', placeholder: 'none' }),
      h(Field, { label: 'Maximum deliveries', name: 'deliveries', ...OWN_LIMIT }),
      h(Field, { label: 'Time limit in seconds', name: 'limit', ...OWN_LIMIT }),
      h(Field, { label: 'Cost', name: 'cost', type: 'number', min: 1, placeholder: '1' }),
      hasPriorities &&
        h(Field, { label: 'Priority; lowest first', name: 'priority', type: 'number' }),
    ),
  );
}
