// Connects components with requests.
import { useEffect, useState } from 'preact/hooks';
import { call, session, statusOf } from './api.js';
import { useStore } from './store.js';

const RETRY_MILLIS = 3000;

/** @param {unknown} thrown */
const toError = (thrown) => (thrown instanceof Error ? thrown : new Error(String(thrown)));

/**
 * Whether an error may end by itself, as when the server loads its data or elects a leader.
 *
 * @param {Error} error
 */
const isTemporary = (error) =>
  statusOf(error) >= 503 || /^(LOADING|BUSY|MASTERDOWN|CLUSTERDOWN|TRYAGAIN)/.test(error.message);

/**
 * Loads data, and loads it again when `inputs` change, after an outage, and on `reload()`.
 *
 * @template T
 * @param {(signal: AbortSignal, showPartial: (data: T) => void) => T | Promise<T>} load
 * @param {unknown[]} inputs
 * @param {number | ((tookMillis: number) => number)} everyMillis repeats the load after this pause,
 *   while the page is visible
 * @returns {Load<T>}
 */
export function useLoad(load, inputs, everyMillis = 0) {
  const { recoveries } = useStore(session);
  const [reloads, setReloads] = useState(0);
  const [state, setState] = useState(
    /** @type {{ subject?: string, data?: T, error?: Error }} */ ({}),
  );
  const subject = JSON.stringify(inputs);

  useEffect(() => {
    const abort = new AbortController();
    /** @param {{ data?: T, error?: Error }} changes */
    const update = (changes) =>
      abort.signal.aborted ||
      setState((old) => ({
        subject,
        data: old.subject === subject ? old.data : undefined,
        ...changes,
      }));
    let timer = 0;
    /** @param {number} millis 0 for never */
    const later = (millis) => {
      if (millis && !abort.signal.aborted)
        timer = setTimeout(() => (document.hidden ? later(millis) : attempt()), millis);
    };
    async function attempt() {
      const begin = performance.now();
      try {
        update({ data: await load(abort.signal, (data) => update({ data })) });
        later(
          typeof everyMillis === 'number' ? everyMillis : everyMillis(performance.now() - begin),
        );
      } catch (thrown) {
        const error = toError(thrown);
        update({ error });
        if (isTemporary(error)) later(RETRY_MILLIS);
      }
    }
    attempt();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [subject, reloads, recoveries]);

  return { ...(state.subject === subject && state), reload: () => setReloads((n) => n + 1) };
}

/**
 * Wraps an action of the user: `run` starts it, and `busy` and `error` follow it.
 *
 * @template {unknown[]} Args
 * @param {(...args: Args) => unknown} action
 */
export function useAction(action) {
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: Error }} */ ({}));
  /** @param {Args} args */
  async function run(...args) {
    if (state.busy) return;
    setState({ busy: true });
    try {
      await action(...args);
      setState({});
    } catch (error) {
      setState({ error: toError(error) });
    }
  }
  return { ...state, run, clear: () => setState({}) };
}

/**
 * For each named command, whether the user may run it. Controls for the others are not shown.
 *
 * @template {string} Name
 * @param {Record<Name, Command>} commands
 * @param {{ onAnyKey?: boolean }} options `onAnyKey` is for a key that the user has yet to name
 * @returns {Record<Name, boolean>}
 */
export function usePermissions(commands, { onAnyKey } = {}) {
  const { data = [] } = useLoad(
    () => call('may', { commands: Object.values(commands), onAnyKey }),
    [commands],
  );
  const pairs = Object.keys(commands).map((name, i) => [name, data[i] ?? false]);
  return Object.fromEntries(pairs);
}
