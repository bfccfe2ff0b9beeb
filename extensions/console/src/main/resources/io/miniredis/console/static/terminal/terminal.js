// The command line: one connection, whose replies are printed as redis-cli prints them.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, stream } from '../core/api.js';
import { toBytes } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { currentDatabase } from '../core/router.js';
import { useStreamSlot } from '../core/tabs.js';
import { PageHead } from '../ui/parts.js';
import { formatReply, splitLine, withoutSecrets } from './cli.js';
import { Prompt } from './prompt.js';

const { button, div, p, pre } = tags;

const MAX_ENTRIES = 500;

/**
 * @typedef {{ id: number, kind: 'command' | 'reply' | 'error' | 'note', text: string }} Entry
 *
 * @typedef {object} Link an open connection
 * @property {number} id
 * @property {{ command: Bytes[], entry?: number }[]} unanswered
 * @property {Promise<unknown>} sending
 */

export function Terminal() {
  const [entries, setEntries] = useState(/** @type {Entry[]} */ ([]));
  const [waits, setWaits] = useState(false);
  const [isConnected, setConnected] = useState(false);
  const printed = useRef(0);
  const database = useRef(currentDatabase()); // which a new connection selects, as in redis-cli
  const link = useRef(/** @type {Link | null} */ (null));
  /** @type {preact.RefObject<HTMLDivElement>} */
  const output = useRef(null);

  /**
   * Adds an entry, and returns its id. A reply goes directly after the entry of its command.
   *
   * @param {Entry['kind']} kind
   * @param {string} text
   * @param {number} [after]
   */
  function print(kind, text, after) {
    const entry = { id: ++printed.current, kind, text };
    setEntries((old) =>
      old
        .toSpliced(old.findIndex(({ id }) => id === after) + 1 || old.length, 0, entry)
        .slice(-MAX_ENTRIES),
    );
    return entry.id;
  }

  /**
   * @param {Link} current
   * @param {Bytes[]} command
   * @param {number} [entry] the id of the printed command; none for a command of the console itself
   */
  function send(current, command, entry) {
    current.unanswered.push({ command, entry });
    setWaits(true);
    current.sending = current.sending // one request at a time, to keep the order
      .then(() => call('type', { id: current.id, command }))
      .catch((error) => {
        current.unanswered = current.unanswered.filter((each) => each.command !== command);
        setWaits(false);
        print('error', error.message, entry);
      });
  }

  function disconnected() {
    link.current = null;
    setConnected(false);
  }

  /** @param {Streams['terminal']['event']} event */
  function onEvent({ id, reply }) {
    if (!reply) {
      link.current = { id, unanswered: [], sending: Promise.resolve() };
      if (database.current) send(link.current, ['SELECT', String(database.current)]);
      setConnected(true);
      return setWaits(false);
    }
    if (!link.current) return; // a late reply on a connection that the user has replaced
    const { command = [], entry } = (reply[0] !== '>' && link.current.unanswered.shift()) || {};
    const isError = reply[0] === '-';
    if (entry || isError || command.length === 0)
      print(isError ? 'error' : 'reply', formatReply(reply, command), entry);
    followDatabase(command, reply, entry !== undefined);
    setWaits(link.current.unanswered.length > 0);
  }

  /** @type {(command: Bytes[], reply: TypedReply, isTyped: boolean) => void} */
  function followDatabase([name = '', argument], [type, content], isTyped) {
    if (/^reset$/i.test(name) && type === '+') database.current = 0;
    if (!/^select$/i.test(name)) return;
    if (content === 'OK') database.current = Number(argument);
    else if (!isTyped) {
      database.current = 0;
      print('note', `Cannot select db${argument}, so commands run in db0.`);
    }
  }

  const hasSlot = useStreamSlot();
  useEffect(() => {
    if (hasSlot) return;
    disconnected();
    print(
      'note',
      `The connection was closed for newer tabs. The next one opens in db${database.current} when you return, without its transaction and subscriptions.`,
    );
  }, [hasSlot]);

  const connection = useLoad(
    async (signal) =>
      hasSlot &&
      stream('terminal', {}, signal, onEvent).catch((error) => {
        if (!signal.aborted && link.current) {
          disconnected();
          print(
            'note',
            `The connection was closed. The next one starts in db${database.current}, without its transaction and subscriptions.`,
          );
        }
        throw error;
      }),
    [hasSlot],
  );

  /** @param {string} line */
  function enter(line) {
    const command = splitLine(toBytes(line));
    const entry = print('command', withoutSecrets(line, command));
    if (!command) print('error', 'Invalid argument(s)');
    else if (/^clear$/i.test(line.trim())) setEntries([]);
    else if (link.current) send(link.current, command, entry);
    else
      print(
        'error',
        `Not connected, so the command was not sent. ${connection.error?.message ?? ''}`,
      );
  }

  function reconnect() {
    disconnected();
    connection.reload();
    print('note', `A new connection to db${database.current} was opened.`);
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
      { class: 'terminal card', 'data-connected': isConnected },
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
        entries.map(({ id, kind, text }) => pre({ key: id, class: kind }, text)),
      ),
      h(Prompt, { onEnter: enter }),
    ),
  ];
}
