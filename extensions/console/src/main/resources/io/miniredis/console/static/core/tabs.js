// What the tabs of one console tell each other. Only pages of the same origin can listen.
import { useEffect, useState } from 'preact/hooks';

/** A browser has six connections to a server. The others stay free for short requests. */
const MAX_STREAMS = 3;

/**
 * @typedef {{ type: 'ask' }
 *   | { type: 'offer', token: string, user: Bytes }
 *   | { type: 'sign-out', user: Bytes }
 *   | { type: 'claim' | 'release', id: number }} Message
 */

const channel = new BroadcastChannel(`mini-redis ${location.pathname}`);

/** @param {Message} message */
export const tellTabs = (message) => channel.postMessage(message);

/**
 * Passes the messages of the other tabs to a listener, until `signal` aborts.
 *
 * @param {(message: Message) => void} listener
 * @param {AbortSignal} [signal]
 */
export const hearTabs = (listener, signal) =>
  channel.addEventListener('message', ({ data }) => listener(data), { signal });

/**
 * Whether this tab may hold a stream without an end. The tabs that were used last may. Another one
 * gets its turn again as soon as it is used.
 *
 * @param {boolean} isWanted
 */
export function useStreamSlot(isWanted = true) {
  const [hasSlot, setHasSlot] = useState(true);
  useEffect(() => {
    if (!isWanted) return;
    const id = Math.random();
    const later = new Set(); // the holders that were used after this tab
    const abort = new AbortController();
    const { signal } = abort;
    const release = () => tellTabs({ type: 'release', id });
    function claim() {
      later.clear();
      setHasSlot(true);
      tellTabs({ type: 'claim', id });
    }
    const claimAgain = () => !document.hidden && claim();
    hearTabs((message) => {
      if (message.type === 'release') later.delete(message.id);
      if (message.type === 'claim' && later.add(message.id).size >= MAX_STREAMS) setHasSlot(false);
    }, signal);
    for (const use of ['focus', 'visibilitychange', 'pointerdown', 'keydown'])
      addEventListener(use, claimAgain, { signal });
    addEventListener('pagehide', release, { signal });
    claim();
    return () => {
      abort.abort();
      release();
    };
  }, [isWanted]);
  return hasSlot;
}
