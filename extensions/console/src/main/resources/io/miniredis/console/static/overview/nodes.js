// The nodes of a replication group, a cluster or a replication.
import { h } from '../core/dom.js';
import { count } from '../core/format.js';
import { Badge, Card, mono } from '../ui/parts.js';
import { column, numberColumn, Table } from '../ui/table.js';
import { fieldsLike } from './samples.js';

/**
 * @typedef {object} NodeRow
 * @property {string} address
 * @property {string} role
 * @property {string} state
 * @property {number | null} [lag]
 * @property {string} [slots]
 */

/** @type {(shards: Shard[]) => NodeRow[]} */
function ofCluster(shards) {
  return shards.flatMap(({ slots, nodes }) => {
    const master = nodes.find((node) => node.role === 'master');
    return nodes.map((node) => ({
      address: `${node.endpoint}:${node.port ?? node['tls-port']}`,
      role: node.role,
      state: node.health,
      lag:
        master && node !== master
          ? master['replication-offset'] - node['replication-offset']
          : null,
      slots: slots.map((slot, i) => (i % 2 ? `–${slot} ` : slot)).join(''),
    }));
  });
}

/**
 * A replica knows only its master; the master knows the lag of all replicas.
 *
 * @param {ServerInfo} info
 * @returns {NodeRow[]}
 */
function ofReplication(info) {
  const self = {
    address: `this node, port ${info.tcp_port}`,
    state: info.replication_group_state === 'fail' ? 'no quorum' : 'online',
  };
  const replicas = fieldsLike(info, /^slave(\d+)$/).map(({ ip, port, state, offset }) => ({
    address: `${ip}:${port}`,
    role: 'replica',
    state,
    lag: Number(info.master_repl_offset) - Number(offset),
  }));
  if (info.role === 'master')
    return replicas.length || info.replication_group_state
      ? [{ ...self, role: 'master' }, ...replicas]
      : [];
  const master = {
    address: `${info.master_host}:${info.master_port}`,
    role: 'master',
    state: info.master_link_status === 'up' ? 'online' : 'link down',
  };
  return [master, { ...self, role: 'replica' }, ...replicas];
}

/** @param {{ info: ServerInfo, shards?: Shard[] | null }} props */
export function Nodes({ info, shards }) {
  const rows = shards ? ofCluster(shards) : ofReplication(info);
  const unit = shards || info.replication_group_state ? 'log entries' : 'bytes';
  /** @type {TableProps<NodeRow>['columns']} */
  const columns = [
    column('Node', ({ address }) => mono(address)),
    column('Role', ({ role }) => h(Badge, { tone: role === 'master' ? 'info' : '' }, role)),
    column('State', ({ state }) => h(Badge, { tone: state === 'online' ? 'good' : 'bad' }, state)),
    shards && column('Slots', ({ slots }) => slots),
    numberColumn(`Lag, in ${unit}`, ({ lag }) => (lag == null ? '–' : count(Math.max(0, lag)))),
  ];
  return (
    rows.length > 0 && h(Card, { title: 'Nodes' }, h(Table, { label: 'Nodes', rows, columns }))
  );
}
