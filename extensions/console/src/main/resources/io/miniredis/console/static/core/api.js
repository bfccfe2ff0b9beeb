// The requests to the server, and the session that they belong to.
import { show } from './bytes.js';
import { route } from './router.js';
import { createStore } from './store.js';

const RECONNECT_MILLIS = 1000;

/** `recoveries` counts the ends of outages; views load again when it changes. */
export const session = createStore({
  token: sessionStorage.token,
  user: sessionStorage.user,
  started: false,
  offline: false,
  recoveries: 0,
});

let credentials = null; // only in memory, to sign in again after the server has restarted
let renewal = null;

export class Refusal extends Error {
  /** @param status HTTP's; 0 if the server did not answer */
  constructor(message, status) {
    super(explained(message));
    this.status = status;
  }
}

function explained(message) {
  const text = show(message, 1000);
  if (text.startsWith('READONLY'))
    return `This node is a replica. Make changes in the console of its master. (${text})`;
  if (text.startsWith('MOVED'))
    return `Another node of the cluster has this key. Open the console of that node. (${text})`;
  return text;
}

/** Turns a failure of the network into a refusal, and begins to wait for the server. */
function unreachable(error) {
  if (error.name === 'AbortError' || error instanceof Refusal) return error;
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
    if (error.status === 0) return setTimeout(reconnect, RECONNECT_MILLIS);
  }
  session.update({ offline: false, recoveries: session.value.recoveries + 1 });
}

async function post(name, parameters, signal) {
  try {
    const headers = {
      'Content-Type': 'application/json',
      'X-Console-Token': session.value.token ?? '',
    };
    const response = await fetch(`api/${name}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(parameters),
      signal,
    });
    if (response.ok) return response;
    throw new Refusal((await response.json()).refusal, response.status); // a proxy's error page is no JSON
  } catch (error) {
    throw unreachable(error);
  }
}

/** Posts for the database in the URL. A request whose token has ended did not run, so it is repeated. */
async function request(name, parameters, signal) {
  const complete = { database: Number(route.value.params.db) || 0, ...parameters };
  const { token } = session.value;
  try {
    return await post(name, complete, signal);
  } catch (error) {
    if (error.status !== 401) throw error;
    if (session.value.token === token) await (renewal ??= renew().finally(() => (renewal = null)));
    if (!session.value.token) throw error;
    return post(name, complete, signal);
  }
}

async function renew() {
  try {
    const canSignIn = credentials || session.value.user === 'default';
    remember(canSignIn ? await (await post('sign-in', credentials ?? {})).json() : {});
  } catch (error) {
    if (error.status !== 401) throw error;
    remember({});
  }
}

function remember({ token = '', user = '' }) {
  if (!token) credentials = null;
  Object.assign(sessionStorage, { token, user });
  session.update({ token, user, started: true });
}

/** Signs in as the default user if the server needs no password, unless the user has signed out. */
export async function start() {
  if (session.value.token || sessionStorage.signedOut) return session.update({ started: true });
  try {
    remember(await (await post('sign-in', {})).json());
  } catch {
    remember({}); // the form shows the cause at its first attempt
  }
}

export async function signIn(user, password) {
  const reply = await (await post('sign-in', { user, password })).json();
  credentials = { user, password };
  sessionStorage.removeItem('signedOut');
  remember(reply);
}

export function signOut() {
  post('sign-out', {}).catch(() => {}); // the token of a server that is down has ended anyway
  sessionStorage.signedOut = 'yes';
  remember({});
}

export async function call(name, parameters = {}, signal) {
  return (await request(name, parameters, signal)).json();
}

/** Passes each event of a stream to `onEvent`. Returns the event that is `complete`, and throws at any other end. */
export async function stream(name, parameters, signal, onEvent) {
  const reader = (await request(name, parameters, signal)).body
    .pipeThrough(new TextDecoderStream())
    .getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader
      .read()
      .catch((error) => Promise.reject(unreachable(error)));
    if (done) throw new Refusal('The server has closed the connection.', 503);
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    for (const event of lines.filter(Boolean).map((line) => JSON.parse(line))) {
      if (event.refusal) throw new Refusal(event.refusal, event.status);
      onEvent(event);
      if (event.complete) return event;
    }
  }
}

/** Runs commands. A reply may be an error: { $error }. */
export const tryAll = (commands) =>
  commands.length ? call('run', { commands }) : Promise.resolve([]);

export function throwErrors(replies) {
  const error = replies.find((reply) => reply?.$error)?.$error;
  if (error) throw new Refusal(error, error.startsWith('NOPERM') ? 403 : 422);
  return replies;
}

/** Runs commands, and throws the first error. */
export const runAll = async (...commands) => throwErrors(await tryAll(commands));

export const run = async (...command) => (await runAll(command))[0];
