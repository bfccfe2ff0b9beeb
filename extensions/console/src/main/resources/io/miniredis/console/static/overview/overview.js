// The server at a glance.
import { useRef } from 'preact/hooks';
import { call } from '../core/api.js';
import { h, tags } from '../core/dom.js';
import { compact, count, duration, micros, percent, plural, size } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { hrefInDatabase } from '../core/router.js';
import { Chart } from '../ui/chart.js';
import { Card, Empty, Loaded, PageHead } from '../ui/parts.js';
import { Nodes } from './nodes.js';
import { BusiestCommands, Persistence, SlowCommands, Stalls } from './panels.js';
import { keyCount, withSample } from './samples.js';

/** @import { Metric, Sample } from './samples.js' */

const { a, div, meter } = tags;

const SAMPLE_MILLIS = 1000;

export function Overview() {
  const samples = useRef(/** @type {Sample[]} */ ([]));
  const overview = useLoad(
    async (signal) => {
      const data = await call('overview', { database: 0 }, signal);
      if (data.info) samples.current = withSample(samples.current, data.info, Date.now());
      return data;
    },
    [],
    SAMPLE_MILLIS,
  );

  return [
    h(PageHead, { title: 'Overview', note: overview.data?.info && summary(overview.data.info) }),
    h(Loaded, { from: overview }, (data) => h(Content, { ...data, samples: samples.current })),
    !overview.data && overview.error && h(Nodes, {}),
  ];
}

/** @param {OverviewReply & { samples: Sample[] }} props */
const Content = ({ info, countsKeys, slow, stalls, settings, samples }) => [
  info ? [h(Charts, { info, countsKeys, samples }), h(Nodes, { info })] : h(NoInfo),
  div(
    { class: 'columns' },
    slow && h(SlowCommands, { slow }),
    info && h(BusiestCommands, { info }),
    stalls && h(Stalls, { stalls, settings }),
    info && h(Persistence, { info, settings }),
  ),
];

function NoInfo() {
  const link = a({ href: hrefInDatabase('keys') }, 'Browse your keys');
  const hint = ['The charts need that permission. ', link, ' instead.'];
  return h(Card, null, h(Empty, { title: 'This user may not run INFO' }, hint));
}

/** @param {ServerInfo} info */
const summary = (info) =>
  `${info.role === 'master' ? 'Master' : 'Replica'} on port ${info.tcp_port} · up for ${duration(Number(info.uptime_in_seconds) * 1000)}`;

/** @param {{ info: ServerInfo, countsKeys: boolean, samples: Sample[] }} props */
function Charts({ info, countsKeys, samples }) {
  const times = samples.map((sample) => sample.time);

  /**
   * @param {string} title
   * @param {Metric} field
   * @param {(value: number) => string} format
   * @param {Child} note
   * @param {{ max?: number }} [more]
   */
  const chart = (title, field, format, note, more) =>
    h(Chart, {
      title,
      format,
      note,
      times,
      series: [{ values: samples.map((sample) => sample[field]) }],
      ...more,
    });
  const limit = Number(info.maxmemory) || Number(info.jvm_heap_limit);
  const memoryNote = [
    meter({ value: info.used_memory, max: limit, 'aria-label': 'Memory usage and limit' }),
    `of ${size(limit)}`,
  ];
  return div(
    { class: 'charts' },
    chart(
      'Operations per second',
      'operations',
      compact,
      `${compact(Number(info.total_commands_processed))} in total`,
    ),
    chart('Latency', 'latency', micros, 'mean time of a command'),
    chart('Memory', 'memory', size, memoryNote),
    chart('Clients', 'clients', compact, `${count(Number(info.blocked_clients))} blocked`),
    chart('Hit rate', 'hitRate', percent, `${plural(Number(info.keyspace_hits), 'hit')} in total`, {
      max: 100,
    }),
    countsKeys &&
      chart('Keys', 'keys', compact, `${count(keyCount(info, 'expires'))} with an expiry`),
  );
}
