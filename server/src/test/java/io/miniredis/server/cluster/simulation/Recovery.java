package io.miniredis.server.cluster.simulation;

import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.simulation.Faults.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The end of a {@link RandomRun}: the nodes must recover, do their work again, and agree. */
final class Recovery {
  private static final String OK = "+OK";
  private static final String UNDECIDED = "nothing is overwritten";
  private static final int REPAIR_MILLIS = 30_000;
  private static final int SETTLE_MILLIS = 6000; // late messages and their timeouts are over then
  private static final int FAILOVER_MILLIS = 6000;

  private final Simulation simulation;
  private final Faults faults;
  private final DataWorkload data;
  private final QueueWorkload queue;
  private final FlowWorkload flows;
  private final ReplayWorkload replay;
  private final ConfigWorkload config;
  private final FilesWorkload files;

  Recovery(
      Simulation simulation,
      Faults faults,
      DataWorkload data,
      QueueWorkload queue,
      FlowWorkload flows,
      ReplayWorkload replay,
      ConfigWorkload config,
      FilesWorkload files) {
    this.simulation = simulation;
    this.faults = faults;
    this.data = data;
    this.queue = queue;
    this.flows = flows;
    this.replay = replay;
    this.config = config;
    this.files = files;
  }

  void verify() {
    faults.end();
    simulation.runFor(SETTLE_MILLIS);
    simulation.awaitNo(this::hangingCommand);
    awaitRepairs();
    simulation.awaitReady();
    simulation.awaitNo(this::openMigration);
    simulation.awaitNo(this::openSnapshot);
    simulation.groups.forEach(group -> simulation.awaitNo(() -> difference(group)));
    awaitHealthy();
    flows.verify();
    data.verify();
    queue.verify();
    replay.verify();
    files.verify();
    awaitHealthy();
    requireAgreement();

    failOverUnderLoad(simulation.anyOf(simulation.groups));
    replaceUnfitLeader(simulation.anyOf(simulation.groups));
    SimulatedGroup group = simulation.anyOf(simulation.groups);
    restoreRedundancy(group);
    requireProgress(group);
    config.replacePassword();
    config.restartAfterRevocation(simulation.anyOf(simulation.followers(group)));
    awaitHealthy();
    if (simulation.shape.hasSlots() && simulation.oneIn(2)) {
      revokeWithoutShard();
    }
    config.verify();
    files.prepareRollout();
    restartAll();
    files.verify();
    config.verify();
    flows.verify();
    data.verify();
    queue.verify();
    replay.verify();
    requireAgreement();
    simulation.throwFailure();
  }

  /**
   * Waits until diverged members are repaired. A member may keep its alarm only if no majority
   * agrees with the leader, as when a corrupted leader has passed its snapshot on. The operator
   * must then decide.
   */
  private void awaitRepairs() {
    long end = simulation.now() + REPAIR_MILLIS;
    while (simulation.now() < end && simulation.groups.stream().anyMatch(this::hasDiverged)) {
      simulation.runFor(100);
    }
    for (SimulatedGroup group : simulation.groups) {
      if (hasDiverged(group)) {
        String difference = difference(group);
        simulation.require(
            difference != null && difference.contains(UNDECIDED),
            () -> "a member of " + simulation.members(group) + " is not repaired: " + difference);
        simulation.awaitNo(() -> difference(group)); // the next periodic check may be far off
      }
    }
  }

  private boolean hasDiverged(SimulatedGroup group) {
    return simulation.members(group).stream()
        .anyMatch(node -> node.server().cluster().alarms().isActive(Alarm.DIVERGED));
  }

  private void awaitHealthy() {
    simulation.awaitReady();
    simulation.awaitNo(() ->
        simulation.members().stream()
            .filter(this::seesUnhealthyMembers)
            .map(node -> node + " reports unhealthy members")
            .findFirst()
            .orElse(null));
  }

