// The nodes of a replication group, a cluster or a replication.
import { h } from '../core/dom.js';
import { duration, size } from '../core/format.js';
import { health } from '../core/health.js';
import { useStore } from '../core/store.js';
import { Badge, Card, mono } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { fieldsLike } from './samples.js';

/**
 * @typedef {object} NodeRow
 * @property {string} address
 * @property {string} role
 * @property {string} state
 * @property {number | null} [lag]
 * @property {string} [slots]
 * @property {string | null} [version]
 * @property {number | null} [silentMillis]
 */

/**
 * A member that refuses its clients is not shown as online.
 *
 * @type {Record<string, string | undefined>}
 */
const TROUBLES = {
  loading: 'loading',
  'busy-script': 'busy',
  'busy-function': 'busy',
  'unkillable-script': 'busy',
  memory: 'out of memory',
  disk: 'disk failing',
};

/**
 * A replica knows only its master; the master knows the lag of all replicas.
 *
 * @param {ServerInfo} info
 * @returns {NodeRow[]}
 */
function ofReplication(info) {
  const self = { address: `this node, port ${info.tcp_port}`, state: 'online' };
  const replicas = fieldsLike(info, /^slave(\d+)$/).map(({ ip, port, state, offset }) => ({
    address: `${ip}:${port}`,
    role: 'replica',
    state,
    lag: Number(info.master_repl_offset) - Number(offset),
  }));
  if (info.role === 'master')
    return replicas.length > 0 ? [{ ...self, role: 'master' }, ...replicas] : [];
  const master = {
    address: `${info.master_host}:${info.master_port}`,
    role: 'master',
    state: info.master_link_status === 'up' ? 'online' : 'link down',
  };
  return [master, { ...self, role: 'replica' }, ...replicas];
}

/** @param {NodeRow} row */
function stateBadge({ state, silentMillis }) {
  const tone = /^(ok|online)$/.test(state) ? 'good' : state === 'catching-up' ? 'warn' : 'bad';
  const since = state === 'down' && silentMillis ? ` for ${duration(silentMillis)}` : '';
  return h(Badge, { tone }, (state === 'ok' ? 'online' : state.replaceAll('-', ' ')) + since);
}

/** @param {{ info?: ServerInfo | null }} props without it, as while a script is busy, only members */
export function Nodes({ info }) {
  const { self, isMember, members, problems } = useStore(health);
  /** @param {Member} member */
  const withTrouble = (member) => {
    const problem = problems.find((each) => each.critical && each.nodes.includes(member.address));
    return { ...member, state: TROUBLES[problem?.kind ?? ''] ?? member.state };
  };
  /** @type {NodeRow[]} */
  const rows = self && !isMember && info ? ofReplication(info) : members.map(withTrouble);
  /** @type {TableProps<NodeRow>['columns']} */
  const columns = [
    column('Node', ({ address }) => mono(address)),
    column('Role', ({ role }) =>
      role ? h(Badge, { tone: /master|leader/.test(role) ? 'info' : '' }, role) : '–',
    ),
    column('State', stateBadge),
    rows.some((row) => row.slots) && column('Slots', ({ slots }) => slots),
    isMember && minor(column('Version', ({ version }) => version ?? '–')),
    minor(numberColumn('Lag', ({ lag }) => (lag == null ? '–' : size(Math.max(0, lag))))),
  ];
  return (
    rows.length > 0 && h(Card, { title: 'Nodes' }, h(Table, { label: 'Nodes', rows, columns }))
  );
}
