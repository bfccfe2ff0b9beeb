// One queue: its counts, jobs, rates, consumers and repeating jobs.
import { useRef } from 'preact/hooks';
import { isError, orThrow, run, tryAll } from '../core/api.js';
import { isCut, show, startOf } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { compact, count, dateTime, duration } from '../core/format.js';
import { useAction, useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefInDatabase, hrefWith } from '../core/router.js';
import { Chart } from '../ui/chart.js';
import { Card, Empty, Facts, Loaded, mono, PageHead, Problem, Tabs } from '../ui/parts.js';
import { column, numberColumn, Table } from '../ui/table.js';
import { AddJobButton } from './add-job.js';
import { oldest, POLL_MILLIS, STATES, statusBadge, withRates } from './figures.js';
import { Jobs } from './jobs.js';

/** @import { JobRate, QueueSample } from './figures.js' */

const { a, button, div, span } = tags;

const MAX_SAMPLES = 300;

/** @param {{ name: Bytes, params: Params }} props */
export function Queue({ name, params }) {
  const samples = useRef(/** @type {QueueSample[]} */ ([]));
  async function load() {
    const [reply, consumers, repeats] = await tryAll(
      ['Q.INFO', name],
      ['Q.CONSUMERS', name],
      ['Q.REPEATS', name],
    );
    if (isError(reply) && reply.$error.startsWith('NOQUEUE')) return null;
    const info = withRates(orThrow(reply), samples.current.at(-1));
    samples.current = [...samples.current.slice(1 - MAX_SAMPLES), info];
    return { info, consumers, repeats };
  }
  const queue = useLoad(load, [name], POLL_MILLIS);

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
      queue.data !== undefined &&
        !info?.shutdown &&
        h(AddJobButton, { name, hasPriorities: info?.order === 'priority', onDone: queue.reload }),
    ),
    h(Problem, { error: toggle.error }),
    h(Loaded, { from: queue }, (data) =>
      data
        ? h(Content, { ...data, name, params, samples: samples.current, onChange: queue.reload })
        : h(Missing),
    ),
  ];
}

const Missing = () =>
  h(Card, null, h(Empty, { title: 'This queue does not exist' }, 'It appears with its first job.'));

/**
 * @param {{
 *   name: Bytes,
 *   params: Params,
 *   info: QueueInfo,
 *   consumers: QueueConsumer[] | ErrorReply,
 *   repeats: RepeatingJob[] | ErrorReply,
 *   samples: QueueSample[],
 *   onChange: () => void,
 * }} props
 */
function Content({ name, params, info, consumers, repeats, samples, onChange }) {
  const { state } = STATES.find((each) => each.state === params.state) ?? STATES[0];
  const aside = div(
    { class: 'stack' },
    h(Rates, { samples }),
    !isError(consumers) && h(Consumers, { consumers }),
    !isError(repeats) && h(Repeats, { name, repeats, onChange }),
    h(Rules, { info }),
  );
  return [
    h(StateTabs, { info, current: state }),
    div({ class: 'with-aside' }, h(Jobs, { key: state, name, state, params, onChange }), aside),
  ];
}

/** @param {{ info: QueueInfo, current: JobState }} props */
function StateTabs({ info, current }) {
  const tabs = STATES.map(({ state, title }) => ({
    title,
    href: hrefWith({ state, job: null, start: null, error: null, errors: null }),
    current: state === current,
    detail: span({ class: `figure ${info[state] ? `jobs-${state}` : ''}` }, count(info[state])),
  }));
  return h(Tabs, { label: 'States', class: 'state-tabs', tabs });
}

/** @param {{ samples: QueueSample[] }} props */
function Rates({ samples }) {
  /** @param {JobRate} name */
  const rates = (name) => ({ name, values: samples.map((sample) => sample.rates?.[name] ?? null) });
  return h(Chart, {
    title: 'Jobs per second',
    times: samples.map((sample) => sample.time),
    series: [rates('enqueued'), rates('done'), rates('failed')],
    format: compact,
    height: 110,
  });
}

/** @type {Column<QueueConsumer>[]} */
const CONSUMER_COLUMNS = [
  column('Name', ({ name }) => mono(name), 'wide'),
  numberColumn('Leased', ({ leased }) => count(leased)),
  numberColumn('Idle', ({ waiting, idle }) => (waiting ? 'waits' : duration(idle))),
];

/** @param {{ consumers: QueueConsumer[] }} props */
const Consumers = ({ consumers }) =>
  h(
    Card,
    { title: 'Consumers' },
    consumers.length === 0
      ? h(Empty, { title: 'No consumers' }, 'Start a worker, or take a job with Q.GET.')
      : h(Table, { label: 'Consumers', rows: consumers, columns: CONSUMER_COLUMNS }),
  );

/** @param {RepeatingJob} job */
const schedule = ({ every, cron, zone }) =>
  every === null ? [mono(cron), ` ${zone ?? ''}`] : `every ${duration(every)}`;

/** @type {Column<RepeatingJob>} */
const REPEAT_COLUMN = column(
  'Name',
  (job) => [
    mono(job.name),
    div({ class: 'muted' }, schedule(job)),
    job.group && div({ class: 'muted' }, `group ${show(job.group, 40)}`),
    job.priority !== undefined && div({ class: 'muted' }, `priority ${job.priority}`),
    job.next > 0 && div({ class: 'muted' }, `next: ${dateTime(job.next)}`),
  ],
  'name',
);

/** @param {{ name: Bytes, repeats: RepeatingJob[], onChange: () => void }} props */
function Repeats({ name, repeats, onChange }) {
  const may = usePermissions({ trigger: ['Q.TRIGGER', name, ''] });
  const trigger = useAction(async (/** @type {Bytes} */ repeat) => {
    const id = await run('Q.TRIGGER', name, repeat);
    if (id === 0)
      throw new Error(
        `The last job of ${show(repeat, 40)} is still ready or running, and runs never overlap.`,
      );
    go({ job: startOf(id) });
    onChange();
  });
  /** @param {RepeatingJob} job */
  const runNow = ({ name: repeat }) =>
    !isCut(repeat) &&
    button(
      {
        class: 'small',
        'aria-label': `Run now: ${show(repeat, 40)}`,
        onClick: () => trigger.run(repeat),
      },
      'Run now',
    );
  const columns = [REPEAT_COLUMN, may.trigger && column('Actions', runNow, 'controls')];
  return h(
    Card,
    { title: 'Repeating jobs' },
    repeats.length === 0
      ? h(
          Empty,
          { title: 'No repeating jobs' },
          'Q.REPEAT adds one, with an interval or a cron expression.',
        )
      : h(Table, { label: 'Repeating jobs', rows: repeats, columns }),
    h(Problem, { error: trigger.error }),
  );
}

/** @param {{ info: QueueInfo }} props */
function Rules({ info }) {
  const facts = {
    'Oldest ready job': oldest(info),
    Order: info.order,
    Lease: info.lease ? duration(info.lease) : 'none',
    'Maximum deliveries': info.maxdeliveries || 'no limit',
    'Rate limit': info.rate > 0 && `${count(info.rate)} in ${duration(info.ratewindow)}`,
    'Dead letters':
      info.deadletter &&
      a({ href: hrefInDatabase('queues', { queue: info.deadletter }) }, mono(info.deadletter)),
    'Lost in a crash': info['crash-loses'],
  };
  return h(Card, { title: 'Details' }, h(Facts, { facts }));
}
