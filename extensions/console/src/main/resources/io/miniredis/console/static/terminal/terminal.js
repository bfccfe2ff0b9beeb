// The command line: one connection, whose replies are printed as redis-cli prints them.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, OutcomeUnknown, stream } from '../core/api.js';
import { toBytes } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { currentDatabase, replace } from '../core/router.js';
import { useStreamSlot } from '../core/tabs.js';
import { PageHead } from '../ui/parts.js';
import { formatReply, splitLine, withoutSecrets } from './cli.js';
import { after, answers, FRESH, promptOf } from './client-state.js';
import { Prompt } from './prompt.js';

/** @import { ClientState } from './client-state.js' */

const { button, div, p, pre, span } = tags;

const MAX_ENTRIES = 500;
const NOT_CONNECTED = 'not connected>';

/**
 * @typedef {'command' | 'reply' | 'error' | 'note'} Kind
 * @typedef {{ id: number, kind: Kind, text: string, prompt?: string }} Entry
 *
 * @typedef {object} Pending a command without a reply
 * @property {Bytes[]} command
 * @property {number} [entry] the id of the printed command; none for the console's own SELECT
 * @property {boolean} [isSent]
 *
 * @typedef {object} Link an open connection
 * @property {number} id
 * @property {string} node
 * @property {ClientState} state
 * @property {boolean} isReady whether it has selected the database of the URL
 * @property {Pending[]} unanswered
 * @property {Promise<unknown>} sending
 */

