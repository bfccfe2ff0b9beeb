package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a node's users and shared settings current between commands: it enforces the newest ones,
 * commits them as the leader, and reports its files and their drift.
 */
public final class ConfigMaintenance {
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final ConfigEditor editor;
  private final ConfigDrift drift;
  private final ReadIndex readIndex;
  private final ConfigFiles files;
  private final FilesReporter reporter;
  private final Runnable trigger;

  public ConfigMaintenance(
      EnforcedConfig enforced,
      ClusterUsers users,
      ConfigEditor editor,
      ConfigDrift drift,
      ReadIndex readIndex,
      ControlLoop loop,
      ConfigFiles files,
      FilesReporter reporter) {
    this.enforced = enforced;
    this.users = users;
    this.editor = editor;
    this.drift = drift;
    this.readIndex = readIndex;
    this.files = files;
    this.reporter = reporter;
    trigger = loop.coalescing(this::maintain);
  }

  /** Schedules a run, from any thread. */
  public void schedule() {
    trigger.run();
  }

  /** A node that has caught up may take its first users, or be in touch again. For any thread. */
  public void readIndexPassed() {
    if (enforced.isOutOfDate() || enforced.wasBehind() || !hasReportedFiles()) {
      schedule();
    }
  }

  private CompletableFuture<Void> maintain() {
    if (!files.areReported()) {
      return catchUp();
    }
    reporter.schedule();
    return catchUp()
        .thenCompose(done -> editor.commitAgreed())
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

  /** Whether readiness no longer waits for the report of this node's files. For any thread. */
  public boolean hasReportedFiles() {
    return reporter.isReady();
  }

  /** The limit of the feature version in this node's files until the members agree on it; or 0. */
  public int pendingFeatureLimit() {
    Setting<?> limit = Settings.CLUSTER_MAX_FEATURE_VERSION;
    String line = files.lines().get(limit.name());
    return line == null || line.equals(enforced.settings().files().agreed().get(limit.name()))
        ? 0
        : Integer.parseInt(ConfigLines.valueOf(limit, files.lines()));
  }
}
