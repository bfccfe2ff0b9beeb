package io.miniredis.server.cluster.state;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.bootstrap.BootstrapMember;
import io.miniredis.server.cluster.bootstrap.BootstrapPlan;
import io.miniredis.server.cluster.bootstrap.GroupBootstrap;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.GossipState;
import io.miniredis.server.cluster.gossip.GroupStateCopy;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterIds;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.backup.PendingRestore;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader change its group's replicated metadata ({@link GroupState}): members, slots, ACL
 * users and settings.
 */
public final class GroupStateEditor {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStateEditor.class);

  private final ClusterLayout layout;
  private final GroupMember member;
  private final GroupStateCopy copy;
  private final GossipState gossip;
  private final Heartbeats heartbeats;
  private final ReplicatedKeyspace keyspace;
  private final GroupBootstrap bootstrap;
  private final MemoryLimits memoryLimits;
  private final Clock clock;
  private final ControlLoop loop;

  public GroupStateEditor(
      ClusterLayout layout,
      GroupMember member,
      GroupStateCopy copy,
      GossipState gossip,
      Heartbeats heartbeats,
      ReplicatedKeyspace keyspace,
      GroupBootstrap bootstrap,
      MemoryLimits memoryLimits,
      Clock clock,
      ControlLoop loop) {
    this.layout = layout;
    this.member = member;
    this.copy = copy;
    this.gossip = gossip;
    this.heartbeats = heartbeats;
    this.keyspace = keyspace;
    this.bootstrap = bootstrap;
    this.memoryLimits = memoryLimits;
    this.clock = clock;
    this.loop = loop;
  }

  /**
   * Edits the group's replicated metadata and proposes the result to the Raft log. Call it within
   * {@link GroupMember#commit}. Other groups learn of the change after the commit.
   */
  public void update(Consumer<GroupState> edit) {
    GroupState next = copy.get().copy();
    edit.accept(next);
    next.group = next.group.withUsers(next.users.version());
    memoryLimits.record(next);
    next.metadata =
        gossip
            .metadata()
            .merge(ClusterMetadata.ofForgotten(next.metadata.forgotten()))
            .merge(ClusterMetadata.of(next.group));
    CommitBarrier barrier = member.proposeState(next.write(new WireWriter()).toBytes());
    copy.set(next);
    barrier.await(
        Runnable::run,
        committed -> {
          if (committed) {
            copy.committed(next);
            heartbeats.announce(next.metadata);
          }
        });
  }

  /** Whether this new shard has yet to claim the slots that {@code cluster-nodes} gives it. */
  public boolean awaitsInitialShare() {
    return copy.get().group.epoch() == 0 && !layout.otherShards().isEmpty();
  }

  /**
   * Throws TRYAGAIN while this new shard has not claimed the slots that {@code cluster-nodes} gives
   * it. It claims them only while its config epoch is 0, so nothing may change that epoch first.
   */
  public void requireInitialShare() {
    if (awaitsInitialShare()) {
      throw CommandError.of(
          "TRYAGAIN This shard has not claimed its first slots yet. It waits for the other shards"
              + " of cluster-nodes");
    }
  }

  /** Refuses a change that would bring slots or keys to a removed shard. All shards are locked. */
  public void requireNotRetired() {
    if (copy.get().isRetired()) {
      throw CommandError.of("ERR This shard was removed from the cluster. Stop its nodes");
    }
  }

  /** Gives a new group its users and settings. */
  public interface FirstConfig {
    /**
     * Sets the initial users and settings in {@code state}.
     *
     * @param firstMembers the configuration lines of each member; empty if all have the same
     */
    void configure(
        GroupState state,
        Map<NodeAddress, Map<String, String>> firstMembers,
        @Nullable PendingRestore restore);
  }

  /**
   * Records in the group's replicated metadata that this node is about to lead. The group's first
   * leader also creates that metadata, and loads the initial data.
   */
  public void recordLeader(FirstConfig firstConfig) throws IOException {
    if (copy.get().isBootstrapped()) {
      recordMembers();
    } else {
      recordFirstLeader(firstConfig);
    }
  }

  /**
   * Commits a new state if the members, the memory limits or the metadata of other groups have
   * changed.
   */
  public CompletableFuture<Void> commitUpdates() {
    GroupState state = copy.get();
    if (!state.group.members().equals(member.members())) {
      return member.commit(this::recordMembers);
    } else if (!state.metadata.merge(gossip.metadata()).equals(state.metadata)
        || memoryLimits.haveChanged()) {
      return member.commit(() -> update(unchanged -> {}));
    }
    return Futures.done();
  }

  private void recordMembers() {
    update(state -> state.group = state.group.withMembers(layout.self(), member.members()));
  }

  /** Members without files are all in this process. Others have agreed on a version by now. */
  private int firstFeatureVersion() {
    return layout.seeds().size() == 1 || layout.initialData() == null
        ? requireNonNull(heartbeats.report(layout.self())).features().allowed()
        : FeatureVersion.oldest();
  }

  private void recordFirstLeader(FirstConfig firstConfig) throws IOException {
    String id = ClusterIds.next(clock, loop::newId);
    // A shard without slots chooses no feature version (level of log and message formats). It takes
    // that of the cluster that it joins.
    if (!layout.slots().isEmpty()) {
      gossip.learn(ClusterMetadata.ofFeatureVersion(firstFeatureVersion()));
    }
    BootstrapPlan plan = bootstrap.importData(id);
    update(state -> {
      state.group =
          new GroupInfo(
              id, 1, 0, SlotSet.EMPTY, layout.self(), member.members(), ConfigVersion.NONE);
      if (layout.otherShards().isEmpty()) {
        state.addSlots(layout.slots(), layout.epoch());
      } else {
        LOG.info("This shard claims its slots once it has contacted {}", layout.otherShards());
      }
      state.garbage = keyspace.isEmpty() ? SlotSet.EMPTY : SlotSet.ALL.minus(layout.slots());
      state.initialData = plan.fingerprints();
      firstConfig.configure(
          state,
          plan.members().stream()
              .collect(Collectors.toMap(BootstrapMember::address, BootstrapMember::files)),
          bootstrap.restore());
    });
  }
}
