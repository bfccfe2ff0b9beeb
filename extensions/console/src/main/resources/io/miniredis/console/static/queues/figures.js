// The figures of Q.INFO, as both views of queues show them.
import { h } from '../core/dom.js';
import { duration } from '../core/format.js';
import { Badge } from '../ui/parts.js';

/**
 * @typedef {'enqueued' | 'done' | 'failed'} JobRate
 * @typedef {QueueInfo & { time: number, rates?: Record<JobRate, number> }} QueueSample
 */

export const POLL_MILLIS = 1000;

/** @type {{ state: JobState, title: string }[]} */
export const STATES = [
  { state: 'ready', title: 'Ready' },
  { state: 'delayed', title: 'Delayed' },
  { state: 'leased', title: 'Leased' },
  { state: 'dead', title: 'Dead' },
  { state: 'finished', title: 'Finished' },
];

/** @type {Partial<Record<QueueJob['state'], string>>} */
const TONES = { ready: 'info', delayed: 'warn', leased: 'violet', dead: 'bad', done: 'good' };

/** @param {QueueJob['state']} state */
export const stateBadge = (state) => h(Badge, { tone: TONES[state] }, state);

/** @param {number | undefined} left */
const pause = (left) => (left === undefined ? 'paused' : `paused for ${duration(left)}`);

/** @param {QueueInfo} info */
export const statusBadge = (info) =>
  info.shutdown
    ? h(Badge, { tone: 'bad' }, 'shut down')
    : info.paused > 0 && h(Badge, { tone: 'warn' }, pause(info['resumes-in']));

/** @param {QueueInfo} info */
export const oldest = (info) => (info['next-age'] < 0 ? '–' : duration(info['next-age']));

/**
 * Adds the time, and the jobs per second since an earlier reply.
 *
 * @param {QueueInfo} info
 * @param {QueueSample} [earlier]
 * @returns {QueueSample}
 */
export function withRates(info, earlier) {
  const time = Date.now();
  if (!earlier) return { ...info, time };
  const seconds = (time - earlier.time) / 1000 || 1;
  /** @param {JobTotal} total */
  const rate = (total) => Math.max(0, info[`total-${total}`] - earlier[`total-${total}`]) / seconds;
  return {
    ...info,
    time,
    rates: { enqueued: rate('put'), done: rate('done'), failed: rate('failed') },
  };
}
