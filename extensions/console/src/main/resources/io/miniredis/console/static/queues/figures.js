// The figures of Q.INFO, as both views of queues show them.
import { h } from '../core/dom.js';
import { duration } from '../core/format.js';
import { Badge } from '../ui/parts.js';

export const POLL_MILLIS = 1000;

export const STATES = [
  { state: 'ready', title: 'Ready' },
  { state: 'delayed', title: 'Delayed' },
  { state: 'leased', title: 'Leased' },
  { state: 'dead', title: 'Dead' },
  { state: 'finished', title: 'Finished' },
];

const TONES = { ready: 'info', delayed: 'warn', leased: 'violet', dead: 'bad', done: 'good' };

export const stateBadge = (state) => h(Badge, { tone: TONES[state] }, state);

export const statusBadge = (info) =>
  info.shutdown
    ? h(Badge, { tone: 'bad' }, 'shut down')
    : info.paused > 0 && h(Badge, { tone: 'warn' }, 'paused');

export const oldest = (info) => (info['next-age'] < 0 ? '–' : duration(info['next-age']));

/** Adds the time, and the jobs per second since an earlier reply. */
export function withRates(info, earlier) {
  const time = Date.now();
  const rate = (total) =>
    Math.max(0, info[`total-${total}`] - earlier[`total-${total}`]) /
    ((time - earlier.time) / 1000 || 1);
  return {
    ...info,
    time,
    rates: earlier && { enqueued: rate('put'), done: rate('done'), failed: rate('failed') },
  };
}
