// Turns the counters of INFO into the points of the charts.

/**
 * @typedef {'operations' | 'latency' | 'hitRate' | 'evictions' | 'memory' | 'clients' | 'keys'} Metric
 * @typedef {Record<Metric, number | null> & { time: number, calls: number, replica: boolean }} Sample
 */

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
 * The server's samples of the last quarter of an hour. A rate is that since the sample before, and
 * unknown where CONFIG RESETSTAT has come between them.
 *
 * @param {ServerInfo} info
 * @returns {Sample[]}
 */
export const samplesOf = (info) =>
  fieldsLike(info, /^sample_(\d+)$/).map((sample, i, all) => {
    const last = i > 0 && Number(all[i - 1].calls) <= Number(sample.calls) ? all[i - 1] : sample;
    /** @param {string} counter */
    const growth = (counter) => Number(sample[counter]) - Number(last[counter]);
    /** @type {(part: number, whole: number) => number | null} */
    const ratio = (part, whole) => (whole > 0 && part >= 0 ? part / whole : null);
    const seconds = (Number(sample.name) - Number(last.name)) / 1000;
    return {
      time: Number(sample.name),
      calls: Number(sample.calls),
      replica: sample.replica === '1',
      operations:
        all.length === 1 ? Number(info.instantaneous_ops_per_sec) : ratio(growth('calls'), seconds),
      latency: ratio(growth('usec'), growth('calls')),
      hitRate: ratio(100 * growth('hits'), growth('hits') + growth('misses')),
      evictions: ratio(growth('evicted'), seconds),
      memory: Number(sample.memory),
      clients: Number(sample.clients),
      keys: Number(sample.keys),
    };
  });

/**
 * The first samples after each change of the role. A replica starts as a master that serves nobody,
 * which is no such change.
 *
 * @param {Sample[]} samples
 */
export const roleChanges = (samples) =>
  samples.filter(
    ({ replica }, i) =>
      i > 0 && replica !== samples[i - 1].replica && (!replica || samples[i - 1].calls > 0),
  );
