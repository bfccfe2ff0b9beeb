// The frame of the page: the navigation, and the view that the URL names.
import { render } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Banners } from './banners.js';
import { session, signOut, start } from './core/api.js';
import { show } from './core/bytes.js';
import { h, tags } from './core/dom.js';
import { health } from './core/health.js';
import { href, route } from './core/router.js';
import { useStore } from './core/store.js';
import { Keys } from './keys/keys.js';
import { Live } from './live/live.js';
import { Overview } from './overview/overview.js';
import { Queues } from './queues/queues.js';
import { Search } from './search/search.js';
import { SignIn } from './sign-in.js';
import { Terminal } from './terminal/terminal.js';
import { icon } from './ui/icons.js';
import { IconButton } from './ui/parts.js';

/** @import { IconName } from './ui/icons.js' */

const { a, button, div, header, img, main, nav, span } = tags;

/**
 * A view is created anew for each database, unless it has the picker, which would lose its focus
 * and the letters typed so far. Such a view resets its other parts itself.
 *
 * @type {{
 *   name: IconName,
 *   title: string,
 *   component: Component<{ params: Params }>,
 *   hasPicker?: boolean,
 * }[]}
 */
const VIEWS = [
  { name: 'overview', title: 'Overview', component: Overview },
  { name: 'keys', title: 'Keys', component: Keys, hasPicker: true },
  { name: 'queues', title: 'Queues', component: Queues, hasPicker: true },
  { name: 'search', title: 'Search', component: Search },
  { name: 'terminal', title: 'Commands', component: Terminal },
  { name: 'live', title: 'Live', component: Live },
];

function App() {
  const { token, user, started, offline } = useStore(session);
  return [
    div(
      { role: 'status' },
      offline && div({ class: 'offline' }, 'The server is not responding. Retrying…'),
    ),
    token ? h(Frame, { key: user, user }) : started && h(SignIn),
  ];
}

/** @param {{ user: Bytes }} props */
function Frame({ user }) {
  const { view, params } = useStore(route);
  const { name, title, component, hasPicker } =
    VIEWS.find((each) => each.name === view) ?? VIEWS[0];
  /** @type {preact.RefObject<HTMLElement>} */
  const content = useRef(null);
  const focusContent = () => content.current?.focus({ preventScroll: true });

  const { self, problems } = useStore(health);
  const mark = problems.some((problem) => problem.critical) ? '⚠ ' : '';

  useEffect(() => {
    document.title = `${mark}${title} · ${self || location.host} · Mini-Redis`;
  }, [title, self, mark]);

  useEffect(() => {
    if (document.activeElement?.closest('nav.views')) focusContent();
  }, [name]);

  return div(
    { class: 'frame' },
    header(
      { class: 'sidebar' },
      button({ class: 'skip', onClick: focusContent }, 'Skip to content'),
      div({ class: 'brand' }, img({ src: 'static/logo.svg', alt: '' }), 'Mini-Redis'),
      h(Navigation, { current: name, db: params.db }),
      h(Scope, { view: name }),
      h(Account, { user }),
    ),
    main(
      { ref: content, tabIndex: -1 },
      h(Banners),
      h(component, { key: hasPicker ? undefined : params.db, params }),
    ),
  );
}

/** @param {{ current: string, db?: string }} props */
function Navigation({ current, db }) {
  const links = VIEWS.map(({ name, title }) =>
    a(
      { href: href(name, { db }), 'aria-current': name === current ? 'page' : undefined },
      icon(name),
      span(title),
    ),
  );
  return nav({ class: 'views', 'aria-label': 'Views' }, links);
}

/**
 * Whose data a view shows, if there is more than one node.
 *
 * @param {{ view: string }} props
 */
function Scope({ view }) {
  const { isMember, hasLeader, node, shards } = useStore(health);
  const coversCluster = shards > 1 && view !== 'terminal' && view !== 'live';
  const leader = shards > 1 ? 'This shard only' : 'Leader';
  const title = hasLeader ? leader : 'This node only';
  return (
    isMember &&
    div(
      { class: 'scope' },
      span(coversCluster ? 'Cluster' : title),
      span({ class: 'mono' }, coversCluster ? `${shards} shards` : node),
    )
  );
}

/** @param {{ user: Bytes }} props */
const Account = ({ user }) =>
  div(
    { class: 'account' },
    span({ class: 'user' }, icon('user'), show(user)),
    h(IconButton, { name: 'theme', label: 'Switch between light and dark', onClick: switchTheme }),
    h(IconButton, { name: 'leave', label: 'Sign out', onClick: signOut }),
  );

function switchTheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const next = (document.documentElement.dataset.theme || system) === 'dark' ? 'light' : 'dark';
  localStorage.theme = document.documentElement.dataset.theme = next === system ? '' : next;
}

document.documentElement.dataset.theme = localStorage.theme ?? '';
render(h(App), document.body);
start();
