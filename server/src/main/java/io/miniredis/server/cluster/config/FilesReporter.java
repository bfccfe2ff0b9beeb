package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.config.ConfigChange.Kind;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.topology.ConfigTable;
import io.miniredis.server.engine.spec.CommandError;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leader the ACL users and group-wide settings in this node's configuration files,
 * whenever they differ from what the Raft log has recorded for this node. An edit of those files
 * takes effect once all nodes have sent it. It runs on the control loop.
 */
public final class FilesReporter {
  private static final Logger LOG = LoggerFactory.getLogger(FilesReporter.class);

  private final ClusterView view;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ConfigCommands commands;
  private final ReadIndex readIndex;
  private final ControlLoop loop;
  private final Runnable trigger;

  /**
   * For ACL users and for settings: the configuration lines of this node that the leader is last
   * known to have recorded, with the version of the replicated users or settings at that time.
   */
  private final Map<Kind, List<Object>> settled = new EnumMap<>(Kind.class);

  private @Nullable Long failingSinceMillis;
  private boolean hasWarned;
  private volatile boolean isReady;

  public FilesReporter(
      ClusterView view,
      ConfigFiles files,
      EnforcedConfig enforced,
      ConfigCommands commands,
      ReadIndex readIndex,
      ClusterRpc rpc,
      ControlLoop loop) {
    this.view = view;
    this.files = files;
    this.enforced = enforced;
    this.commands = commands;
    this.readIndex = readIndex;
    this.loop = loop;
    isReady = !files.areReported();
    trigger = loop.coalescing(this::report);
    Sequence reads = new Sequence(loop);
    rpc.handleAsync(
        ClusterRpc.Request.READ_ACL_FILE,
        (in, out) -> reads.run(() -> read(in.texts(), in.flag())));
  }

  /**
   * Whether the Raft log has recorded the users and settings in this node's configuration files
   * since startup, or the readiness check has stopped waiting for that. Any thread may call it.
   */
  boolean isReady() {
    return isReady;
  }

  void schedule() {
    trigger.run();
  }

  private CompletableFuture<Void> read(Map<String, String> expected, boolean adopts) {
    return loop.compute(files::readUsers)
        .thenAccept(own -> {
          if (!own.equals(expected)) {
            throw CommandError.of("ERR differs in " + ConfigLines.differences(own, expected));
          }
          if (adopts) {
            files.setUsers(own);
            schedule();
          }
        });
  }

  private CompletableFuture<?> report() {
    if (!readIndex.isCaughtUp() || !commands.hasUsers() || view.status().exclusion() != null) {
      failingSinceMillis = null;
      return Futures.done();
    }
    return report(Kind.REPORT_SETTINGS, view.committedState().settings, files.settings())
        .thenCompose(done -> Futures.succeeds(this::reportUsers, this::failed));
  }

  private CompletableFuture<?> reportUsers() {
    return report(
            Kind.REPORT_USERS, enforced.users().newer(view.committedState().users), files.users())
        .thenRun(() -> {
          failingSinceMillis = null;
          hasWarned = false;
          isReady = true;
        });
  }

  private CompletableFuture<?> report(Kind kind, ConfigTable table, Map<String, String> lines) {
    List<Object> inputs = List.of(table.version(), lines);
    List<Object> last = settled.get(kind);
    // While the replicated users or settings still have the same version, they cannot reflect the
    // configuration lines that we last sent to the leader. So compare with what we sent instead.
    boolean isRecorded =
        last != null && last.contains(table.version())
            ? inputs.equals(last)
            : table.files().with(view.self(), lines).equals(table.files());
    CompletableFuture<?> recorded = isRecorded ? Futures.done() : commands.report(kind, lines);
    return recorded.thenRun(() -> settled.put(kind, inputs));
  }

  /**
   * Handles a failure to send the leader the ACL users in this node's configuration files. In a
   * cluster the node eventually becomes ready anyway, so that a shard can serve its slots while the
   * shard with slot 0, which records users, is unavailable.
   */
  private void failed(CommandError error) {
    failingSinceMillis = failingSinceMillis == null ? loop.millis() : failingSinceMillis;
    boolean isOverdue = loop.millis() - failingSinceMillis >= ConfigCommands.MAX_RETRY_MILLIS;
    if (view.hasSlots() && (isOverdue || error.equals(ClusterUsers.NO_HOME))) {
      isReady = true;
    }
    if (isOverdue && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "This node cannot report the users of its files, and keeps trying. Until then, files change no user: {}",
          error.line());
    }
  }
}
