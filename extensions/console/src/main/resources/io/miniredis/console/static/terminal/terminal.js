// The command line: one connection, whose replies are printed as redis-cli prints them.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, stream } from '../core/api.js';
import { toBytes } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { PageHead } from '../ui/parts.js';
import { formatReply, splitLine, withoutSecrets } from './cli.js';
import { Prompt } from './prompt.js';

const { button, div, p, pre } = tags;

const MAX_ENTRIES = 500;

export function Terminal({ params }) {
  const [entries, setEntries] = useState([]);
  const [waits, setWaits] = useState(false);
  const [isConnected, setConnected] = useState(false);
  const printed = useRef(0);
  const link = useRef(null); // the open connection: its id, and the commands without a reply
  const output = useRef();

  /** Adds an entry, and returns its id. A reply goes directly after the entry of its command. */
  function print(kind, text, after) {
    const entry = { id: ++printed.current, kind, text };
    setEntries((old) =>
      old
        .toSpliced(old.findIndex(({ id }) => id === after) + 1 || old.length, 0, entry)
        .slice(-MAX_ENTRIES),
    );
    return entry.id;
  }

  /** @param entry the id of the printed command; none for a command of the console itself */
  function send(command, entry) {
    const current = link.current;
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

  function onEvent({ id, reply }) {
    if (id) {
      link.current = { id, unanswered: [], sending: Promise.resolve() };
      if (Number(params.db)) send(['SELECT', params.db]);
      setConnected(true);
      return setWaits(false);
    }
    const { command = [], entry } = (reply[0] !== '>' && link.current.unanswered.shift()) || {};
    const isError = reply[0] === '-';
    if (entry || isError || command.length === 0)
      print(isError ? 'error' : 'reply', formatReply(reply, command), entry);
    setWaits(link.current.unanswered.length > 0);
  }

  const connection = useLoad(
    (signal) =>
      stream('terminal', {}, signal, onEvent).catch((error) => {
        if (!signal.aborted && link.current) {
          disconnected();
          print(
            'note',
            'The connection was closed. The next one starts without its transaction and subscriptions.',
          );
        }
        throw error;
      }),
    [],
  );

  function enter(line) {
    const command = splitLine(toBytes(line));
    const entry = print('command', withoutSecrets(line, command));
    if (!command) print('error', 'Invalid argument(s)');
    else if (/^clear$/i.test(line.trim())) setEntries([]);
    else if (link.current) send(command, entry);
    else
      print(
        'error',
        `Not connected, so the command was not sent. ${connection.error?.message ?? ''}`,
      );
  }

  function reconnect() {
    disconnected();
    connection.reload();
    print('note', 'A new connection was opened.');
  }

  useEffect(() => output.current.scrollTo(0, output.current.scrollHeight), [entries]);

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
