package io.miniredis.server.engine.keyspace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The place of a server in replication, as ROLE, INFO and HELLO report it. */
public interface ReplicationRole {
  /**
   * The server that a replica follows, or has followed last.
   *
   * @param state of the link, as in ROLE
   */
  record Master(String host, int port, String state) {
    public Master(String host, int port, boolean connected) {
      this(host, port, connected ? "connected" : "connect");
    }

    public boolean connected() {
      return state.equals("connected");
    }
  }

  /**
   * A connected replica, with its replication offset.
   *
   * @param state as in INFO
   * @param lagSeconds since its last acknowledgement
   */
  record Replica(String host, int port, long offset, String state, long lagSeconds) {
    public Replica(String host, int port, long offset) {
      this(host, port, offset, "online", 0);
    }

    public boolean isOnline() {
      return state.equals("online");
    }
  }

  /**
   * The link of a replica, as INFO reports it. Times are seconds.
   *
   * @param silent since the master was last heard
   * @param up since the link came up, if it is up
   * @param down since it went down; -1 if it has not been up
   */
  record Link(
      long silent,
      boolean isSynchronizing,
      long currentAttempts,
      long totalAttempts,
      long up,
      long down,
      long totalDown) {}

  /** The link to the {@link #master}; null if there is none. */
  @Nullable Link linkStatus();

  /** The master of this server; null if it is one itself. */
  @Nullable Master master();

  /** The replicas of this server, if it is a master. */
  List<Replica> replicas();

  /** The replication offset: the bytes of replicated changes that this server has. */
  long offset();
}
