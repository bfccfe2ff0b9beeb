// Pauses and resumes a queue or one of its job groups, and purges a group.
import { run } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count } from '../core/format.js';
import { useAction, usePermissions } from '../core/hooks.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Facts, Field, mono, Problem } from '../ui/parts.js';

const { button, p } = tags;

/** @typedef {{ name: Bytes, group?: Bytes, onDone: () => void }} Target */

/** @param {Bytes | undefined} group */
const scope = (group) => (group === undefined ? [] : ['GROUP', group]);

/** @param {Target & { counts: QueueInfo | JobGroupInfo }} props */
export function Steering({ counts, ...target }) {
  const { name, group, onDone } = target;
  const may = usePermissions({
    'Q.PAUSE': ['Q.PAUSE', name],
    'Q.RESUME': ['Q.RESUME', name],
    'Q.PURGE': ['Q.PURGE', name],
  });
  const [dialog, open] = useDialog();
  const command = counts.paused ? 'Q.RESUME' : 'Q.PAUSE';
  const toggle = useAction(() => run(command, name, ...scope(group)).then(onDone));
  const noun = group === undefined ? '' : ' group';
  return [
    may[command] && button({ onClick: toggle.run }, (counts.paused ? 'Resume' : 'Pause') + noun),
    may['Q.PAUSE'] &&
      !counts.paused &&
      button({ onClick: () => open(TimedPause, target) }, `Pause${noun} for…`),
    may['Q.PURGE'] &&
      group !== undefined &&
      button(
        { class: 'danger', onClick: () => open(Purge, { ...target, group, counts }) },
        'Purge group',
      ),
    h(Problem, { error: toggle.error }),
    dialog,
  ];
}

/** @param {Target & { onClose: () => void }} props */
function TimedPause({ name, group, onDone, onClose }) {
  /** @param {Fields} fields */
  const action = ({ minutes }) =>
    run('Q.PAUSE', name, ...scope(group), 'FOR', Math.round(Number(minutes) * 60_000)).then(onDone);
  return h(
    FormDialog,
    { title: `Pause ${show(group ?? name, 40)}`, verb: 'Pause', action, onClose },
    h(Field, {
      label: 'Minutes',
      name: 'minutes',
      type: 'number',
      min: 0.01,
      step: 'any',
      required: true,
    }),
    p({ class: 'muted' }, 'Running jobs finish. Deliveries resume by themselves after this time.'),
  );
}

/** @param {Target & { group: Bytes, counts: QueueInfo | JobGroupInfo, onClose: () => void }} props */
const Purge = ({ name, group, counts, onDone, onClose }) =>
  h(
    FormDialog,
    {
      title: 'Purge a job group',
      verb: 'Purge',
      danger: true,
      action: () => run('Q.PURGE', name, ...scope(group)).then(onDone),
      onClose,
    },
    p(
      'This deletes all ready, delayed, suspended and dead jobs that the group has when you confirm. It cannot be undone. Running jobs continue.',
    ),
    h(Facts, {
      facts: {
        Queue: mono(name),
        'Job group': mono(group),
        Ready: count(counts.ready),
        Delayed: count(counts.delayed),
        Suspended: counts.suspended > 0 && count(counts.suspended),
        Dead: count(counts.dead),
      },
    }),
  );
