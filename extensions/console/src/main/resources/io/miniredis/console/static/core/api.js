// The requests to the server, and the session that they belong to.
import { show } from './bytes.js';
import { connection, isGatewayError, reloadViews, watchRequest } from './connection.js';
import { currentDatabase } from './router.js';
import { createStore } from './store.js';
import { hearTabs, tellTabs } from './tabs.js';

const OTHER_TABS_MILLIS = 100;

/** `user` outlasts a token that has ended, so that the views can wait for a new sign-in. */
export const session = createStore({
  token: sessionStorage.getItem('token') ?? '',
  user: sessionStorage.getItem('user') ?? '',
  started: false,
});

/** @type {{ user: Bytes, password: Bytes } | null} */
let credentials = null; // only in memory, to sign in again after the server has restarted

/** @type {Promise<void> | null} */
let renewal = null;

/** The tokens that the server has refused. Another tab may not know that yet. */
const endedTokens = new Set();

export class Refusal extends Error {
  /**
   * @param {Bytes} message
   * @param {number} status HTTP's; 0 if the server did not answer
   */
  constructor(message, status) {
    super(explained(message));
    this.status = status;
  }
}

/** A request that may have run, though it got no reply. The console never repeats it. */
export class OutcomeUnknown extends Refusal {
  /** @param {Refusal} reason */
  constructor(reason) {
    super('', reason.status);
    this.reason = reason;
    this.message = `Outcome unknown. ${reason.message} The change may have been made, so check before you try again.`;
  }
}

/**
 * The error for a request that only reads, whose outcome does not matter.
 *
 * @template E
 * @param {E} error
 */
export const ofRead = (error) => (error instanceof OutcomeUnknown ? error.reason : error);

const noReply = () => new OutcomeUnknown(new Refusal('The server did not reply.', 0));

/** @param {{ refusal: Bytes, status: number, mayHaveRun?: boolean }} reply */
function toError({ refusal, status, mayHaveRun }) {
  const [reason, ofLostShard] = refusal.split(/( The command may have run\.)$/); // see RoutingClient
  const error = new Refusal(reason, status);
  return mayHaveRun || ofLostShard ? new OutcomeUnknown(error) : error;
}

/**
 * The status of a refusal; NaN for any other error.
 *
 * @param {unknown} error
 */
export const statusOf = (error) => (error instanceof Refusal ? error.status : NaN);

/** @param {Bytes} message */
function explained(message) {
  const text = show(message, 1000);
  if (text.startsWith('READONLY'))
    return `This node is a replica. Make changes in the console of its master. (${text})`;
  if (text.startsWith('MOVED'))
    return `The key has just moved to another node. Try again. (${text})`;
  return text;
}

/**
 * The error in a response. Any but the console's own comes from a proxy.
 *
 * @param {Response} response
 */
async function refusalIn(response) {
  const { status } = response;
  const reply = await response.json().catch(() => null);
  if (typeof reply?.refusal === 'string') return toError(reply);
  if (isGatewayError(status)) return noReply();
  const advice =
    status === 413
      ? 'The request is too large for it. Raise its limit: client_max_body_size in nginx.'
      : 'See its log.';
  const error = new Refusal(
    `A proxy refused the request with HTTP status ${status}. ${advice}`,
    status,
  );
  return status >= 500 ? new OutcomeUnknown(error) : error;
}

/**
 * Sends a request once, and returns the text of its response.
 *
 * A browser resends a request by itself if a reused connection closes before the response. The
 * server recognizes that by the request's id.
 *
 * @param {string} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 * @param {(line: string) => void} [onLine] takes the lines of a stream
 */
async function post(name, parameters, signal, onLine) {
  if (!onLine && connection.value.state === 'away')
    throw new Refusal('The server is not responding, so nothing was sent.', 0);
  const watch = watchRequest(Boolean(onLine));
  /** @type {() => never} */
  const fail = () => {
    throw signal?.aborted ? signal.reason : noReply();
  };
  try {
    const response = await fetch(`api/${name}`, {
      method: 'POST',
      headers: {
        'Content-Type': 'application/json',
        'X-Console-Token': session.value.token,
        'X-Console-Request': crypto.getRandomValues(new BigInt64Array(1)).join(),
      },
      body: JSON.stringify(parameters),
      signal: AbortSignal.any(signal ? [signal, watch.signal] : [watch.signal]),
    }).catch(fail);
    if (!response.ok) throw await refusalIn(response);
    const reader = (response.body ?? fail()).pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (;;) {
      watch.heard();
      const { value, done } = await reader.read().catch(fail);
      if (done) return text;
      text += value;
      if (onLine && value.includes('\n')) {
        const lines = text.split('\n');
        text = lines.pop() ?? '';
        lines.filter(Boolean).forEach(onLine);
      }
    }
  } finally {
    watch.end();
  }
}

/** @param {string} text */
function parseReply(text) {
  try {
    return JSON.parse(text);
  } catch {
    throw noReply(); // it has ended early
  }
}

/**
 * Posts, by default for the database in the URL. If the token has ended, it gets a new one, but
 * does not repeat the request: the refusal may be that of a copy which the browser has resent to
 * another node.
 *
 * @param {string} name
 * @param {InDatabase} parameters
 * @param {AbortSignal} [signal]
 * @param {(line: string) => void} [onLine]
 */
async function request(name, parameters, signal, onLine) {
  const { token } = session.value;
  if (!token) throw new Refusal('Sign in first.', 401);
  try {
    const database = parameters.database ?? currentDatabase();
    return await post(name, { ...parameters, database }, signal, onLine);
  } catch (error) {
    if (statusOf(error) !== 401) throw error;
    if (session.value.token === token) await (renewal ??= renew().finally(() => (renewal = null)));
    if (error instanceof OutcomeUnknown) throw error;
    throw new Refusal('Your sign-in had ended. Check the current state, then try again.', 401);
  }
}

