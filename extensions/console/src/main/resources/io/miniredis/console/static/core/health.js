// The state of the whole deployment, which the frame polls for every view.
import { useEffect } from 'preact/hooks';
import { call } from './api.js';
import { useLoad } from './hooks.js';
import { createStore } from './store.js';

const POLL_MILLIS = 2000;

/** @type {Health} */
const UNKNOWN = {
  self: '',
  node: '',
  isMember: false,
  hasLeader: false,
  shards: 1,
  members: [],
  problems: [],
};

export const health = createStore(UNKNOWN);

/** Keeps `health` current, and returns the state of that load. */
export function useHealthPolling() {
  const { data, error, isStale, reload } = useLoad(
    (signal) => call('health', {}, signal),
    [],
    POLL_MILLIS,
  );
  useEffect(() => {
    health.update((!isStale && data) || UNKNOWN); // an old state must not look like the current one
  }, [data, isStale]);
  useEffect(() => {
    addEventListener('focus', reload);
    return () => {
      removeEventListener('focus', reload);
      health.update(UNKNOWN);
    };
  }, []);
  return { error, isStale, reload };
}
