// The tables below the charts.
import { run } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { clock, count, dateTime, duration, micros } from '../core/format.js';
import { useAction, usePermissions } from '../core/hooks.js';
import { Badge, Card, Empty, Facts, mono, Problem, smallButton } from '../ui/parts.js';
import { column, numberColumn, Table } from '../ui/table.js';
import { commandStats, parts } from './samples.js';

const { div, span } = tags;

/** @type {Command} */
const RECORD_STALLS = ['CONFIG', 'SET', 'latency-monitor-threshold', '20'];

/** @type {[event: RegExp, cause: string][]} */
const CAUSES = [
  [/^gc-pause/, 'The garbage collector stopped all threads'],
  [/command/, 'One slow command'],
  [/^event-loop/, 'Many commands in one iteration of an event loop'],
  [/^aof/, 'The disk of the append-only file'],
  [/^expire/, 'Many keys expired at once'],
  [/^eviction/, 'Eviction at the memory limit'],
  [/^fork/, 'The start of a snapshot'],
];

/** @param {SlowCommand} entry */
function commandCell({ command }) {
  const words = command.slice(0, 6).map((word) => show(word, 40));
  return span({ class: 'mono' }, words.join(' '));
}

/** @type {Column<SlowCommand>[]} */
const SLOW_COLUMNS = [
  column('Command', commandCell, 'wide'),
  numberColumn('Duration', (entry) => micros(entry.micros)),
  numberColumn('Time', ({ time }) => clock(time * 1000)),
];

/** @param {{ slow: SlowCommand[] }} props */
export const SlowCommands = ({ slow }) =>
  h(
    Card,
    { title: 'Slow commands' },
    slow.length === 0
      ? h(
          Empty,
          { title: 'No slow commands' },
          'Commands that exceed slowlog-log-slower-than appear here.',
        )
      : h(Table, { label: 'Slow commands', rows: slow.slice(0, 6), columns: SLOW_COLUMNS }),
  );

/** @param {{ info: ServerInfo }} props */
export function BusiestCommands({ info }) {
  const rows = commandStats(info)
    .sort((a, b) => Number(b.usec) - Number(a.usec))
    .slice(0, 6);
  /** @type {(rank: string) => Column<Record<string, string>>} */
  const percentile = (rank) =>
    numberColumn(rank, ({ name }) => {
      const value = parts(info[`latency_percentiles_usec_${name}`])[rank];
      return value ? micros(Number(value)) : '–';
    });
  /** @type {Column<Record<string, string>>[]} */
  const columns = [
    column('Command', ({ name }) => mono(name.toUpperCase().replace('|', ' '))),
    numberColumn('Calls', ({ calls }) => count(Number(calls))),
    percentile('p50'),
    percentile('p99'),
  ];
  return h(
    Card,
    { title: 'Busiest commands' },
    rows.length === 0
      ? h(Empty, { title: 'No commands yet' }, 'Connect a client, or try the command line.')
      : h(Table, { label: 'Busiest commands', rows, columns }),
  );
}

/** @param {Stall} stall */
function causeCell([event]) {
  const cause = CAUSES.find(([pattern]) => pattern.test(event))?.[1];
  return [mono(event), div({ class: 'muted' }, cause)];
}

/** @type {Column<Stall>[]} */
const STALL_COLUMNS = [
  column('Cause', causeCell, 'wide'),
  numberColumn('Latest', (stall) => duration(stall[2])),
  numberColumn('Longest', (stall) => duration(stall[3])),
  numberColumn('Time', (stall) => clock(stall[1] * 1000)),
];

/** @param {{ stalls: Stall[], settings: OverviewReply['settings'] }} props */
export function Stalls({ stalls, settings }) {
  const may = usePermissions({ record: RECORD_STALLS });
  const record = useAction(() => run(...RECORD_STALLS));
  const isOff = settings?.['latency-monitor-threshold'] === '0';
  const actions = isOff && may.record && smallButton('Record stalls', record.run);
  return h(
    Card,
    { title: 'Causes of stalls', actions },
    h(Problem, { error: record.error }),
    stalls.length === 0
      ? h(
          Empty,
          { title: isOff ? 'Stalls are not recorded' : 'No stalls' },
          'Pauses above latency-monitor-threshold appear here with their cause.',
        )
      : h(Table, { label: 'Causes of stalls', rows: stalls, columns: STALL_COLUMNS }),
  );
}

/** @param {{ info: ServerInfo, settings: OverviewReply['settings'] }} props */
export function Persistence({ info, settings }) {
  const isReplicated = info.replication_group_state !== undefined;
  const changes = info.rdb_changes_since_last_save;
  const facts = {
    'Raft log': isReplicated && h(Badge, { tone: 'good' }, 'on'),
    Snapshots:
      settings &&
      fileBadge(settings.save !== '', info.rdb_last_bgsave_status, info.rdb_bgsave_in_progress),
    'Append-only file': fileBadge(
      info.aof_enabled === '1',
      info.aof_last_write_status,
      info.aof_rewrite_in_progress,
    ),
    'Last snapshot':
      info.rdb_saves === '0'
        ? 'none since startup'
        : dateTime(Number(info.rdb_last_save_time) * 1000),
    'Changes since then': changes && count(Number(changes)),
    Eviction: info.maxmemory_policy,
    Loading: info.loading === '1' && h(Badge, { tone: 'warn' }, 'in progress'),
  };
  return h(Card, { title: 'Persistence' }, h(Facts, { facts }));
}

/** @type {(isOn: boolean, status: string, inProgress: string) => Child} */
function fileBadge(isOn, status, inProgress) {
  if (status !== 'ok') return h(Badge, { tone: 'bad' }, 'failing');
  if (inProgress === '1') return h(Badge, { tone: 'info' }, 'writing');
  return h(Badge, { tone: isOn ? 'good' : '' }, isOn ? 'on' : 'off');
}
