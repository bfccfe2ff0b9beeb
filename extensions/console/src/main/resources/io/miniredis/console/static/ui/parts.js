// The small parts that all views share.
import { show, toBytes, toText } from '../core/bytes.js';
import { h, onSubmit, tags } from '../core/dom.js';
import { go, route } from '../core/router.js';
import { icon } from './icons.js';

const { a, button, code, dd, div, dl, dt, form, h1, h2, input, label, nav, p, pre, section, span } =
  tags;

export const PageHead = ({ title, note, children }) =>
  div(
    { class: 'page-head' },
    div(h1(title), note && p({ class: 'muted' }, note)),
    div({ class: 'actions' }, children),
  );

export const Card = ({ title, actions, children, ...rest }) =>
  section(
    { ...rest, class: `card ${rest.class ?? ''}` },
    title && div({ class: 'card-head' }, h2(title), actions && div({ class: 'actions' }, actions)),
    children,
  );

/** An empty state: it says what to do next, perhaps with a command to try. */
export const Empty = ({ title, example, children }) =>
  div(
    { class: 'empty' },
    p({ class: 'empty-title' }, title),
    children && p(children),
    example && pre(code(example)),
  );

/** An error. The frame reports an outage once, so views leave that out unless it ended an action. */
export const Problem = ({ error }) =>
  error && p({ class: 'notice bad', role: 'alert' }, error.message);

export const Notice = ({ children }) => p({ class: 'notice', role: 'status' }, children);

/** Shows the error of `useLoad`, and its data through the function `children`. */
export function Loaded({ from: { data, error }, children }) {
  return [
    error?.status !== 0 && h(Problem, { error }),
    data !== undefined ? children(data) : !error && p({ class: 'loading' }, 'Loading…'),
  ];
}

export const Badge = ({ tone = '', children }) => span({ class: `badge ${tone}` }, children);

export const IconButton = ({ name, label, onClick }) =>
  button(
    { type: 'button', class: 'icon-button', 'aria-label': label, title: label, onClick },
    icon(name),
  );

/** Bytes in one line of code. */
export const mono = (bytes, limit) => span({ class: 'mono' }, show(bytes, limit));

/** Pairs of a name and a value. Pairs without a value are left out. */
export const Facts = ({ facts }) =>
  dl(
    { class: 'facts' },
    Object.entries(facts)
      .filter(([, value]) => value != null && value !== false)
      .map(([name, value]) => div(dt(name), dd(value))),
  );

export const Field = ({ label: text, ...rest }) =>
  label(
    { class: 'field' },
    span(text),
    input({ spellcheck: false, autocapitalize: 'off', autocomplete: 'off', ...rest }),
  );

/** Links to the parts of a view: { title, href, current, detail }. */
export const Tabs = ({ label: text, tabs, class: look = 'tabs' }) =>
  nav(
    { class: look, 'aria-label': text },
    tabs.map((tab) =>
      a(
        { href: tab.href, 'aria-current': tab.current ? 'page' : null },
        span(tab.title),
        tab.detail,
      ),
    ),
  );

/** A search field for bytes. `onSearch` gets them, or null for none. */
export const SearchBox = ({ label: text, placeholder = text, value = '', onSearch }) =>
  form(
    { class: 'search-box', onSubmit: onSubmit((fields) => onSearch(toBytes(fields.text) || null)) },
    icon('search'),
    input({
      key: value,
      type: 'search',
      name: 'text',
      defaultValue: toText(value) ?? '',
      placeholder,
      'aria-label': text,
      spellcheck: false,
      autocapitalize: 'off',
      autocomplete: 'off',
      onInput: (event) => event.target.value || onSearch(null),
    }),
  );

export function DatabasePicker() {
  const choose = ({ target }) =>
    go({ db: Number(target.value) || null, key: null, queue: null, prefix: null, after: null });
  return label(
    { class: 'database' },
    'Database',
    input({ type: 'number', min: 0, value: route.value.params.db ?? 0, onChange: choose }),
  );
}
