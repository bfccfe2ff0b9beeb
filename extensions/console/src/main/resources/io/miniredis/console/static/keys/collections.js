// Hashes, lists, sets and sorted sets, as tables in pages.
// A kind describes its rows, { id, value }, and the commands that read and write one of them.
import { useState } from 'preact/hooks';
import { run } from '../core/api.js';
import { isCut, show, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { plural } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { Dialog, FormDialog, useDialog } from '../ui/dialog.js';
import { Empty, IconButton, Loaded, mono, SearchBox } from '../ui/parts.js';
import { column, Table } from '../ui/table.js';
import { Value } from '../ui/value.js';
import { BytesField, changeIfUnchanged, EditDialog, readBytes } from './edit.js';

const { button, div, p, span } = tags;

const PAGE = 100;
const MAX_SCAN_STEPS = 50;
const REMOVED = `removed-${crypto.getRandomValues(new Uint32Array(4)).join('')}`;

/** Scans until a step finds something. The position of a page is its cursor. */
async function scanPage(command, key, position, pattern, toRows) {
  let cursor = position;
  let items = [];
  for (
    let step = 0;
    step < MAX_SCAN_STEPS && items.length === 0 && (step === 0 || cursor !== '0');
    step++
  ) {
    [cursor, items] = await run(
      command,
      key,
      cursor,
      'COUNT',
      pattern ? 10 * PAGE : PAGE,
      'MATCH',
      pattern || '*',
    );
  }
  return { rows: toRows(items), next: cursor === '0' ? null : cursor };
}

/** The position of a page is its first index. One more element shows whether a page follows. */
async function rangePage(position, read, toRow) {
  const items = await run(...read(position, position + PAGE));
  return {
    rows: items.slice(0, PAGE).map((item, i) => toRow(item, position + i)),
    next: items.length > PAGE ? position + PAGE : null,
  };
}

const pairs = (items) => items.flatMap((id, i) => (i % 2 ? [] : [{ id, value: items[i + 1] }]));

export const HASH = {
  noun: 'field',
  idTitle: 'Field',
  valueTitle: 'Value',
  length: 'HLEN',
  searchable: true,
  page: (key, position, pattern) => scanPage('HSCAN', key, position, pattern, pairs),
  read: (key, { id }) => ['HGET', key, id],
  write: (key, { id }, value) => [['HSETEX', key, 'KEEPTTL', 'FIELDS', 1, id, value]],
  remove: (key, { id }) => [['HDEL', key, id]],
  add: (key, id, value) => ['HSETNX', key, id, value],
};

export const LIST = {
  noun: 'element',
  idTitle: 'Index',
  valueTitle: 'Element',
  length: 'LLEN',
  addsWithoutId: true,
  page: (key, position) =>
    rangePage(
      position,
      (from, to) => ['LRANGE', key, from, to],
      (value, id) => ({ id, value }),
    ),
  read: (key, { id }) => ['LINDEX', key, id],
  write: (key, { id }, value) => [['LSET', key, id, value]],
  remove: (key, { id }) => [
    ['LSET', key, id, REMOVED],
    ['LREM', key, 1, REMOVED],
  ], // no command removes by index
  add: (key, _, value) => ['RPUSH', key, value],
};

export const SET = {
  noun: 'member',
  valueTitle: 'Member',
  length: 'SCARD',
  searchable: true,
  addsWithoutId: true,
  page: (key, position, pattern) =>
    scanPage('SSCAN', key, position, pattern, (items) => items.map((id) => ({ id, value: id }))),
  read: (key, { id }) => ['SISMEMBER', key, id],
  expected: 1,
  write: (key, { id }, value) => [
    ['SADD', key, value],
    ...(value === id ? [] : [['SREM', key, id]]),
  ],
  remove: (key, { id }) => [['SREM', key, id]],
  add: (key, _, value) => ['SADD', key, value],
};

export const SORTED_SET = {
  noun: 'member',
  idTitle: 'Member',
  valueTitle: 'Score',
  length: 'ZCARD',
  page: (key, position) =>
    rangePage(
      position,
      (from, to) => ['ZRANGE', key, from, to, 'WITHSCORES'],
      ([id, value]) => ({ id, value }),
    ),
  read: (key, { id }) => ['ZSCORE', key, id],
  write: (key, { id }, score) => [['ZADD', key, score, id]],
  remove: (key, { id }) => [['ZREM', key, id]],
  add: (key, id, score) => ['ZADD', key, 'NX', score, id],
};

export const collection = (kind) => (props) => h(Collection, { ...props, kind });

function Collection({ kind, name, onChange }) {
  const [search, setSearch] = useState('');
  const [positions, setPositions] = useState([0]);
  const [dialog, open] = useDialog();
  const may = usePermissions({
    edit: kind.write(name, { id: 0 }, '0')[0],
    remove: kind.remove(name, { id: 0 })[0],
    add: kind.add(name, '0', '0'),
  });
  const page = useLoad(async () => {
    const [length, content] = await Promise.all([
      run(kind.length, name),
      kind.page(name, positions.at(-1), toPattern(search)),
    ]);
    return { length, ...content };
  }, [name, positions, search]);

  const onDone = () => {
    page.reload();
    onChange();
  };
  const onSearch = (text) => {
    setSearch(text ?? '');
    setPositions([0]);
  };
  const guard = (row) => ({
    name,
    read: kind.read(name, row),
    expected: kind.expected ?? row.value,
    onDone,
  });
  const edit = (row) =>
    open(EditDialog, {
      ...guard(row),
      title: `Edit the ${kind.noun}`,
      label: kind.valueTitle,
      bytes: row.value,
      rows: kind === SORTED_SET ? 1 : 6,
      write: (value) => kind.write(name, row, value),
    });
  const controls = (row) =>
    !isCut(row.id) && [
      may.edit &&
        !isCut(row.value) &&
        h(IconButton, {
          name: 'edit',
          label: `Edit ${show(row.id, 40)}`,
          onClick: () => edit(row),
        }),
      may.remove &&
        h(IconButton, {
          name: 'remove',
          label: `Remove ${show(row.id, 40)}`,
          onClick: () => open(Remove, { ...guard(row), kind, row }),
        }),
    ];
  const valueCell = ({ value }) =>
    button(
      { class: 'plain mono', onClick: () => open(Inspect, { value }) },
      show(value, 120) || '(empty)',
    );

  return [
    h(Loaded, { from: page }, ({ length, rows, next }) => [
      div(
        { class: 'toolbar' },
        kind.searchable && h(SearchBox, { label: `Search ${kind.noun}s`, value: search, onSearch }),
        span({ class: 'muted grow' }, plural(length, kind.noun)),
        may.add &&
          button({ class: 'small', onClick: () => open(Add, { kind, name, onDone }) }, 'Add'),
      ),
      rows.length === 0
        ? h(
            Empty,
            { title: 'No matches' },
            next === null ? 'Change the search.' : 'The next page continues the search.',
          )
        : h(Table, {
            label: `The ${kind.noun}s`,
            rows,
            columns: [
              kind.idTitle &&
                column(kind.idTitle, ({ id }) => mono(id, 120), kind === LIST ? '' : 'name'),
              column(kind.valueTitle, valueCell, 'wide'),
              (may.edit || may.remove) && column('Actions', controls, 'controls'),
            ],
          }),
      div(
        { class: 'actions end' },
        positions.length > 1 &&
          button(
            { class: 'small', onClick: () => setPositions(positions.slice(0, -1)) },
            'Previous page',
          ),
        next !== null &&
          button(
            { class: 'small', onClick: () => setPositions([...positions, next]) },
            'Next page',
          ),
      ),
    ]),
    dialog,
  ];
}

export const Inspect = ({ value, onClose }) =>
  h(Dialog, { title: 'Value', wide: true, onClose }, h(Value, { bytes: value }));

function Remove({ kind, name, row, read, expected, onDone, onClose }) {
  async function action() {
    const removed = await changeIfUnchanged(name, read, expected, kind.remove(name, row));
    onDone();
    if (!removed)
      throw new Error('The key has changed since you opened it, so nothing was removed.');
  }
  return h(
    FormDialog,
    { title: `Remove the ${kind.noun}`, verb: 'Remove', danger: true, action, onClose },
    p('This removes ', mono(kind === LIST ? row.value : row.id), '.'),
  );
}

function Add({ kind, name, onDone, onClose }) {
  async function action(fields) {
    const added = await run(
      ...kind.add(name, readBytes({ id: '', ...fields }, 'id'), readBytes(fields, 'value')),
    );
    if (added === 0) throw new Error(`This ${kind.noun} already exists.`);
    onDone();
  }
  return h(
    FormDialog,
    { title: `New ${kind.noun}`, verb: 'Add', action, onClose },
    !kind.addsWithoutId && h(BytesField, { label: kind.idTitle, name: 'id' }),
    h(BytesField, { label: kind.valueTitle, name: 'value', rows: kind === SORTED_SET ? 1 : 4 }),
  );
}
