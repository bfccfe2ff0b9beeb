// Lists that follow the server: MONITOR, a subscription, and a test server's journal.
import { useRef, useState } from 'preact/hooks';
import { call, stream } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { clock, count } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { go, hrefInDatabase } from '../core/router.js';
import { Badge, Card, Empty, Loaded, mono, PageHead, SearchBox, Tabs } from '../ui/parts.js';
import { column, minor, Table } from '../ui/table.js';

const { b, button, div, span } = tags;

const MAX_ENTRIES = 200;
const JOURNAL_POLL_MILLIS = 1000;

const quoted = (word) => (/^[^\s"]+$/.test(word) ? show(word, 100) : `"${show(word, 100)}"`);
const TIME = column('Time', ({ time }) => span({ class: 'muted' }, clock(time)), 'unbroken');
const CLIENT = minor(
  column(
    'Client',
    ({ client, database }) =>
      span({ class: 'muted' }, show(client), database > 0 && ` db ${database}`),
    'unbroken',
  ),
);
const COMMAND = column(
  'Command',
  ({ command: [name, ...rest] }) =>
    span({ class: 'mono' }, b(show(name)), ' ', rest.map(quoted).join(' ')),
  'wide',
);

const SOURCES = new Map([
  [
    'monitor',
    {
      title: 'Monitor',
      filter: 'Filter commands',
      columns: [TIME, CLIENT, COMMAND],
      empty:
        'Commands of all clients appear here as they run. MONITOR slows a busy server, so pause it when you are done.',
    },
  ],
  [
    'subscribe',
    {
      title: 'Subscription',
      filter: 'Channel or pattern',
      columns: [
        TIME,
        column('Channel', ({ channel }) => mono(channel), 'name'),
        column('Message', ({ message }) => mono(message), 'wide'),
      ],
      empty: 'Messages appear here as they are published.',
    },
  ],
  [
    'journal',
    {
      title: 'Journal',
      filter: 'Filter commands',
      columns: [
        CLIENT,
        COMMAND,
        column('Reply', ({ reply }) => div({ class: 'clamped' }, mono(reply, 120)), 'name'),
      ],
      empty: 'The commands of your program appear here, with their replies.',
    },
  ],
]);

export function Live({ params: { source, q } }) {
  const name = SOURCES.has(source) ? source : 'monitor';
  const [isPaused, setPaused] = useState(false);
  const tabs = [...SOURCES].map(([each, { title }]) => ({
    title,
    href: hrefInDatabase('live', { source: each }),
    current: each === name,
  }));
  return [
    h(PageHead, { title: 'Live' }, h(Tabs, { label: 'Source', tabs })),
    h(
      Card,
      null,
      div(
        { class: 'toolbar' },
        h(SearchBox, {
          label: SOURCES.get(name).filter,
          value: q,
          onSearch: (text) => go({ q: text }),
        }),
        button({ onClick: () => setPaused(!isPaused) }, isPaused ? 'Resume' : 'Pause'),
      ),
      name === 'subscribe' && !q
        ? h(
            Empty,
            { title: 'No subscription yet', example: 'orders.*' },
            'Enter a channel or a pattern above.',
          )
        : h(Entries, { key: `${name} ${q}`, name, text: q, isPaused }),
    ),
  ];
}

function Entries({ name, text, isPaused }) {
  const latest = useRef({ entries: [], skipped: 0 });
  const list = useLoad(
    async (signal, update) => {
      if (isPaused) return latest.current;
      if (name === 'journal') return (latest.current = await call('journal', { text }, signal));
      return stream(name, { text, pattern: text, database: 0 }, signal, (batch) => {
        const arrived = batch.entries.map((entry) => ({ time: Date.now(), ...entry })).reverse();
        latest.current = {
          entries: [...arrived, ...latest.current.entries].slice(0, MAX_ENTRIES),
          skipped: latest.current.skipped + batch.skipped,
        };
        update(latest.current);
      });
    },
    [isPaused],
    name === 'journal' && JOURNAL_POLL_MILLIS,
  );

  const { title, columns, empty } = SOURCES.get(name);
  return h(Loaded, { from: list }, ({ entries, skipped }) => {
    if (!entries)
      return h(
        Empty,
        { title: 'This server has no journal', example: 'MiniRedis.builder().journal().console()' },
        'Turn it on in the builder, or set journal-max-len.',
      );
    return [
      div(
        { class: 'actions', role: 'status' },
        !list.error &&
          h(Badge, { tone: isPaused ? 'warn' : 'good' }, isPaused ? 'paused' : 'listening'),
        span(
          { class: 'muted', 'aria-live': 'off' },
          'The newest entry is first.',
          skipped > 0 && ` ${count(skipped)} came too fast to be shown.`,
        ),
      ),
      entries.length
        ? h(Table, { label: title, rows: entries, columns })
        : h(Empty, { title: 'Nothing yet' }, empty),
    ];
  });
}
