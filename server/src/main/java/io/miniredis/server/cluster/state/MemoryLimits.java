package io.miniredis.server.cluster.state;

import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.MemoryLimit;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader admit writes, and evict, by the limits of the smallest member.
 *
 * <p>The limits are in the {@link GroupState}, so that of a member that is down still counts, for
 * any leader. A lower limit counts only once the data fits it: a member that is too small must not
 * cause an eviction. Until a member has reported such a limit, the leader's stands for it.
 */
public final class MemoryLimits {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryLimits.class);

  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final MemoryBudget memory;

  public MemoryLimits(
      ClusterView view, GroupMember member, Heartbeats heartbeats, MemoryBudget memory) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.memory = memory;
  }

  /** Whether the leader has to {@link #record} other limits. */
  boolean haveChanged() {
    GroupState state = view.state();
    return !current(state).equals(state.memoryLimits);
  }

  /**
   * Puts the current limits into the leader's next state, and obeys them. All shards are locked.
   */
  void record(GroupState next) {
    memory.recount();
    next.memoryLimits = current(next);
    HeapLimits limits = memory.ownLimits();
    for (Map.Entry<NodeAddress, MemoryLimit> each : next.memoryLimits.entrySet()) {
      MemoryLimit limit = each.getValue();
      limits = limits.atMost(limit.data(), limit.hard(), each.getKey().endpoint());
    }
    if (limits.data() != memory.heapLimit()) {
      LOG.info(
          "Writes are admitted up to {} MiB of data; to change that, raise {}",
          limits.data() >> 20,
          limits.setting());
    }
    memory.limits(limits);
  }

  /** Refuses a new member that would have to stay out. For the leader. */
  public CompletableFuture<Void> requireRoomOn(NodeAddress node) {
    return heartbeats
        .askForReport(node)
        .thenAccept(report -> requireRoom(node, report.memoryLimit().data()));
  }

  private void requireRoom(NodeAddress node, long limit) {
    long needed = Math.min(memory.heapLimit(), memory.stored());
    if (limit < needed) {
      throw CommandError.of(
          "ERR "
              + node.endpoint()
              + " cannot be added: the data takes "
              + needed
              + " bytes, but its jvm_heap_limit is "
              + limit
              + ". Restart it with more heap, or delete keys");
    }
  }

  /** This member has stopped leading. All shards are locked. */
  public void release() {
    memory.limits(memory.ownLimits());
  }

  /**
   * The reachable members that stay out for lack of memory, each with whether the data fits now.
   */
  public Map<NodeAddress, Boolean> lackingMemory() {
    Map<NodeAddress, Boolean> lacking = new HashMap<>();
    for (NodeAddress each : heartbeats.connectedReplicas()) {
      MemberReport report = heartbeats.report(each);
      if (report != null && report.alarms().contains(Alarm.INSUFFICIENT_MEMORY.toString())) {
        lacking.put(each, report.memoryLimit().equals(view.state().memoryLimits.get(each)));
      }
    }
    return lacking;
  }

  private Map<NodeAddress, MemoryLimit> current(GroupState state) {
    MemoryLimit own = MemoryLimit.of(memory.ownLimits());
    long smallest =
        state.memoryLimits.isEmpty()
            ? own.data()
            : Math.min(own.data(), state.smallestMemoryLimit());
    long needed = Math.min(smallest, memory.stored());
    Map<NodeAddress, MemoryLimit> limits = new HashMap<>();
    for (NodeAddress each : member.members()) {
      MemberReport report = heartbeats.report(each);
      limits.put(
          each,
          report != null && report.memoryLimit().data() >= needed
              ? report.memoryLimit()
              : state.memoryLimits.getOrDefault(each, own));
    }
    return limits;
  }
}
