// Turns the counters of INFO into the points of the charts.

/**
 * @typedef {'operations' | 'latency' | 'hitRate' | 'memory' | 'clients' | 'keys'} Metric
 * @typedef {Record<'calls' | 'micros' | 'hits' | 'misses', number>} Counters
 * @typedef {Record<Metric, number | null>} Metrics
 * @typedef {Metrics & { time: number, runId: string, counters: Counters }} Sample
 */

const MAX_SAMPLES = 300;

/**
 * Parses a field such as calls=3,usec=12.
 *
 * @returns {Record<string, string>}
 */
export const parts = (field = '') =>
  Object.fromEntries(field.split(',').map((part) => part.split('=')));

/**
 * The fields whose names match, each as the pattern's first group and the field's parts.
 *
 * @param {ServerInfo} info
 * @param {RegExp} pattern
 * @returns {Record<string, string>[]}
 */
export const fieldsLike = (info, pattern) =>
  Object.entries(info).flatMap(([field, value]) => {
    const match = field.match(pattern);
    return match ? { name: match[1], ...parts(value) } : [];
  });

/** @type {(rows: Record<string, string>[], part: string) => number} */
const sum = (rows, part) => rows.reduce((total, row) => total + Number(row[part]), 0);

/** @param {ServerInfo} info */
export const keyCount = (info, part = 'keys') => sum(fieldsLike(info, /^db(\d+)$/), part);

/**
 * The commands of the applications: those that this view sends every second are left out.
 *
 * @param {ServerInfo} info
 */
export const commandStats = (info) =>
  fieldsLike(info, /^cmdstat_(.*)$/).filter(
    ({ name }) => !/^(hello|info|(client|slowlog|latency|config|cluster)\|.*)$/.test(name),
  );

/**
 * @param {Sample[]} samples
 * @param {ServerInfo} info
 * @param {number} time
 */
export function withSample(samples, info, time) {
  const commands = commandStats(info);
  const counters = {
    calls: sum(commands, 'calls'),
    micros: sum(commands, 'usec'),
    hits: +info.keyspace_hits,
    misses: +info.keyspace_misses,
  };
  const last = samples.at(-1);
  const continues = last?.runId === info.run_id && counters.calls >= last.counters.calls;
  /** @param {keyof Counters} name */
  const growth = (name) => counters[name] - (continues ? last.counters[name] : 0);
  /** @type {(part: number, whole: number) => number | null} */
  const ratio = (part, whole) => (whole > 0 ? part / whole : null);
  const sample = {
    time,
    counters,
    runId: info.run_id,
    operations: continues
      ? Math.round(ratio(1000 * growth('calls'), time - last.time) ?? 0)
      : Number(info.instantaneous_ops_per_sec),
    latency: ratio(growth('micros'), growth('calls')),
    hitRate: ratio(100 * growth('hits'), growth('hits') + growth('misses')),
    memory: Number(info.used_memory),
    clients: Number(info.connected_clients),
    keys: keyCount(info),
  };
  return [...samples.slice(1 - MAX_SAMPLES), sample];
}
