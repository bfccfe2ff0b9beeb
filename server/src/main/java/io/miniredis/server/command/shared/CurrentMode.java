package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.value.bytes.Slice;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The mode that commands hold. A server is built as a single one, and joins its group later. */
public final class CurrentMode implements ClusterMode {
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

  @Override
  public boolean hasSlots() {
    return mode.hasSlots();
  }

  @Override
  public boolean hasLog() {
    return mode.hasLog();
  }

  @Override
  public boolean hasLogOnDisk() {
    return mode.hasLogOnDisk();
  }

  @Override
  public boolean leadsGroup() {
    return mode.leadsGroup();
  }

  @Override
  public ReplicationRole role() {
    return mode.role();
  }

  @Override
  public int featureVersion() {
    return mode.featureVersion();
  }

  @Override
  public Predicate<Slice> visibleKeys() {
    return mode.visibleKeys();
  }

  @Override
  public @Nullable ReplicatedConfig replicatedConfig() {
    return mode.replicatedConfig();
  }

  @Override
  public MessageGate forward(Call call, boolean sharded) {
    return mode.forward(call, sharded);
  }

  @Override
  public boolean waitForReplicas(
      Call call, long wanted, long timeoutMillis, BiConsumer<ReplyWriter, Integer> reply) {
    return mode.waitForReplicas(call, wanted, timeoutMillis, reply);
  }

  @Override
  public void replicateDataset(byte[] rdb) {
    mode.replicateDataset(rdb);
  }

  @Override
  public BackupSource backupSource() {
    return mode.backupSource();
  }

  @Override
  public Map<String, Object> info() {
    return mode.info();
  }

  @Override
  public Map<String, Object> metrics() {
    return mode.metrics();
  }

  @Override
  public void resetStats() {
    mode.resetStats();
  }

  @Override
  public void resign() {
    mode.resign();
  }
}
