// The requests to the server, and the session that they belong to.
import { show } from './bytes.js';
import { currentDatabase } from './router.js';
import { createStore } from './store.js';
import { hearTabs, tellTabs } from './tabs.js';

const RECONNECT_MILLIS = 1000;
const OTHER_TABS_MILLIS = 100;

/** `recoveries` counts the ends of outages; views load again when it changes. */
export const session = createStore({
  token: sessionStorage.getItem('token') ?? '',
  user: sessionStorage.getItem('user') ?? '',
  started: false,
  offline: false,
  recoveries: 0,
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
 * Turns a failure of the network into a refusal, and begins to wait for the server.
 *
 * @param {unknown} error
 */
function unreachable(error) {
  if (error instanceof Refusal || (error instanceof Error && error.name === 'AbortError'))
    return error;
  if (!session.value.offline) {
    session.update({ offline: true });
    setTimeout(reconnect, RECONNECT_MILLIS);
  }
  return new Refusal('The server is not responding.', 0);
}

async function reconnect() {
  try {
    await (session.value.token ? call('may', { commands: [['PING']] }) : start());
  } catch (error) {
    if (statusOf(error) === 0) {
      setTimeout(reconnect, RECONNECT_MILLIS);
      return;
    }
  }
  session.update({ offline: false, recoveries: session.value.recoveries + 1 });
}

/**
 * The error in a response. Any but the console's own comes from a proxy, whose 502 to 504 mean that
 * the server is away.
 *
 * @param {Response} response
 */
async function refusalIn(response) {
  const { status } = response;
  const refusal = (await response.json().catch(() => null))?.refusal;
  if (typeof refusal === 'string') return new Refusal(refusal, status);
  if (status >= 502 && status <= 504) return new Error('The proxy cannot reach the server.');
  const advice =
    status === 413
      ? 'The request is too large for it. Raise its limit: client_max_body_size in nginx.'
      : 'See its log.';
  return new Refusal(`A proxy refused the request with HTTP status ${status}. ${advice}`, status);
}

/**
 * @param {string} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 */
async function post(name, parameters, signal) {
  try {
    const headers = { 'Content-Type': 'application/json', 'X-Console-Token': session.value.token };
    const response = await fetch(`api/${name}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(parameters),
      signal,
    });
    if (response.ok) return response;
    throw await refusalIn(response);
  } catch (error) {
    throw unreachable(error);
  }
}

/**
 * Posts, by default for the database in the URL. A request whose token has ended did not run, so it
 * is repeated.
 *
 * @param {string} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 */
async function request(name, parameters, signal) {
  const complete = { database: currentDatabase(), ...parameters };
  const { token } = session.value;
  try {
    return await post(name, complete, signal);
  } catch (error) {
    if (statusOf(error) !== 401) throw error;
    if (session.value.token === token) await (renewal ??= renew().finally(() => (renewal = null)));
    if (!session.value.token) throw error;
    return post(name, complete, signal);
  }
}

/** @type {(parameters: { user?: Bytes, password?: Bytes }) => Promise<SignInReply>} */
async function postSignIn(parameters) {
  const key = `device ${location.pathname} ${parameters.user}`; // see SignInThrottle
  const device = localStorage.getItem(key);
  const reply = await (await post('sign-in', { ...parameters, device })).json();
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
function remember({ token = '', user = '' }) {
  if (!token) credentials = null;
  Object.assign(sessionStorage, { token, user });
  session.update({ token, user, started: true });
  tellTabs(token ? { type: 'offer', token, user } : { type: 'ask' });
}

// A tab without a session takes that of another one. Signing out ends the user's session in all.
hearTabs((message) => {
  const { token, user } = session.value;
  if (message.type === 'ask' && token) tellTabs({ type: 'offer', token, user });
  if (message.type === 'sign-out' && token && message.user === user) leave();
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
  post('sign-out', {}).catch(() => {}); // the token of a server that is down has ended anyway
  sessionStorage.signedOut = 'yes';
  remember({});
}

/**
 * @template {keyof Calls} Name
 * @param {Name} name
 * @param {Calls[Name]['parameters'] & InDatabase} parameters
 * @param {AbortSignal} [signal]
 * @returns {Promise<Calls[Name]['reply']>}
 */
export async function call(name, parameters, signal) {
  return (await request(name, parameters, signal)).json();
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
  const { body } = await request(name, parameters, signal);
  if (!body) throw new Refusal('The server has closed the connection.', 503);
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader
      .read()
      .catch((error) => Promise.reject(unreachable(error)));
    if (done) throw new Refusal('The server has closed the connection.', 503);
    const lines = (rest + value).split('\n');
    rest = lines.pop() ?? '';
    for (const event of lines.filter(Boolean).map((line) => JSON.parse(line))) {
      if (event.refusal) throw new Refusal(event.refusal, event.status);
      onEvent(event);
      if (event.complete) return event;
    }
  }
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
  throw new Refusal(reply.$error, reply.$error.startsWith('NOPERM') ? 403 : 422);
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
