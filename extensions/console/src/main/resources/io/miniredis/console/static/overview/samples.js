// Turns the counters of INFO into the points of the charts.

const MAX_SAMPLES = 300;

/** Parses a field such as calls=3,usec=12. */
export const parts = (field = '') =>
  Object.fromEntries(field.split(',').map((part) => part.split('=')));

/** The fields whose names match, each as the pattern's first group and the field's parts. */
export const fieldsLike = (info, pattern) =>
  Object.keys(info)
    .filter((name) => pattern.test(name))
    .map((name) => ({ name: name.match(pattern)[1], ...parts(info[name]) }));

const sum = (rows, part) => rows.reduce((total, row) => total + Number(row[part]), 0);

export const keyCount = (info, part = 'keys') => sum(fieldsLike(info, /^db(\d+)$/), part);

/** The commands of the applications: those that this view sends every second are left out. */
export const commandStats = (info) =>
  fieldsLike(info, /^cmdstat_(.*)$/).filter(
    ({ name }) => !/^(hello|info|(client|slowlog|latency|config|cluster)\|.*)$/.test(name),
  );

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
  const growth = (name) => counters[name] - (continues ? last.counters[name] : 0);
  const ratio = (part, whole) => (whole > 0 ? part / whole : null);
  const sample = {
    time,
    counters,
    runId: info.run_id,
    operations: continues
      ? Math.round(ratio(1000 * growth('calls'), time - last.time))
      : Number(info.instantaneous_ops_per_sec),
    latency: ratio(growth('micros'), growth('calls')),
    hitRate: ratio(100 * growth('hits'), growth('hits') + growth('misses')),
    memory: Number(info.used_memory),
    clients: Number(info.connected_clients),
    keys: keyCount(info),
  };
  return [...samples.slice(1 - MAX_SAMPLES), sample];
}
