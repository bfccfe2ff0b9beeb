// A stream: its consumer groups, and its entries with the newest first.
import { useState } from 'preact/hooks';
import { run, runAll } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, dateTime } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { IconButton, Loaded, mono } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { Inspect } from './collections.js';

const { button, div, h3, p, span } = tags;

const PAGE = 50;

const GROUP_COLUMNS = [
  column('Group', (group) => mono(group.name), 'name'),
  numberColumn('Consumers', (group) => count(group.consumers)),
  numberColumn('Pending', (group) => count(group.pending)),
  numberColumn('Lag', (group) => (group.lag === null ? '–' : count(group.lag))),
  minor(numberColumn('Last delivered', (group) => mono(group['last-delivered-id']))),
];

export function Stream({ name }) {
  const [ends, setEnds] = useState(['+']);
  const [dialog, open] = useDialog();
  const may = usePermissions({ remove: ['XDEL', name, '0'] });
  const page = useLoad(
    () =>
      runAll(
        ['XLEN', name],
        ['XINFO', 'GROUPS', name],
        ['XREVRANGE', name, ends.at(-1), '-', 'COUNT', PAGE + 1],
      ),
    [name, ends],
  );

  const fields = ([, items]) =>
    items.map((item, i) =>
      i % 2
        ? button(
            { class: 'plain mono pair', onClick: () => open(Inspect, { value: item }) },
            show(item, 80) || '(empty)',
          )
        : span({ class: 'mono muted' }, `${show(item, 40)} `),
    );
  const remove = (id) =>
    open(FormDialog, {
      title: 'Remove the entry',
      verb: 'Remove',
      danger: true,
      children: p('This removes ', mono(id), '.'),
      action: () => run('XDEL', name, id).then(page.reload),
    });
  const columns = [
    column(
      'Id',
      ([id]) => [mono(id), div({ class: 'muted' }, dateTime(parseInt(id, 10)))],
      'unbroken',
    ),
    column('Fields', fields, 'wide'),
    may.remove &&
      column(
        'Actions',
        ([id]) =>
          h(IconButton, { name: 'remove', label: `Remove ${id}`, onClick: () => remove(id) }),
        'controls',
      ),
  ];

  return [
    h(Loaded, { from: page }, ([length, groups, entries]) => [
      h3('Consumer groups'),
      groups.length
        ? h(Table, { label: 'Consumer groups', rows: groups, columns: GROUP_COLUMNS })
        : p({ class: 'muted' }, 'None yet. XGROUP CREATE adds one.'),
      h3(`Entries (${count(length)})`),
      h(Table, { label: 'Entries', rows: entries.slice(0, PAGE), columns }),
      div(
        { class: 'actions end' },
        ends.length > 1 &&
          button({ class: 'small', onClick: () => setEnds(ends.slice(0, -1)) }, 'Newer'),
        entries.length > PAGE &&
          button({ class: 'small', onClick: () => setEnds([...ends, entries[PAGE][0]]) }, 'Older'),
      ),
    ]),
    dialog,
  ];
}
