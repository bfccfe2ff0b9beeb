// Whether the server responds. A probe of its own decides that, so no request needs a time limit.
import { createStore } from './store.js';

const PROBE_PAUSE_MILLIS = 1500;
const PROBE_TIMEOUT_MILLIS = 5000;

/** A stream has a heartbeat every second, so this much silence means that the server is away. */
const HEARTBEAT_MILLIS = 2500;

/** The server ends a request after 20 silent seconds. One that outlasts this has lost its socket. */
const MAX_SILENCE_MILLIS = 60_000;

/** @typedef {'up' | 'stalled' | 'away'} ServerState `stalled` answers HTTP, but runs no commands */

/** `upAt` is the time of the last probe that has succeeded. */
export const connection = createStore({ state: /** @type {ServerState} */ ('up'), upAt: 0 });

/** Its listeners are the loads of the views. */
export const viewReloads = createStore({});

/** Loads the data of all views again. Streams that are open stay so. */
export const reloadViews = () => viewReloads.update({});

/** @type {Set<{ abort: AbortController, isStream: boolean, heardAt: number }>} */
const openRequests = new Set();

let heardAt = 0;

/**
 * Whether a status is that of a proxy whose server is away, unless the console itself has sent it.
 *
 * @param {number} status
 */
export const isGatewayError = (status) => status >= 502 && status <= 504;

/**
 * Watches a request until `end()`. Its `signal` aborts when no reply can be expected. A stream
 * waits for a server that hangs, and any other request does not.
 *
 * @param {boolean} isStream
 */
export function watchRequest(isStream) {
  const request = { abort: new AbortController(), isStream, heardAt: Date.now() };
  openRequests.add(request);
  return {
    signal: request.abort.signal,
    heard: () => (heardAt = request.heardAt = Date.now()),
    end() {
      openRequests.delete(request);
      request.abort.abort(); // frees the connection if the response was not read to its end
    },
  };
}

/** @type {(token: string) => Promise<ServerState>} */
async function probe(token) {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MILLIS);
  try {
    const headers = { 'X-Console-Token': token };
    const response = await fetch('api/ping', { method: 'POST', headers, signal });
    if (isGatewayError(response.status)) return 'away';
    return response.ok && (await response.json()).isStalled ? 'stalled' : 'up';
  } catch {
    // The probe may have waited for one of the browser's six connections.
    return signal.aborted && Date.now() - heardAt < HEARTBEAT_MILLIS ? 'up' : 'away';
  }
}

/** @param {ServerState} state */
function report(state) {
  const now = Date.now();
  const before = connection.value;
  for (const request of openRequests) {
    if (before.state === 'away') request.heardAt = now;
    if (state === 'away' ? !request.isStream : now - request.heardAt > MAX_SILENCE_MILLIS)
      request.abort.abort();
  }
  connection.update({ state, upAt: state === 'up' ? now : before.upAt });
  if (state === 'up' && before.state !== 'up') reloadViews();
}

/**
 * Probes the server for as long as the page is open, except while it is hidden.
 *
 * @param {() => string} token
 */
export async function keepProbing(token) {
  for (;;) {
    if (!document.hidden) report(await probe(token()));
    await new Promise((resolve) => setTimeout(resolve, PROBE_PAUSE_MILLIS));
  }
}
