package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.ReadIndex;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a node's users and shared settings current between commands: it enforces the newest ones,
 * commits them and the changes of the files as the leader, and reports drift.
 */
public final class ConfigMaintenance {
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final ConfigEditor editor;
  private final ConfigDrift drift;
  private final ReadIndex readIndex;
  private final boolean hasFiles;
  private final Runnable trigger;

  /**
   * @param hasFiles false for the nodes of an embedded group
   */
  public ConfigMaintenance(
      EnforcedConfig enforced,
      ClusterUsers users,
      ConfigEditor editor,
      ConfigDrift drift,
      ReadIndex readIndex,
      ControlLoop loop,
      boolean hasFiles) {
    this.enforced = enforced;
    this.users = users;
    this.editor = editor;
    this.drift = drift;
    this.readIndex = readIndex;
    this.hasFiles = hasFiles;
    trigger = loop.coalescing(this::maintain);
  }

  /** Schedules a run, from any thread. */
  public void schedule() {
    trigger.run();
  }

  /** A node that has caught up may take its first users, or be in touch again. For any thread. */
  public void readIndexPassed() {
    if (enforced.isOutOfDate() || enforced.wasBehind()) {
      schedule();
    }
  }

  private CompletableFuture<Void> maintain() {
    if (!hasFiles) {
      return catchUp();
    }
    return catchUp()
        .thenCompose(done -> editor.commitFiles())
        .thenCompose(done -> readIndex.isCaughtUp() ? drift.update() : Futures.done());
  }

  /** Enforces the newest users that this node has heard of, and commits them if it leads. */
  public CompletableFuture<Void> catchUp() {
    return users.catchUp().thenCompose(done -> editor.commitUsers());
  }

  /** Commits the users of the shard that is handing slot 0 to this leader, or fails. */
  public CompletableFuture<Void> catchUpWithHome() {
    return users.catchUpWithHome().thenCompose(done -> editor.commitUsers());
  }

  /** Whether the settings in the files of a majority are in force. For a leader. */
  public boolean hasCountedFiles() {
    return !hasFiles || editor.hasCountedFiles();
  }
}
