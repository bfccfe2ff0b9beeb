// The limits and the weight that a job group has of its own.
import { run } from '../core/api.js';
import { show, toBytes } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration } from '../core/format.js';
import { usePermissions } from '../core/hooks.js';
import { hrefInDatabase } from '../core/router.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Facts, Field } from '../ui/parts.js';

const { button, div, p } = tags;

/** @type {(info: QueueInfo) => [option: keyof GroupSettings, label: string][]} */
const labels = (info) => [
  ['weight', 'Weight'],
  ['groupactive', 'Active limit'],
  ['groupleased', 'Concurrency limit'],
  ['groupsize', 'Size limit'],
  ['grouprate', `Rate limit in ${duration(info.groupwindow)}`],
];

/** @param {number} limit */
const limitText = (limit) => (limit ? count(limit) : 'no limit');

/**
 * The limit that applies to a group; 0 for none.
 *
 * @type {(option: GroupLimit, info: QueueInfo, group: GroupSettings) => number}
 */
export const limitOf = (option, info, group) => group[option] ?? info[option] ?? 0;

/**
 * A group's own settings, each with its label.
 *
 * @type {(info: QueueInfo, group: GroupSettings) => [string, string][]}
 */
const ownSettings = (info, group) =>
  labels(info).flatMap(([option, label]) =>
    group[option] === undefined ? [] : [[label, limitText(group[option])]],
  );

/** @type {(info: QueueInfo, group: GroupSettings) => Child} */
export function settingsLine(info, group) {
  const parts = ownSettings(info, group).map(([label, value]) => `${label}: ${value}`);
  return parts.length > 0 && div({ class: 'muted' }, parts.join(' · '));
}

/** @typedef {{ name: Bytes, info: QueueInfo, onDone: () => void }} SettingsProps */

/** @param {SettingsProps & { group?: JobGroupInfo & { name: Bytes } }} props without a `group`, the dialog asks for one */
export function SettingsButtons({ group, ...props }) {
  const may = usePermissions({ alter: ['Q.ALTERGROUP', props.name, 'group', 'RESET'] });
  const [dialog, open] = useDialog();
  const title = group ? 'Settings…' : 'Configure…';
  return [
    may.alter && button({ onClick: () => open(Alter, { ...props, group }) }, title),
    may.alter &&
      group &&
      ownSettings(props.info, group).length > 0 &&
      button({ onClick: () => open(Reset, { ...props, group }) }, 'Reset settings'),
    dialog,
  ];
}

/** @param {SettingsProps & { group?: JobGroupInfo & { name: Bytes }, onClose: () => void }} props */
function Alter({ name, info, group, onDone, onClose }) {
  /** @param {keyof GroupSettings} option */
  const shown = (option) => String(group?.[option] ?? '');
  /** @param {Fields} fields */
  async function action(fields) {
    const target = group?.name ?? toBytes(fields.group);
    // The others may have been changed since the dialog was opened.
    const changes = labels(info).flatMap(([option]) =>
      fields[option] === shown(option) ? [] : [option, Number(fields[option])],
    );
    if (changes.length > 0) await run('Q.ALTERGROUP', name, target, ...changes);
    if (!group) location.hash = hrefInDatabase('queues', { queue: name, group: target });
    onDone();
  }
  /** @param {keyof GroupSettings} option */
  function placeholder(option) {
    if (!group) return 'unchanged';
    return option === 'weight' ? '1' : `queue: ${limitText(info[option] ?? 0)}`;
  }
  const title = group ? `Settings of job group ${show(group.name, 40)}` : 'Settings of a job group';
  return h(
    FormDialog,
    { title, verb: 'Save', action, onClose },
    !group && h(Field, { label: 'Job group', name: 'group', required: true }),
    div(
      { class: 'fields' },
      labels(info).map(([option, label]) =>
        h(Field, {
          label,
          name: option,
          type: 'number',
          min: option === 'weight' ? 1 : 0,
          required: shown(option) !== '', // the server can only remove all settings
          defaultValue: shown(option),
          placeholder: placeholder(option),
        }),
      ),
    ),
    p(
      { class: 'muted' },
      'Groups share the queue in the ratio of their weights. The limits replace those of the queue, and 0 means no limit. The active limit counts a job from its first delivery until it ends.',
      info.groupleased === 1 &&
        ' This queue runs one job of a group at a time, so the active limit and the concurrency limit have no effect.',
    ),
  );
}

/** @param {SettingsProps & { group: JobGroupInfo & { name: Bytes }, onClose: () => void }} props */
const Reset = ({ name, info, group, onDone, onClose }) =>
  h(
    FormDialog,
    {
      title: `Reset job group ${show(group.name, 40)}`,
      verb: 'Reset',
      action: () => run('Q.ALTERGROUP', name, group.name, 'RESET').then(() => onDone()),
      onClose,
    },
    p(
      'This removes all its own settings. It then has the limits of the queue and a weight of 1, and keeps its jobs.',
    ),
    h(Facts, { facts: Object.fromEntries(ownSettings(info, group)) }),
  );
