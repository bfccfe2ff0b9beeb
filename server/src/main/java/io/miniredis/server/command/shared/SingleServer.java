package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A server that is no member of a group. It may be a replica, by REPLICAOF. */
record SingleServer(ReplicationRole role) implements ClusterMode, BackupSource {
  @Override
  public boolean hasSlots() {
    return false;
  }

  @Override
  public boolean hasLog() {
    return false;
  }

  @Override
  public boolean hasLogOnDisk() {
    return false;
  }

  @Override
  public boolean leadsGroup() {
    return false;
  }

  @Override
  public int featureVersion() {
    return Integer.MAX_VALUE;
  }

  @Override
  public Predicate<Slice> visibleKeys() {
    return key -> true;
  }

  @Override
  public @Nullable ReplicatedConfig replicatedConfig() {
    return null;
  }

  @Override
  public MessageGate forward(Call call, boolean sharded) {
    return MessageGate.OPEN;
  }

  @Override
  public boolean waitForReplicas(
      Call call, long wanted, long timeoutMillis, BiConsumer<ReplyWriter, Integer> reply) {
    ClusterMode.requireMaster(call, role.master() == null);
    return false;
  }

  @Override
  public void replicateDataset(byte[] rdb) {}

  @Override
  public BackupSource backupSource() {
    return this;
  }

  @Override
  public Map<String, Object> info() {
    return Map.of();
  }

  @Override
  public Map<String, Object> metrics() {
    return Map.of();
  }

  @Override
  public void resetStats() {}

  @Override
  public void resign() {}

  @Override
  public @Nullable String refusal() {
    ReplicationRole.Master master = role.master();
    return master == null || master.connected() ? null : "this replica has no link to its master";
  }

  @Override
  public Origin origin() {
    return Origin.SINGLE_SERVER;
  }

  @Override
  public List<Setting<?>> changedSettings() {
    return List.of();
  }
}