  private boolean seesUnhealthyMembers(SimulatedNode node) {
    Long healthy = node.server().cluster().statistics().get("cluster_members_healthy");
    return !Long.valueOf(node.group.members().size()).equals(healthy);
  }

  private @Nullable String hangingCommand() {
    for (SimulatedNode node : simulation.nodes) {
      for (SimulatedClient client : node.clients) {
        if (client.unanswered() != null) {
          return node + " has not answered " + client.unanswered();
        }
      }
    }
    return null;
  }

  private @Nullable String openMigration() {
    for (SimulatedNode node : simulation.members()) {
      Map<String, Long> fields = node.server().cluster().statistics();
      for (String field : List.of("tasks", "trim_running")) {
        if (!Long.valueOf(0).equals(fields.get("cluster_slot_migration_active_" + field))) {
          return node + " has an open migration: " + field;
        }
      }
    }
    return null;
  }

  private @Nullable String openSnapshot() {
    return simulation.nodes.stream()
        .filter(node -> node.isRunning() && node.server().persistence().info().isRewriting())
        .map(node -> node + " holds a snapshot open")
        .findFirst()
        .orElse(null);
  }

  /**
   * Runs CLUSTER VERIFY, and returns the difference that it reports, or null. If a corrupted member
   * has become the leader, this overwrites the corrupted key, as an operator would. If the flows
   * have filled the memory, it chooses the leader's copy instead.
   */
  private @Nullable String difference(SimulatedGroup group) {
    String reply = simulation.anyOf(simulation.members(group)).call("CLUSTER VERIFY");
    if (reply.contains(UNDECIDED) && faults.hasCorrupted(group)) {
      SimulatedNode leader = simulation.leader(group);
      if (leader.call("SET " + faults.victim(group) + " overwritten").startsWith("-OOM")) {
        leader.call("CLUSTER REPAIR " + leader.address.endpoint());
      }
    }
    return reply.equals(OK) ? null : "CLUSTER VERIFY answers " + reply;
  }

  private void requireAgreement() {
    requireAgreement(simulation.members(), "ACL LIST");
    if (simulation.shape.hasSlots()) {
      requireAgreement(simulation.members(), "CLUSTER SLOTS");
    }
    for (SimulatedGroup group : simulation.groups) {
      List<SimulatedNode> members = simulation.members(group);
      simulation.awaitNo(() -> disagreement(members, "DEBUG DIGEST")); // timers may still run
      requireAgreement(members, "CONFIG GET tracking-table-max-keys");
      for (SimulatedNode node : members) {
        List<?> known = node.server().cluster().topology().own().members();
        simulation.require(
            known.size() == members.size() && known.containsAll(group.members()),
            () -> node + " takes " + known + " for the members, instead of " + members);
      }
    }
    for (SimulatedNode node : simulation.nodes) {
      if (node.isRunning() && !simulation.members().contains(node)) {
        String reply = node.call("DBSIZE");
        simulation.require(reply.startsWith("-"), () -> node + " is no member, but serves data");
      }
    }
  }

  /** Checks that without a fault a failover succeeds, and no write is applied without a reply. */
  private void failOverUnderLoad(SimulatedGroup group) {
    data.losesNoReply = true;
    for (int i = 0; i < 20; i++) {
      simulation.after(
          simulation.random.nextInt(20), () -> data.append(simulation.anyOf(data.keys)));
    }
    simulation.runFor(5);
    SimulatedNode successor = simulation.anyOf(simulation.followers(group));
    String reply = successor.call("CLUSTER FAILOVER");
    simulation.require(
        reply.equals(OK) && successor.leads(),
        () -> successor + " does not lead after CLUSTER FAILOVER, which has answered " + reply);
    simulation.runFor(100);
    simulation.awaitNo(this::hangingCommand);
    data.losesNoReply = false;
    awaitHealthy();
  }

