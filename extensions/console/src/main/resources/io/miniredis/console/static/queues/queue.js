// One queue: its counts, jobs, rates, consumers and repeating jobs.
import { useRef } from 'preact/hooks';
import { run, throwErrors, tryAll } from '../core/api.js';
import { h, tags } from '../core/dom.js';
import { compact, count, dateTime, duration } from '../core/format.js';
import { useAction, useLoad, usePermissions } from '../core/hooks.js';
import { hrefInDatabase, hrefWith } from '../core/router.js';
import { Chart } from '../ui/chart.js';
import { Card, Empty, Facts, Loaded, mono, PageHead, Problem, Tabs } from '../ui/parts.js';
import { column, numberColumn, Table } from '../ui/table.js';
import { oldest, POLL_MILLIS, STATES, statusBadge, withRates } from './figures.js';
import { Jobs } from './jobs.js';

const { a, button, div, span } = tags;

const MAX_SAMPLES = 300;

export function Queue({ params }) {
  const name = params.queue;
  const samples = useRef([]);
  const queue = useLoad(
    async () => {
      const [reply, consumers, repeats] = await tryAll([
        ['Q.INFO', name],
        ['Q.CONSUMERS', name],
        ['Q.REPEATS', name],
      ]);
      if (reply === null || reply.$error?.startsWith('NOQUEUE')) return null;
      throwErrors([reply]);
      const info = withRates(reply, samples.current.at(-1));
      samples.current = [...samples.current.slice(1 - MAX_SAMPLES), info];
      return { info, consumers, repeats };
    },
    [name],
    POLL_MILLIS,
  );

  const info = queue.data?.info;
  const may = usePermissions({ 'Q.PAUSE': ['Q.PAUSE', name], 'Q.RESUME': ['Q.RESUME', name] });
  const command = info?.paused ? 'Q.RESUME' : 'Q.PAUSE';
  const toggle = useAction(() => run(command, name).then(queue.reload));

  return [
    a({ class: 'back always', href: hrefInDatabase('queues') }, '← Queues'),
    h(
      PageHead,
      { title: [mono(name), ' ', info && statusBadge(info)] },
      info && may[command] && button({ onClick: toggle.run }, info.paused ? 'Resume' : 'Pause'),
    ),
    h(Problem, { error: toggle.error }),
    h(Loaded, { from: queue }, (data) =>
      data
        ? h(Content, { ...data, params, samples: samples.current, onChange: queue.reload })
        : h(
            Card,
            null,
            h(Empty, { title: 'This queue does not exist' }, 'It appears with its first job.'),
          ),
    ),
  ];
}

function Content({ params, info, consumers, repeats, samples, onChange }) {
  const shown = params.state ?? 'ready';
  const tab = ({ state, title }) => ({
    title,
    href: hrefWith({ state, job: null }),
    current: state === shown,
    detail: span({ class: `figure ${info[state] ? `jobs-${state}` : ''}` }, count(info[state])),
  });
  const rates = (name) => ({ name, values: samples.map((sample) => sample.rates?.[name] ?? null) });
  return [
    h(Tabs, { label: 'States', class: 'state-tabs', tabs: STATES.map(tab) }),
    div(
      { class: 'with-aside' },
      h(Jobs, {
        name: params.queue,
        state: shown,
        search: params.q,
        selected: params.job,
        info,
        onChange,
      }),
      div(
        { class: 'stack' },
        h(Chart, {
          title: 'Jobs per second',
          times: samples.map((sample) => sample.time),
          series: ['enqueued', 'done', 'failed'].map(rates),
          format: compact,
          height: 110,
        }),
        Array.isArray(consumers) && h(Consumers, { consumers }),
        Array.isArray(repeats) && h(Repeats, { repeats }),
        h(Rules, { info }),
      ),
    ),
  ];
}

const Consumers = ({ consumers }) =>
  h(
    Card,
    { title: 'Consumers' },
    consumers.length === 0
      ? h(Empty, { title: 'No consumers' }, 'Start a worker, or take a job with Q.GET.')
      : h(Table, {
          label: 'Consumers',
          rows: consumers,
          columns: [
            column('Name', ({ name }) => mono(name), 'wide'),
            numberColumn('Leased', ({ leased }) => count(leased)),
            numberColumn('Idle', ({ waiting, idle }) => (waiting ? 'waits' : duration(idle))),
          ],
        }),
  );

const schedule = ({ every, cron, zone }) =>
  every ? `every ${duration(every)}` : [mono(cron), ` ${zone ?? ''}`];

const Repeats = ({ repeats }) =>
  h(
    Card,
    { title: 'Repeating jobs' },
    repeats.length === 0
      ? h(
          Empty,
          { title: 'No repeating jobs' },
          'Q.REPEAT adds one, with an interval or a cron expression.',
        )
      : h(Table, {
          label: 'Repeating jobs',
          rows: repeats,
          columns: [
            column(
              'Name',
              (job) => [mono(job.name), div({ class: 'muted' }, schedule(job))],
              'wide',
            ),
            numberColumn('Next', ({ next }) => (next > 0 ? dateTime(next) : '–')),
          ],
        }),
  );

const Rules = ({ info }) =>
  h(
    Card,
    { title: 'Details' },
    h(Facts, {
      facts: {
        'Oldest ready job': oldest(info),
        Order: info.order,
        Lease: info.lease ? duration(info.lease) : 'none',
        'Maximum deliveries': info.maxdeliveries || 'no limit',
        'Rate limit': info.rate > 0 && `${count(info.rate)} in ${duration(info.ratewindow)}`,
        'Dead letters':
          info.deadletter &&
          a({ href: hrefInDatabase('queues', { queue: info.deadletter }) }, mono(info.deadletter)),
        'Lost in a crash': info['crash-loses'],
      },
    }),
  );
