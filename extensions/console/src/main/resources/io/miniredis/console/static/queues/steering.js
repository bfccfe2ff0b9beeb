// Pauses and resumes a queue or one of its job groups, and offers the actions for all its jobs.
import { run } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { useAction, usePermissions } from '../core/hooks.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Field, Problem } from '../ui/parts.js';
import { Purge, scope, Wake } from './whole-actions.js';

/** @import { Target } from './whole-actions.js' */

const { button, p } = tags;

/**
 * @param {Target & { counts: QueueInfo | JobGroupInfo, isAboveGroup?: boolean }} props on the page
 *   of a group, waking or purging the whole queue could be taken for an action on the group
 */
export function Steering({ counts, isAboveGroup, ...target }) {
  const { name, group, onDone } = target;
  const may = usePermissions({
    'Q.PAUSE': ['Q.PAUSE', name],
    'Q.RESUME': ['Q.RESUME', name],
    'Q.PURGE': ['Q.PURGE', name],
    'Q.RETRY': ['Q.RETRY', name, 'ALL'],
  });
  const [dialog, open] = useDialog();
  const command = counts.paused ? 'Q.RESUME' : 'Q.PAUSE';
  const toggle = useAction(() => run(command, name, ...scope(group)).then(() => onDone()));
  const noun = group === undefined ? '' : ' group';
  return [
    may[command] && button({ onClick: toggle.run }, (counts.paused ? 'Resume' : 'Pause') + noun),
    may['Q.PAUSE'] &&
      !counts.paused &&
      button({ onClick: () => open(TimedPause, target) }, `Pause${noun} for…`),
    may['Q.RETRY'] &&
      !isAboveGroup &&
      counts.delayed > 0 &&
      button({ onClick: () => open(Wake, target) }, `Wake${noun}`),
    may['Q.PURGE'] &&
      !isAboveGroup &&
      button({ class: 'danger', onClick: () => open(Purge, target) }, `Purge${noun}`),
    may['Q.PURGE'] &&
      group !== undefined &&
      button(
        { class: 'danger', onClick: () => open(Purge, { ...target, erase: true }) },
        'Erase group',
      ),
    h(Problem, { error: toggle.error }),
    dialog,
  ];
}

/** @param {Target & { onClose: () => void }} props */
function TimedPause({ name, group, onDone, onClose }) {
  /** @param {Fields} fields */
  const action = ({ minutes }) =>
    run('Q.PAUSE', name, ...scope(group), 'FOR', Math.round(Number(minutes) * 60_000)).then(() =>
      onDone(),
    );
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
