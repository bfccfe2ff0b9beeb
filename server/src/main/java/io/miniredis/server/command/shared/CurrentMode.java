package io.miniredis.server.command.shared;

import io.miniredis.server.engine.keyspace.ReplicationRole;
import org.jspecify.annotations.Nullable;

/** Holds the mode of a server, which is built as a single one, and joins its group later. */
public final class CurrentMode {
  private volatile ClusterMode mode;
  private volatile @Nullable Runnable onJoin;

  CurrentMode(ReplicationRole single) {
    mode = new SingleServer(single);
  }

  /** Sets an action that runs when the server has become a member, before others can reach it. */
  public void onJoin(Runnable action) {
    onJoin = action;
  }

  public void join(ClusterMode member) {
    mode = member;
    Runnable action = onJoin;
    if (action != null) {
      action.run();
    }
  }

  public ClusterMode get() {
    return mode;
  }
}
