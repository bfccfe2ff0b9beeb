import { useRef } from 'preact/hooks';
import { call } from '../core/api.js';
import { tags } from '../core/dom.js';
import { plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { currentDatabase, href, route } from '../core/router.js';

const { label, option, select, span } = tags;

const POLL_MILLIS = 10_000;
const MAX_EMPTY = 256;
const TYPING_MILLIS = 1000;

/**
 * The databases, with the number of their keys if the user may know it.
 *
 * @param {{ changes?: number }} props `changes` counts the changes that the view has made
 */
export function DatabasePicker({ changes }) {
  const current = currentDatabase();
  const typed = useRef({ digits: '', time: 0 });
  const { data, isStale } = useLoad(
    () => call('databases', { database: 0 }),
    [changes],
    POLL_MILLIS,
  );
  const keys = (!isStale && data?.keys) || {};
  const first = Array(Math.min(data?.count ?? 1, MAX_EMPTY)).keys();
  const numbers = [...new Set([...first, ...Object.keys(keys).map(Number), current])];
  /** @param {number} db */
  function choose(db) {
    location.hash = href(route.value.view, { db: db || null });
  }
  /** @type {preact.JSX.GenericEventHandler<HTMLSelectElement>} */
  const onChange = ({ currentTarget }) => choose(Number(currentTarget.value));
  /**
   * The browser would search onward from the current option, and take "db1" for db10.
   *
   * @param {KeyboardEvent} event
   */
  function onKeyPress(event) {
    if (!/^[db\d]$/i.test(event.key)) return;
    event.preventDefault();
    const before = event.timeStamp - typed.current.time < TYPING_MILLIS ? typed.current.digits : '';
    const digits = /\d/.test(event.key) ? before + event.key : '';
    typed.current = { digits, time: event.timeStamp };
    if (digits && numbers.includes(Number(digits))) choose(Number(digits));
  }
  return label(
    { class: 'database' },
    span('Database'),
    select(
      { 'aria-label': 'Database', value: current, onChange, onKeyPress },
      numbers
        .sort((a, b) => a - b)
        .map((db) =>
          option(
            { key: db, value: db },
            keys[db] ? `db${db} · ${plural(keys[db], 'key')}` : `db${db}`,
          ),
        ),
    ),
  );
}
