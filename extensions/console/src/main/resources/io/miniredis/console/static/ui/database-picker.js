import { call } from '../core/api.js';
import { tags } from '../core/dom.js';
import { plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { href, route } from '../core/router.js';

const { label, option, select, span } = tags;

const POLL_MILLIS = 10_000;
const MAX_EMPTY = 256;

/**
 * The databases, with the number of their keys if the user may know it.
 *
 * @param {{ changes?: number }} props `changes` counts the changes that the view has made
 */
export function DatabasePicker({ changes }) {
  const { view, params } = route.value;
  const current = Number(params.db) || 0;
  const { data } = useLoad(() => call('databases', { database: 0 }), [changes], POLL_MILLIS);
  const keys = data?.keys ?? {};
  const first = Array(Math.min(data?.count ?? 1, MAX_EMPTY)).keys();
  const numbers = [...new Set([...first, ...Object.keys(keys).map(Number), current])];
  /** @type {preact.JSX.GenericEventHandler<HTMLSelectElement>} */
  const onChange = ({ currentTarget }) => {
    location.hash = href(view, { db: Number(currentTarget.value) || null });
  };
  return label(
    { class: 'database' },
    span('Database'),
    select(
      { 'aria-label': 'Database', value: current, onChange },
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