/** The URL has the selected database, so it outlasts the connection and this view. */
export function Terminal() {
  const [entries, setEntries] = useState(/** @type {Entry[]} */ ([]));
  const [waits, setWaits] = useState(false);
  const [prompt, setPrompt] = useState(NOT_CONNECTED);
  const printed = useRef(0);
  const link = useRef(/** @type {Link | null} */ (null));
  /** @type {preact.RefObject<HTMLDivElement>} */
  const output = useRef(null);

  /**
   * Adds an entry, and returns its id. A reply goes directly after the entry of its command.
   *
   * @param {Kind} kind
   * @param {string} text
   * @param {number} [command]
   */
  function print(kind, text, command) {
    const entry = { id: ++printed.current, kind, text, prompt: kind === 'command' ? prompt : '' };
    setEntries((old) =>
      old
        .toSpliced(old.findIndex(({ id }) => id === command) + 1 || old.length, 0, entry)
        .slice(-MAX_ENTRIES),
    );
    return entry.id;
  }

  /** Shows the state of the connection, also before the next command that was typed ahead. */
  function showState() {
    const { current } = link;
    const text = current?.isReady ? promptOf(current.node, current.state) : NOT_CONNECTED;
    const next = current?.unanswered[0];
    setPrompt(text);
    setWaits(Boolean(next));
    if (next)
      setEntries((old) =>
        old.map((each) => (each.id === next.entry ? { ...each, prompt: text } : each)),
      );
  }

  /** @type {(current: Link, pending: Pending) => void} */
  function send(current, pending) {
    current.unanswered.push(pending);
    showState();
    current.sending = current.sending // one request at a time, to keep the order
      .then(() => {
        pending.isSent = link.current === current;
        return pending.isSent && call('type', { id: current.id, command: pending.command });
      })
      .catch((error) => {
        if (link.current !== current || !current.unanswered.includes(pending)) return;
        // A reply that may still come, or not, could be taken for that of the next command.
        if (error instanceof OutcomeUnknown) return reconnect();
        current.unanswered = current.unanswered.filter((each) => each !== pending);
        showState();
        print('error', error.message, pending.entry);
      });
  }

  function disconnected() {
    for (const { entry, isSent } of link.current?.unanswered ?? []) {
      const text = isSent
        ? 'Outcome unknown: the connection ended before the reply. The command is not repeated.'
        : 'The connection ended, so the command was not sent.';
      if (entry) print('error', text, entry);
    }
    link.current = null;
    showState();
  }

  /** @param {Streams['terminal']['event']} event */
  function onEvent({ id, node, reply }) {
    if (reply) return link.current && onReply(link.current, reply);
    const database = currentDatabase();
    const sending = Promise.resolve();
    link.current = { id, node, state: FRESH, isReady: !database, unanswered: [], sending };
    if (database) send(link.current, { command: ['SELECT', String(database)] });
    showState();
  }

  /** @type {(current: Link, reply: TypedReply) => void} */
  function onReply(current, reply) {
    const [next] = current.unanswered;
    const isAnswer = next && answers(current.state, next.command, reply);
    const { command = [], entry } = (isAnswer && current.unanswered.shift()) || {};
    const isError = reply[0] === '-';
    if (current.isReady || isError)
      print(isError ? 'error' : 'reply', formatReply(reply, command), entry);
    if (!current.isReady && isError)
      print('note', `Cannot select db${command[1]}, so commands run in db0.`);
    const before = current.isReady ? current.state.database : Number(command[1]);
    current.isReady = true;
    current.state = after(current.state, command, reply);
    if (current.state.database !== before) replace({ db: current.state.database || null });
    showState();
  }

  /** @param {string} cause */
  function closed(cause) {
    disconnected();
    print(
      'note',
      `${cause} The next one starts in db${currentDatabase()}, without its transaction and subscriptions.`,
    );
  }

  const hasSlot = useStreamSlot();
  useEffect(() => {
    if (!hasSlot) closed('The connection was closed for newer tabs, until you return.');
  }, [hasSlot]);

  const connection = useLoad(
    async (signal) =>
      hasSlot &&
      stream('terminal', {}, signal, onEvent).catch((error) => {
        if (!signal.aborted && link.current) closed('The connection was closed.');
        throw error;
      }),
    [hasSlot],
  );

  // The user has edited the URL, or has gone back in the browser's history.
  const database = currentDatabase();
  useEffect(() => {
    if (link.current?.isReady && link.current.state.database !== currentDatabase()) reconnect();
  }, [database, prompt]);

  /** @param {string} line */
  function enter(line) {
    const command = splitLine(toBytes(line));
    const entry = print('command', withoutSecrets(line, command));
    if (!command) print('error', 'Invalid argument(s)');
    else if (/^clear$/i.test(line.trim())) setEntries([]);
    else if (/^client reply (off|skip)$/i.test(command.join(' ')))
      print('error', 'The command line needs every reply, so the command was not sent.');
    else if (link.current?.isReady) send(link.current, { command, entry });
    else
      print(
        'error',
        `Not connected, so the command was not sent. ${connection.error?.message ?? ''}`,
      );
  }

  function reconnect() {
    disconnected();
    connection.reload();
    print('note', `Opening a new connection to db${currentDatabase()}.`);
  }

  useEffect(() => {
    output.current?.scrollTo(0, output.current.scrollHeight);
  }, [entries]);

  return [
    h(
      PageHead,
      { title: 'Command line', note: 'Commands run as your user, as they do in redis-cli.' },
      button(
        { onClick: reconnect, title: 'Interrupts a blocking command, a subscription or MONITOR' },
        waits ? 'Stop waiting' : 'New connection',
      ),
      button({ onClick: () => setEntries([]) }, 'Clear'),
    ),
    div(
      { class: 'terminal card', 'data-connected': prompt !== NOT_CONNECTED },
      div(
        {
          ref: output,
          class: 'output',
          role: 'log',
          tabIndex: 0,
          'aria-label': 'Commands and replies',
        },
        entries.length === 0 &&
          p(
            { class: 'muted' },
            'Type a command, such as PING. Tab completes it, and ↑ brings back an earlier one.',
          ),
        entries.map((entry) =>
          pre(
            { key: entry.id, class: entry.kind },
            entry.prompt && span({ class: 'cli-prompt' }, `${entry.prompt} `),
            entry.text,
          ),
        ),
      ),
      h(Prompt, { prompt, onEnter: enter }),
    ),
  ];
}
