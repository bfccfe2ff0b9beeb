// Connects components with requests.
import { useEffect, useState } from 'preact/hooks';
import { call, session } from './api.js';
import { useStore } from './store.js';

const RETRY_MILLIS = 3000;

/** Whether an error may end by itself, as when the server loads its data or elects a leader. */
const isTemporary = (error) =>
  error.status >= 503 || /^(LOADING|BUSY|MASTERDOWN|CLUSTERDOWN|TRYAGAIN)/.test(error.message);

/**
 * Loads data, and loads it again when `inputs` change, after an outage, and on `reload()`.
 *
 * @param load gets an abort signal, and a function that shows a partial result
 * @param everyMillis repeats the load after this pause, while the page is visible
 */
export function useLoad(load, inputs, everyMillis) {
  const { recoveries } = useStore(session);
  const [reloads, setReloads] = useState(0);
  const [state, setState] = useState({});
  const subject = JSON.stringify(inputs);

  useEffect(() => {
    const abort = new AbortController();
    const update = (changes) =>
      abort.signal.aborted ||
      setState((old) => ({
        subject,
        data: old.subject === subject ? old.data : undefined,
        ...changes,
      }));
    let timer;
    const later = (millis) => {
      if (millis && !abort.signal.aborted)
        timer = setTimeout(() => (document.hidden ? later(millis) : attempt()), millis);
    };
    async function attempt() {
      try {
        update({ data: await load(abort.signal, (data) => update({ data })) });
        later(everyMillis);
      } catch (error) {
        update({ error });
        later(isTemporary(error) && RETRY_MILLIS);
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

/** Wraps an action of the user: `run` starts it, and `busy` and `error` follow it. */
export function useAction(action) {
  const [state, setState] = useState({});
  async function run(...args) {
    if (state.busy) return;
    setState({ busy: true });
    try {
      await action(...args);
      setState({});
    } catch (error) {
      setState({ error });
    }
  }
  return { ...state, run };
}

/** For each named command, whether the user may run it. Controls for the others are not shown. */
export function usePermissions(commands) {
  const { data = [] } = useLoad(
    () => call('may', { commands: Object.values(commands) }),
    [commands],
  );
  return Object.fromEntries(Object.keys(commands).map((name, i) => [name, data[i] ?? false]));
}
