package io.miniredis.server.engine;

import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether snapshots, metrics and the embedded API may read the data now, since a server
 * that may not serve reads may hold incomplete data. Commands get the same checks from {@link
 * CommandChecks} and {@link ClusterGate}. Each method gives the error line that a read would get,
 * or null. Thread-safe.
 */
public final class ReadGate {
  private final LoadingState loading;
  private final WriteRefusal writeRefusal;
  private final Supplier<@Nullable ClusterRouting> cluster;

  ReadGate(
      LoadingState loading, WriteRefusal writeRefusal, Supplier<@Nullable ClusterRouting> cluster) {
    this.loading = loading;
    this.writeRefusal = writeRefusal;
    this.cluster = cluster;
  }

  /**
   * Returns the error that a read would get, or null, without waiting. A group member passes if it
   * was up to date a moment ago.
   */
  public @Nullable String refusal() {
    String refusal = refusalByState();
    if (refusal != null) {
      return refusal;
    }
    ClusterRouting group = cluster.get();
    if (group == null) {
      String stale = writeRefusal.lineForReads();
      return stale == null ? writeRefusal.lineForKeys() : stale;
    }
    return group.isBehind() ? LoadingState.REPLY : null;
  }

  /**
   * Waits, for a few seconds at most, until this node has all writes that its group has
   * acknowledged. Returns null on success or on a single server, and otherwise an error line. Must
   * not be called on an event loop, or with a shard locked.
   */
  public @Nullable String awaitCurrent() {
    ClusterRouting group = cluster.get();
    return group == null ? null : group.awaitRead();
  }

  /**
   * Confirms that the data just read is committed; call {@link #awaitCurrent} first. Completes with
   * an error line or null. A leader's memory is ahead of its log, so this waits for the commit.
   */
  public CompletableFuture<@Nullable String> confirm() {
    String refusal = refusalByState();
    ClusterRouting group = cluster.get();
    CommitBarrier barrier = group == null ? null : group.barrier();
    CompletableFuture<@Nullable String> result = new CompletableFuture<>();
    if (refusal != null || group == null || barrier == null) {
      result.complete(refusal);
    } else {
      barrier.await(
          Runnable::run, committed -> result.complete(committed ? null : group.noLeader()));
    }
    return result;
  }

  private @Nullable String refusalByState() {
    ClusterRouting group = cluster.get();
    String refusal = group == null ? null : group.refusalOfDataset();
    return refusal == null && loading.isOn() ? LoadingState.REPLY : refusal;
  }
}
