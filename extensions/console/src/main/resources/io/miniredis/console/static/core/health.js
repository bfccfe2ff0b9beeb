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

/** Keeps `health` current, and returns a function that updates it at once. */
export function useHealthPolling() {
  const { data, error, reload } = useLoad((signal) => call('health', {}, signal), [], POLL_MILLIS);
  useEffect(() => {
    health.update((!error && data) || UNKNOWN); // an old state must not look like the current one
    const timer = error && setTimeout(reload, POLL_MILLIS);
    return () => clearTimeout(timer);
  }, [data, error]);
  useEffect(() => {
    addEventListener('focus', reload);
    return () => {
      removeEventListener('focus', reload);
      health.update(UNKNOWN);
    };
  }, []);
  return { error, reload };
}
