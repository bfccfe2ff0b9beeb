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

const { a, div, meter } = tags;

const SAMPLE_MILLIS = 1000;

export function Overview() {
  const samples = useRef([]);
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
    h(Loaded, { from: overview }, (data) => [
      data.info
        ? [h(Charts, { ...data, samples: samples.current }), h(Nodes, data)]
        : h(
            Card,
            null,
            h(
              Empty,
              { title: 'This user may not run INFO' },
              'The charts need that permission. ',
              a({ href: hrefInDatabase('keys') }, 'Browse your keys'),
              ' instead.',
            ),
          ),
      div(
        { class: 'columns' },
        data.slow && h(SlowCommands, data),
        data.info && h(BusiestCommands, data),
        data.stalls && h(Stalls, data),
        data.info && h(Persistence, data),
      ),
    ]),
  ];
}

const summary = (info) =>
  `${info.role === 'master' ? 'Master' : 'Replica'} on port ${info.tcp_port} · up for ${duration(info.uptime_in_seconds * 1000)}`;

function Charts({ info, countsKeys, samples }) {
  const times = samples.map((sample) => sample.time);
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
      `${compact(info.total_commands_processed)} in total`,
    ),
    chart('Latency', 'latency', micros, 'mean time of a command'),
    chart('Memory', 'memory', size, memoryNote),
    chart('Clients', 'clients', compact, `${count(info.blocked_clients)} blocked`),
    chart('Hit rate', 'hitRate', percent, `${plural(Number(info.keyspace_hits), 'hit')} in total`, {
      max: 100,
    }),
    countsKeys &&
      chart('Keys', 'keys', compact, `${count(keyCount(info, 'expires'))} with an expiry`),
  );
}
