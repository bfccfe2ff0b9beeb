// The search indexes with their progress, and a query box.
import { call, run } from '../core/api.js';
import { show, toBytes, toText } from '../core/bytes.js';
import { h, onSubmit, tags } from '../core/dom.js';
import { count, percent, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { go, href, hrefWith } from '../core/router.js';
import { Badge, Card, Empty, Field, Loaded, mono, PageHead } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';

const { a, button, div, form, p, progress, span } = tags;

const POLL_MILLIS = 2000;
const PAGE = 20;
const MAX_COLUMNS = 6;

function state({ indexing, percent_indexed: share, hash_indexing_failures: failures }) {
  if (Number(indexing))
    return [
      progress({ value: share, max: 1, 'aria-label': 'Indexing progress' }),
      ` ${percent(100 * share)}`,
    ];
  return [
    h(Badge, { tone: 'good' }, 'indexed'),
    ' ',
    failures > 0 && h(Badge, { tone: 'bad' }, plural(Number(failures), 'failure')),
  ];
}

const INDEX_COLUMNS = [
  column(
    'Index',
    ({ name }) => a({ href: hrefWith({ index: name, q: '*', start: null }) }, mono(name)),
    'name',
  ),
  minor(
    column(
      'Keys',
      ({ info }) =>
        mono(info.index_definition.prefixes.map((prefix) => `${prefix}*`).join(' ') || '*'),
      'name',
    ),
  ),
  minor(
    column(
      'Fields',
      ({ info }) =>
        info.attributes.map(({ attribute, type }) =>
          span(
            { class: 'pair' },
            mono(attribute),
            span({ class: 'muted' }, ` ${type.toLowerCase()}`),
          ),
        ),
      'wide',
    ),
  ),
  numberColumn('Documents', ({ info }) => count(info.num_docs)),
  column('Progress', ({ info }) => state(info), 'unbroken'),
];

function Indexes({ indexes }) {
  if (!indexes)
    return h(
      Empty,
      { title: 'The indexes cannot be listed' },
      'That needs the command FT._LIST. Enter the name of an index below.',
    );
  return indexes.length > 0
    ? h(Table, { label: 'Indexes', rows: indexes, columns: INDEX_COLUMNS })
    : h(
        Empty,
        {
          title: 'No indexes yet',
          example: 'FT.CREATE products PREFIX 1 product: SCHEMA name TEXT',
        },
        'Create one on the command line.',
      );
}

export function Search({ params: { index, q, start = 0 } }) {
  const list = useLoad((signal) => call('indexes', { database: 0 }, signal), [], POLL_MILLIS);
  const suggested = index ?? list.data?.indexes?.[0]?.name ?? '';
  const submit = (fields) =>
    go({ index: toBytes(fields.index), q: toBytes(fields.query) || '*', start: null });
  return [
    h(PageHead, { title: 'Search' }),
    h(
      Card,
      { title: 'Indexes' },
      h(Loaded, { from: list }, (data) => h(Indexes, data)),
    ),
    h(
      Card,
      { title: 'Query' },
      form(
        { key: `${suggested} ${q}`, class: 'query', onSubmit: onSubmit(submit) },
        h(Field, {
          label: 'Index',
          name: 'index',
          required: true,
          defaultValue: toText(suggested),
        }),
        h(Field, {
          label: 'Query',
          name: 'query',
          class: 'mono',
          placeholder: '@price:[10 50] coffee',
          defaultValue: toText(q ?? ''),
        }),
        button({ class: 'primary' }, 'Search'),
      ),
      index && q && h(Results, { index, query: q, start: Number(start) || 0 }),
    ),
  ];
}

function Results({ index, query, start }) {
  const reply = useLoad(
    () => run('FT.SEARCH', index, query, 'LIMIT', start, PAGE, 'DIALECT', 2),
    [index, query, start],
  );
  return h(Loaded, { from: reply }, ({ total_results: total, results }) => {
    if (total === 0)
      return h(Empty, { title: 'No documents match' }, 'The query * finds all documents.');
    const fields = [
      ...new Set(results.flatMap((result) => Object.keys(result.extra_attributes ?? {}))),
    ].slice(0, MAX_COLUMNS);
    const turn = (title, to) =>
      a({ class: 'button small', href: hrefWith({ start: to || null }) }, title);
    const columns = [
      column('Key', ({ id }) => a({ href: href('keys', { key: id }) }, mono(id)), 'name'),
      ...fields.map((field) =>
        column(show(field), (result) => show(result.extra_attributes?.[field] ?? '', 160), 'name'),
      ),
    ];
    return [
      p({ class: 'muted', role: 'status' }, plural(total, 'document')),
      h(Table, { label: 'Results', rows: results, columns }),
      div(
        { class: 'actions end' },
        start > 0 && turn('Previous page', start - PAGE),
        start + PAGE < total && turn('Next page', start + PAGE),
      ),
    ];
  });
}
