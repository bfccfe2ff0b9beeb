// The state of a view is in the URL: #/keys?prefix=cart:&key=cart:7. Parameters are bytes.
import { hex } from './bytes.js';
import { createStore } from './store.js';

const encode = (bytes) => String(bytes).replace(/[^\w:.*@-]/g, (byte) => `%${hex(byte)}`);
const decode = (text) =>
  text.replace(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16)));

function parse() {
  const [, view, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)$/);
  const pairs = query
    .split('&')
    .filter(Boolean)
    .map((pair) => pair.match(/^([^=]*)=?(.*)$/));
  return {
    view,
    params: Object.fromEntries(pairs.map(([, name, value]) => [name, decode(value)])),
  };
}

export const route = createStore(parse());
addEventListener('hashchange', () => route.update(parse()));

/** The link to a view. Parameters that are null or undefined are left out. */
export function href(view, params = {}) {
  const pairs = Object.entries(params).filter(([, value]) => value != null);
  return `#/${view}${pairs.length ? '?' : ''}${pairs.map(([name, value]) => `${name}=${encode(value)}`).join('&')}`;
}

/** The link to another view of the current database. */
export const hrefInDatabase = (view, params) =>
  href(view, { db: route.value.params.db, ...params });

/** The link to the current view, with some parameters changed. */
export const hrefWith = (changes) => href(route.value.view, { ...route.value.params, ...changes });

export function go(changes) {
  location.hash = hrefWith(changes);
}
