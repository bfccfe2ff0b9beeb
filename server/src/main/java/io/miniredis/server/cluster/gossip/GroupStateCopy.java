package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.ReplicatedState;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.IncompatibleVersionException;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.persistence.InitialData.DataFile;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's copy of the {@link GroupState} that its group replicates. */
public final class GroupStateCopy implements ReplicatedState {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStateCopy.class);

  private final NodeAddress self;
  private final GroupState beforeBootstrap;
  private final CurrentStatus status;
  private final GossipState gossip;
  private final ClientSideCaching caching;
  private final Runnable onSlotsLost;
  private final Runnable onChange;
  private final Runnable onCommitted;
  private final AtomicLong slotVersion = new AtomicLong();

  private volatile GroupState lastCommitted;
  private volatile int firstFeatureVersion = FeatureVersion.NONE;
  private @Nullable InitialData unchecked;

  /**
   * Creates this node's copy of its group's replicated state.
   *
   * @param status must still hold the initial state, from before the group's first start
   * @param files this node's RDB or AOF files, which the group must have been started from or have
   *     written
   * @param onSlotsLost runs when slots may have left the group; like {@code onChange}, it must not
   *     block
   * @param onCommitted runs when this node has applied a state from the Raft log, before any
   *     command sees it
   */
  public GroupStateCopy(
      NodeAddress self,
      CurrentStatus status,
      @Nullable InitialData files,
      GossipState gossip,
      ClientSideCaching caching,
      Runnable onSlotsLost,
      Runnable onChange,
      Runnable onCommitted) {
    this.self = self;
    this.status = status;
    this.gossip = gossip;
    this.caching = caching;
    this.onSlotsLost = onSlotsLost;
    this.onChange = onChange;
    this.onCommitted = onCommitted;
    beforeBootstrap = status.get().state();
    lastCommitted = beforeBootstrap;
    unchecked = files;
  }

  public GroupState get() {
    return status.get().state();
  }

  GroupState lastCommitted() {
    return lastCommitted;
  }

  /** Records that a state which this node has {@link #set} as the leader is now committed. */
  public void committed(GroupState next) {
    lastCommitted = next;
    onChange.run();
  }

  /**
   * Returns a counter that increases when the slots that this shard serves change, or when a
   * migration makes more slots have keys both here and on another shard.
   */
  long slotVersion() {
    return slotVersion.get();
  }

  /**
   * Replaces this node's copy of the group's state. If slots have left the group, it invalidates
   * client-side caches and ends the subscriptions to those slots.
   */
  public void set(GroupState next) {
    boolean shrinks = !get().group.slots().minus(next.group.slots()).isEmpty();
    replace(next);
    if (shrinks) {
      caching.flushed();
      onSlotsLost.run();
    }
    onChange.run();
  }

  private void replace(GroupState next) {
    if (firstFeatureVersion == FeatureVersion.NONE) {
      firstFeatureVersion = next.metadata.featureVersion();
    }
    GroupState last = status.changeTopology(topology -> topology.with(next)).state();
    if (!next.servedSlots().equals(last.servedSlots())
        || !next.copiedSlots().minus(last.copiedSlots()).isEmpty()) {
      slotVersion.incrementAndGet();
    }
  }

  @Override
  public void apply(WireReader in) throws IOException {
    GroupState committed;
    try {
      committed = GroupState.read(in);
    } catch (IncompatibleVersionException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (!committed.form.equals(beforeBootstrap.form)) {
      throw new IOException(
          "the members were bootstrapped with '"
              + committed.form
              + "', but this node has '"
              + beforeBootstrap.form
              + "'. Correct its settings");
    }
    if (unchecked != null && committed.isBootstrapped()) {
      requireKnown(unchecked, committed);
      unchecked = null;
    }
    gossip.learn(committed.metadata.merge(ClusterMetadata.of(committed.group)));
    lastCommitted = committed;
    set(committed);
    onCommitted.run();
  }

  /**
   * Checks that a member has no RDB or AOF file whose data its group would silently ignore.
   *
   * @throws IOException for a file that the group was neither bootstrapped from nor has written
   */
  private static void requireKnown(InitialData data, GroupState state) throws IOException {

    for (DataFile file : data.files()) {
      if (file.group().equals(state.group.id())) {
        LOG.info(
            "{} is a backup, and is not loaded: the Raft log has the data. To restore it, start all"
                + " members without their directory raft",
            file.path());
      } else if (state.initialData.contains(file.fingerprint())) {
        LOG.info("{} is no longer needed: the Raft log has the data", file.path());
      } else {
        throw new IOException(
            file.path()
                + " has other data than the Raft log, which began without it. To keep the data of"
                + " the log, move this file away. To load it instead, stop all members, and move"
                + " the directory raft away on each"
                + data.howToStartWithout(file));
      }
    }
  }

  @Override
  public void restore(WireReader in) throws IOException {
    apply(in);
    // The group may have lost slots in the entries that the snapshot replaces.
    onSlotsLost.run();
  }

  @Override
  public int featureVersion() {
    return Math.max(FeatureVersion.oldest(), get().metadata.featureVersion());
  }

  @Override
  public int firstFeatureVersion() {
    return firstFeatureVersion;
  }

  @Override
  public long memoryLimit() {
    GroupState current = get();
    boolean isAlone = current.memoryLimits.size() == 1 && current.memoryLimits.containsKey(self);
    return isAlone ? 0 : current.smallestMemoryLimit();
  }

  @Override
  public void clear() {
    replace(beforeBootstrap);
  }

  @Override
  public Consumer<WireWriter> capture() {
    return get()::write;
  }
}