  /**
   * Adds nodes with empty disks until the group tolerates a fault again. It can shrink to two
   * members if a removal whose reply was lost commits after the operator has begun the next one.
   */
  private void restoreRedundancy(SimulatedGroup group) {
    while (group.members().size() < Operator.MIN_MEMBERS) {
      SimulatedNode node = simulation.anyOf(simulation.nonMembers(group));
      node.crash();
      node.storage.wipe(List.of());
      node.start();
      String reply = simulation.leader(group).call(Operator.meet(node));
      simulation.require(reply.equals(OK), () -> node + " cannot be added: " + reply);
      awaitHealthy();
    }
  }

  /** Checks that a single fault of the leader interrupts a group only briefly. */
  private void replaceUnfitLeader(SimulatedGroup group) {
    restoreRedundancy(group);
    SimulatedNode unfit = simulation.leader(group);
    Kind kind = simulation.anyOf(List.of(Kind.CRASH, Kind.ISOLATE, Kind.STALLED_DISK));
    long start = simulation.now();
    faults.inject(kind, unfit, FAILOVER_MILLIS);
    simulation.runUntil(
        "another member leads",
        () -> !simulation.leader(group).equals(unfit) && simulation.leader(group).leads());
    simulation.require(
        simulation.now() - start < FAILOVER_MILLIS,
        () -> unfit + " has led for too long after " + kind);
    data.appendOn(simulation.leader(group));
    simulation.runFor(10);
    faults.end();
    simulation.runFor(kind == Kind.ISOLATE ? SETTLE_MILLIS : 0);
    awaitHealthy();
  }

  private void requireProgress(SimulatedGroup group) {
    Progress progress = new Progress(simulation, group, faults);
    if (simulation.oneIn(2)) {
      progress.requireReplacementOfLeader(simulation.anyOf(Progress.OF_LEADER));
    } else {
      progress.requireIndifferenceToFollower(
          simulation.anyOf(Progress.OF_FOLLOWER), Progress.TIMEOUT_MILLIS + 1000);
      simulation.runFor(SETTLE_MILLIS);
    }
    awaitHealthy();
  }

  private void revokeWithoutShard() {
    SimulatedNode home = data.leaderOf(0);
    config.revokeWithout(
        simulation.anyOf(simulation.groups.stream().filter(it -> !it.equals(home.group)).toList()),
        home);
    awaitHealthy();
  }

  /**
   * Restarts all nodes, and checks that they recover from their files. The passwords must apply
   * even before there is a leader.
   */
  private void restartAll() {
    List<SimulatedNode> running =
        simulation.nodes.stream().filter(SimulatedNode::isRunning).toList();
    requireMajorityKept(simulation.anyOf(simulation.groups));
    running.forEach(SimulatedNode::crash);
    running.forEach(SimulatedNode::start);
    config.verify();
    awaitHealthy();
  }

  /**
   * Checks that a group of three or five refuses to remove a running member while only a bare
   * majority is up.
   */
  private void requireMajorityKept(SimulatedGroup group) {
    List<SimulatedNode> followers = simulation.followers(group);
    if (followers.size() == 2 || followers.size() == 4) {
      followers.subList(0, followers.size() / 2).forEach(SimulatedNode::crash);
      String reply = simulation.leader(group).call(Operator.forget(followers.getLast()));
      simulation.require(
          reply.contains("would cost the majority, since"),
          () -> "a removal that costs the majority has answered " + reply);
    }
  }

  private void requireAgreement(List<SimulatedNode> nodes, String command) {
    String disagreement = disagreement(nodes, command);
    if (disagreement != null) {
      simulation.fail(disagreement);
    }
  }

  private static @Nullable String disagreement(List<SimulatedNode> nodes, String command) {
    Map<String, List<SimulatedNode>> replies =
        nodes.stream().collect(Collectors.groupingBy(node -> node.call(command)));
    return replies.size() == 1 && !replies.keySet().iterator().next().startsWith("-")
        ? null
        : "the members answer " + command + " with " + replies;
  }
}
