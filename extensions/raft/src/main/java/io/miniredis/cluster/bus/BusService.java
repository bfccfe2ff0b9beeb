package io.miniredis.cluster.bus;

/** The kinds of requests. Each has its own connections, so no large message delays a heartbeat. */
public enum BusService {
  /** The server's messages: topology, publish/subscribe, slot migration. */
  NODE,
  /** Votes, entries and snapshots. */
  RAFT,
  /** Raft's heartbeats. After large entries they would come too late to keep the leader. */
  HEARTBEAT,
  /** The state of a member, for a node with an empty disk. */
  STATUS,
  /** Empty requests, by which a member shows where it is: see {@link TcpBus#locate}. */
  LOCATE
}
