// A stream: its consumer groups, and its entries with the newest first.
import { useState } from 'preact/hooks';
import { run, runAll } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, dateTime } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { IconButton, Loaded, mono, smallButton } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { Inspect } from './collections.js';

const { button, div, h3, p, span } = tags;

const PAGE = 50;

/** @type {Column<ConsumerGroup>[]} */
const GROUP_COLUMNS = [
  column('Group', (group) => mono(group.name), 'name'),
  numberColumn('Consumers', (group) => count(group.consumers)),
  numberColumn('Pending', (group) => count(group.pending)),
  numberColumn('Lag', (group) => (group.lag === null ? '–' : count(group.lag))),
  minor(numberColumn('Last delivered', (group) => mono(group['last-delivered-id']))),
];

/** @param {ValueViewProps} props */
export function Stream({ name }) {
  const [ends, setEnds] = useState(['+']); // the newest id of each page up to the current one
  const [dialog, open] = useDialog();
  const may = usePermissions({ remove: ['XDEL', name, '0'] });
  const page = useLoad(() => loadPage(name, ends[ends.length - 1]), [name, ends]);

  /** @type {EntryActions} */
  const actions = {
    onInspect: (value) => open(Inspect, { value }),
    onRemove: may.remove ? (id) => open(RemoveEntry, { name, id, onDone: page.reload }) : null,
  };

  return [
    h(Loaded, { from: page }, ({ length, groups, entries, nextId }) => [
      h3('Consumer groups'),
      h(ConsumerGroups, { groups }),
      h3(`Entries (${count(length)})`),
      h(Entries, { entries, ...actions }),
      div(
        { class: 'actions end' },
        ends.length > 1 && smallButton('Newer', () => setEnds(ends.slice(0, -1))),
        nextId && smallButton('Older', () => setEnds([...ends, nextId])),
      ),
    ]),
    dialog,
  ];
}

/**
 * Reads one more entry than a page has, since that one begins the next page.
 *
 * @param {Bytes} name
 * @param {string} newestId
 */
async function loadPage(name, newestId) {
  const [length, groups, entries] = await runAll(
    ['XLEN', name],
    ['XINFO', 'GROUPS', name],
    ['XREVRANGE', name, newestId, '-', 'COUNT', PAGE + 1],
  );
  return { length, groups, entries: entries.slice(0, PAGE), nextId: entries.at(PAGE)?.[0] };
}

/** @param {{ groups: ConsumerGroup[] }} props */
function ConsumerGroups({ groups }) {
  if (groups.length === 0) return p({ class: 'muted' }, 'None yet. XGROUP CREATE adds one.');
  return h(Table, { label: 'Consumer groups', rows: groups, columns: GROUP_COLUMNS });
}

/**
 * @typedef {object} EntryActions
 * @property {(value: Stored) => void} onInspect
 * @property {((id: string) => void) | null} onRemove null if the user may not remove entries
 */

/** @param {{ entries: StreamEntry[] } & EntryActions} props */
const Entries = ({ entries, onInspect, onRemove }) =>
  h(Table, {
    label: 'Entries',
    rows: entries,
    columns: [
      column('Id', ([id]) => h(EntryId, { id }), 'unbroken'),
      column('Fields', ([, items]) => h(EntryFields, { items, onInspect }), 'wide'),
      onRemove && column('Actions', ([id]) => h(RemoveButton, { id, onRemove }), 'controls'),
    ],
  });

/** @param {{ id: string }} props */
const EntryId = ({ id }) => [mono(id), div({ class: 'muted' }, dateTime(parseInt(id, 10)))];

/** @param {{ items: Stored[], onInspect: (value: Stored) => void }} props */
const EntryFields = ({ items, onInspect }) =>
  items.map((item, i) => {
    const isName = i % 2 === 0;
    if (isName) return span({ class: 'mono muted' }, `${show(item, 40)} `);
    const onClick = () => onInspect(item);
    return button({ class: 'plain mono pair', onClick }, show(item, 80) || '(empty)');
  });

/** @param {{ id: string, onRemove: (id: string) => void }} props */
const RemoveButton = ({ id, onRemove }) =>
  h(IconButton, { name: 'remove', label: `Remove ${id}`, onClick: () => onRemove(id) });

/** @param {{ name: Bytes, id: string, onDone: () => void, onClose: () => void }} props */
function RemoveEntry({ name, id, onDone, onClose }) {
  const action = () => run('XDEL', name, id).then(onDone);
  return h(
    FormDialog,
    { title: 'Remove the entry', verb: 'Remove', danger: true, action, onClose },
    p('This removes ', mono(id), '.'),
  );
}
