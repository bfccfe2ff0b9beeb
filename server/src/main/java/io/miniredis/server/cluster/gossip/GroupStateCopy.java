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
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node's copy of the {@link GroupState} that its group replicates. */
public final class GroupStateCopy implements ReplicatedState {
  private final NodeAddress self;
  private final GroupState unfounded;
  private final GossipState gossip;
  private final ClientSideCaching caching;
  private final Runnable onSlotsLost;
  private final Runnable onChange;
  private final Runnable onCommitted;
  private final AtomicLong slotVersion = new AtomicLong();
  private volatile GroupState state;
  private volatile GroupState lastCommitted;
  private @Nullable InitialData unchecked;

  /**
   * @param unfounded the group before its founding
   * @param files those of this node, which the group must know
   * @param onSlotsLost runs when slots may have left the group; like {@code onChange}, it must not
   *     block
   * @param onCommitted runs when this node has replayed a state, before any command sees it
   */
  public GroupStateCopy(
      NodeAddress self,
      GroupState unfounded,
      @Nullable InitialData files,
      GossipState gossip,
      ClientSideCaching caching,
      Runnable onSlotsLost,
      Runnable onChange,
      Runnable onCommitted) {
    this.self = self;
    this.unfounded = unfounded;
    this.gossip = gossip;
    this.caching = caching;
    this.onSlotsLost = onSlotsLost;
    this.onChange = onChange;
    this.onCommitted = onCommitted;
    state = unfounded;
    lastCommitted = unfounded;
    unchecked = files;
  }

  GroupState get() {
    return state;
  }

  GroupState lastCommitted() {
    return lastCommitted;
  }

  /** Reports the commit of a state that this node has {@link #set} as the leader. */
  void committed(GroupState next) {
    lastCommitted = next;
    onChange.run();
  }

  /** See {@link ClusterView#slotVersion}. */
  long slotVersion() {
    return slotVersion.get();
  }

  /** Replaces the state. Clients get no more messages about slots that have left. */
  void set(GroupState next) {
    boolean shrinks = !state.group.slots().minus(next.group.slots()).isEmpty();
    replace(next);
    if (shrinks) {
      caching.flushed();
      onSlotsLost.run();
    }
    onChange.run();
  }

  private void replace(GroupState next) {
    GroupState last = state;
    state = next;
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
    if (!committed.form.equals(unfounded.form)) {
      throw new IOException(
          "the members were bootstrapped with '"
              + committed.form
              + "', but this node has '"
              + unfounded.form
              + "'. Correct its settings");
    }
    if (unchecked != null && committed.isFounded()) {
      Founding.requireKnown(unchecked, committed);
      unchecked = null;
    }
    gossip.learn(committed.metadata.merge(ClusterMetadata.of(committed.group)));
    lastCommitted = committed;
    set(committed);
    onCommitted.run();
  }

  @Override
  public void restore(WireReader in) throws IOException {
    apply(in);
    onSlotsLost.run(); // the state before the snapshot is unknown
  }

  @Override
  public int featureVersion() {
    return Math.max(FeatureVersion.oldest(), state.metadata.featureVersion());
  }

  @Override
  public long memoryLimit() {
    GroupState current = state;
    boolean isAlone = current.memoryLimits.size() == 1 && current.memoryLimits.containsKey(self);
    return isAlone ? 0 : current.smallestMemoryLimit();
  }

  @Override
  public void clear() {
    replace(unfounded);
  }

  @Override
  public Consumer<WireWriter> capture() {
    return state::write;
  }
}
