import { useLoad } from '../core/hooks.js';

const MIN_PAUSE_MILLIS = 3000;
const PAUSE_PER_MILLI = 50;

/**
 * Loads a part of a key, and keeps it current. A part that takes long is read less often.
 *
 * @template T
 * @param {() => T | Promise<T>} load
 * @param {unknown[]} inputs
 */
export const useValueLoad = (load, inputs) =>
  useLoad(load, inputs, (millis) => Math.max(MIN_PAUSE_MILLIS, PAUSE_PER_MILLI * millis));
