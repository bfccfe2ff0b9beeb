// The state of a connection, which follows from its replies, and redis-cli's prompt for it.

/**
 * @typedef {object} ClientState
 * @property {number} database
 * @property {Bytes[][] | null} queued the commands of the open transaction
 * @property {boolean} isSubscribed
 */

/** @type {ClientState} */
export const FRESH = { database: 0, queued: null, isSubscribed: false };

const SUBSCRIPTION = /^[ps]?(un)?subscribe$/;
const MONITOR_LINE = /^\d+\.\d+ \[\d+ /;

/**
 * The first word of a message of Pub/Sub.
 *
 * @param {TypedReply} reply
 */
const kindOf = ([, content]) => (Array.isArray(content) ? String(content[0]?.[1]) : '');

/**
 * Whether a reply answers a command, and is no message that has come in between.
 *
 * @type {(state: ClientState, command: Bytes[], reply: TypedReply) => boolean}
 */
export function answers(state, [name], reply) {
  const [type, content] = reply;
  if (type === '+') return !MONITOR_LINE.test(content);
  const isPush = type === '>' || (state.isSubscribed && /message$|subscribe$/.test(kindOf(reply)));
  return !isPush || kindOf(reply) === name.toLowerCase();
}

/**
 * The state after a reply. Its command is empty if it answers none.
 *
 * @type {(state: ClientState, command: Bytes[], reply: TypedReply) => ClientState}
 */
export function after(state, command, reply) {
  const name = command[0]?.toLowerCase();
  const [type, content] = reply;
  if (state.queued && name === 'exec') {
    if (type === '-' && !content.startsWith('EXECABORT')) return state;
    const { queued } = state;
    return (Array.isArray(content) ? content : []).reduce(
      (before, each, i) => after(before, queued[i] ?? [], each),
      /** @type {ClientState} */ ({ ...state, queued: null }),
    );
  }
  if (type === '-') return state;
  if (state.queued && content === 'QUEUED') return { ...state, queued: [...state.queued, command] };
  if (name === 'reset') return FRESH;
  if (name === 'multi') return { ...state, queued: [] };
  if (name === 'discard') return { ...state, queued: null };
  if (name === 'select') return { ...state, database: Number(command[1]) };
  if ((!name || SUBSCRIPTION.test(name)) && SUBSCRIPTION.test(kindOf(reply)))
    return { ...state, isSubscribed: content[2][1] !== '0' };
  return state;
}

/** @type {(node: string, state: ClientState) => string} */
export const promptOf = (node, { database, queued, isSubscribed }) =>
  [
    node,
    database > 0 && `[${database}]`,
    queued && '(TX)',
    isSubscribed && '(subscribed mode)',
    '>',
  ]
    .filter(Boolean)
    .join('');
