// One level of the tree, or the flat result of a search. The server counts it, and streams its
// progress.
import { stream } from '../core/api.js';
import { show, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { plural, size } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { BulkDialog } from '../ui/bulk-dialog.js';
import { useDialog } from '../ui/dialog.js';
import { icon } from '../ui/icons.js';
import {
  Card,
  Empty,
  IconButton,
  Loaded,
  mono,
  Notice,
  SearchBox,
  smallButton,
  Tabs,
} from '../ui/parts.js';
import { TYPES, typeBadge } from './types.js';

const { a, div, li, nav, option, p, select, span, ul } = tags;

/** @type {[title: string, order?: string][]} */
const ORDERS = [
  ['By name', undefined],
  ['By size', 'size'],
  ['Largest keys', 'largest'],
];

/** @param {{ params: Params, changes: number }} props */
export function Tree({ params: { prefix = '', q, type, order, after, key }, changes }) {
  const filter = { prefix, pattern: toPattern(q), type };
  const query = {
    ...filter,
    after,
    flat: Boolean(q) || order === 'largest',
    bySize: Boolean(order),
  };
  /** @type {Load<TreeLevel>} */
  const level = useLoad(
    (signal, update) => stream('keys', query, signal, update),
    [query, changes],
  );
  const isFiltered = Boolean(q || type);

  /** @param {TreeLevel} data */
  const content = (data) => [
    h(Summary, { ...data, filter, isFiltered, onDeleted: level.reload }),
    data.complete && data.keys === 0 && h(NoKeys, { isWhole: !isFiltered && !prefix }),
    h(Rows, { level: data, prefix, selected: key }),
    data.partial &&
      h(
        Notice,
        null,
        'This level has too many branches to rank them all. “Largest keys” covers every key.',
      ),
    (after || (data.more && !order)) && h(Pager, { level: data, isFirst: !after }),
  ];

  return h(
    Card,
    { class: 'master', 'aria-label': 'Tree of keys' },
    h(Filters, { search: q, type }),
    h(Orders, { order, onRefresh: level.reload }),
    h(Path, { prefix }),
    h(Loaded, { from: level }, content),
  );
}

/** @param {{ search?: Bytes, type?: string }} props */
function Filters({ search, type = '' }) {
  /** @param {Bytes | null} q */
  const onSearch = (q) => go({ q, after: null });
  /** @type {preact.GenericEventHandler<HTMLSelectElement>} */
  const onChange = ({ currentTarget }) => go({ type: currentTarget.value || null, after: null });
  const types = [...TYPES].map(([name, { title }]) => option({ value: name }, title));
  return div(
    { class: 'toolbar' },
    h(SearchBox, {
      label: 'Search keys',
      placeholder: 'Text or a pattern',
      value: search,
      onSearch,
    }),
    select(
      { 'aria-label': 'Type', value: type, onChange },
      option({ value: '' }, 'All types'),
      types,
    ),
  );
}

/** @param {{ order?: string, onRefresh: () => void }} props */
function Orders({ order, onRefresh }) {
  const tabs = ORDERS.map(([title, each]) => ({
    title,
    href: hrefWith({ order: each, after: null }),
    current: each === order,
  }));
  return div(
    { class: 'toolbar' },
    h(Tabs, { label: 'Order', tabs }),
    span({ class: 'grow' }),
    h(IconButton, { name: 'refresh', label: 'Recount', onClick: onRefresh }),
  );
}

/** @param {{ level: TreeLevel, isFirst: boolean }} props */
function Pager({ level, isFirst }) {
  /** @type {(title: string, after?: Bytes) => Child} */
  const link = (title, after) => a({ class: 'button small', href: hrefWith({ after }) }, title);
  return div(
    { class: 'actions end' },
    !isFirst && link('First page'),
    level.more && link('Next page', level.rows.at(-1)?.name),
  );
}

/** @param {{ prefix: Bytes }} props */
function Path({ prefix }) {
  const segments = prefix.match(/[^:]*:|[^:]+/g) ?? [];
  /** @type {(title: Child, depth: number) => Child} */
  const step = (title, depth) =>
    a(
      {
        href: hrefWith({ prefix: segments.slice(0, depth).join('') || null, after: null }),
        'aria-current': depth === segments.length ? 'location' : undefined,
      },
      title,
    );
  return nav(
    { class: 'path', 'aria-label': 'Branch' },
    step('All keys', 0),
    segments.map((segment, i) => step(mono(segment), i + 1)),
  );
}

/** @param {TreeLevel & { filter: KeyFilter, isFiltered: boolean, onDeleted: () => void }} props */
function Summary({ keys, bytes, complete, filter, isFiltered, onDeleted }) {
  const may = usePermissions({ remove: ['UNLINK', `${filter.prefix}*`] });
  const [dialog, open] = useDialog();
  const title = isFiltered ? 'Delete the matching keys' : 'Delete the branch';
  const description = [
    'This deletes ',
    isFiltered ? 'the keys that the search finds in ' : 'all keys in ',
    mono(`${filter.prefix}*`),
    '. It cannot be undone.',
  ];
  const confirm = () =>
    open(BulkDialog, {
      title,
      description,
      filter,
      verb: 'Delete',
      noun: 'key',
      danger: true,
      counting: 'keys',
      changing: 'delete-keys',
      onDone: onDeleted,
    });
  return div(
    { class: 'toolbar' },
    p(
      { class: 'muted grow', role: 'status', 'aria-busy': !complete },
      `${plural(keys, 'key')} · ${size(bytes)}`,
      !complete && ' · counting…',
    ),
    may.remove &&
      keys > 0 &&
      (filter.prefix || isFiltered) &&
      smallButton(title, confirm, 'danger'),
    dialog,
  );
}

/** @param {{ isWhole: boolean }} props */
const NoKeys = ({ isWhole }) =>
  isWhole
    ? h(
        Empty,
        { title: 'No keys yet', example: 'SET greeting hello' },
        'Write one with any client, or on the command line.',
      )
    : h(Empty, { title: 'No keys here' }, 'Change the search, or go up to “All keys”.');

/** @param {{ level: TreeLevel, prefix: Bytes, selected?: Bytes }} props */
const Rows = ({ level, prefix, selected }) =>
  ul(
    { class: 'tree' },
    level.rows.map((row) =>
      h(Row, { ...row, key: row.name, prefix, total: level.bytes, selected }),
    ),
  );

/** @param {TreeNode & { prefix: Bytes, total: number, selected?: Bytes }} props */
function Row({ name, kind, type, keys, bytes, prefix, total, selected }) {
  const isBranch = kind === 'branch';
  const content = [
    icon(isBranch ? 'branch' : 'keys'),
    span({ class: 'mono name' }, show(name.slice(prefix.length)) || '(empty name)'),
    isBranch ? span({ class: 'muted' }, plural(keys, 'key')) : typeBadge(type),
    span(
      { class: 'size' },
      size(bytes),
      span({ class: 'share' }, span({ style: { width: `${(100 * bytes) / (total || 1)}%` } })),
    ),
  ];
  if (kind === 'long_key')
    return li(div({ title: 'The name is too long to open it here.' }, content));
  const href = hrefWith(isBranch ? { prefix: name, after: null } : { key: name });
  return li(
    { class: kind },
    a({ href, 'aria-current': !isBranch && name === selected ? 'true' : undefined }, content),
  );
}