/** @type {(parameters: { user?: Bytes, password?: Bytes }) => Promise<SignInReply>} */
async function postSignIn(parameters) {
  const key = `device ${location.pathname} ${parameters.user}`; // see SignInThrottle
  const device = localStorage.getItem(key);
  const reply = await post('sign-in', { ...parameters, device })
    .then(parseReply)
    .catch((error) => Promise.reject(ofRead(error)));
  if (reply.device) localStorage.setItem(key, reply.device);
  return reply;
}

async function renew() {
  endedTokens.add(session.value.token);
  try {
    const canSignIn = credentials || session.value.user === 'default';
    remember(canSignIn ? await postSignIn(credentials ?? {}) : {});
  } catch (error) {
    if (statusOf(error) !== 401) throw error;
    remember({});
  }
}

/** @param {SignInReply} reply */
function remember({ token = '', user = session.value.user }) {
  if (!token) credentials = null;
  Object.assign(sessionStorage, { token, user });
  session.update({ token, user, started: true });
  if (token) reloadViews();
  tellTabs(token ? { type: 'offer', token, user } : { type: 'ask' });
}

// A tab without a session takes that of another one. Signing out ends the user's session in all.
hearTabs((message) => {
  const { token, user } = session.value;
  if (message.type === 'ask' && token) tellTabs({ type: 'offer', token, user });
  if (message.type === 'sign-out' && message.user === user) leave();
  if (
    message.type === 'offer' &&
    !token &&
    !sessionStorage.signedOut &&
    !endedTokens.has(message.token)
  )
    remember(message);
});

/** Signs in as the default user if the server needs no password, unless the user has signed out. */
export async function start() {
  if (session.value.token || sessionStorage.signedOut) return session.update({ started: true });
  tellTabs({ type: 'ask' });
  const [reply] = await Promise.all([
    postSignIn({}).catch(() => ({})), // the form shows the cause at its first attempt
    new Promise((resolve) => setTimeout(resolve, OTHER_TABS_MILLIS)),
  ]);
  if (!session.value.token) remember(reply);
}

/**
 * @param {Bytes} user
 * @param {Bytes} password
 */
export async function signIn(user, password) {
  const reply = await postSignIn({ user, password });
  credentials = { user, password };
  sessionStorage.removeItem('signedOut');
  remember(reply);
}

export function signOut() {
  tellTabs({ type: 'sign-out', user: session.value.user });
  leave();
}

function leave() {
  // As a stream, it waits for a server that hangs. The token of one that is down has ended anyway.
  post('sign-out', {}, undefined, () => {}).catch(() => {});
  sessionStorage.signedOut = 'yes';
  remember({ user: '' });
}

/**
 * @template {keyof Calls} Name
 * @param {Name} name
 * @param {Calls[Name]['parameters'] & InDatabase} parameters
 * @param {AbortSignal} [signal]
 * @returns {Promise<Calls[Name]['reply']>}
 */
export async function call(name, parameters, signal) {
  return parseReply(await request(name, parameters, signal));
}

/**
 * Passes each event of a stream to `onEvent`. Returns the event that is `complete`, and throws at
 * any other end.
 *
 * @template {keyof Streams} Name
 * @param {Name} name
 * @param {Streams[Name]['parameters'] & InDatabase} parameters
 * @param {AbortSignal} signal
 * @param {(event: Streams[Name]['event']) => void} onEvent
 * @returns {Promise<Streams[Name]['event']>}
 */
export async function stream(name, parameters, signal, onEvent) {
  /** @type {Streams[Name]['event'] | undefined} */
  let last;
  await request(name, parameters, signal, (line) => {
    const event = parseReply(line);
    if (event.refusal) throw toError(event);
    if (event.complete) last = event;
    onEvent(event);
  }).catch((error) => last ?? Promise.reject(error));
  if (last) return last;
  throw new OutcomeUnknown(new Refusal('The server has closed the connection.', 503));
}

/**
 * Runs commands. Each reply may be an error.
 *
 * @template {readonly Command[]} const L
 * @param {number} database
 * @param {L} commands
 */
export async function tryAllIn(database, ...commands) {
  const replies = commands.length ? await call('run', { database, commands }) : [];
  return /** @type {RepliesTo<L, ErrorReply>} */ (replies);
}

/**
 * @template {readonly Command[]} const L
 * @param {L} commands
 */
export const tryAll = (...commands) => tryAllIn(currentDatabase(), ...commands);

/**
 * @param {unknown} reply
 * @returns {reply is ErrorReply}
 */
export const isError = (reply) => reply instanceof Object && '$error' in reply;

/**
 * Returns a reply, or throws it if it is an error.
 *
 * @template T
 * @param {T | ErrorReply} reply
 */
export function orThrow(reply) {
  if (!isError(reply)) return reply;
  throw toError({ refusal: reply.$error, status: reply.$error.startsWith('NOPERM') ? 403 : 422 });
}

/**
 * Runs commands, and throws the first error.
 *
 * @template {readonly Command[]} const L
 * @param {L} commands
 */
export const runAll = async (...commands) =>
  /** @type {RepliesTo<L>} */ ((await tryAll(...commands)).map(orThrow));

/**
 * @template {Command} const C
 * @param {number} database
 * @param {C} command
 */
export const runIn = async (database, ...command) =>
  /** @type {RepliesTo<[C]>} */ ((await tryAllIn(database, command)).map(orThrow))[0];

/**
 * @template {Command} const C
 * @param {C} command
 */
export const run = (...command) => runIn(currentDatabase(), ...command);
