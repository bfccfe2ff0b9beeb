package io.miniredis.server.cluster.membership;

import io.miniredis.protocol.Docs;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.slots.ShardRemoval;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.FeatureNegotiation;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements CLUSTER MEET, FORGET, ABANDON and RESET. Its methods run on the control loop (the
 * thread for cluster management), and fail with {@link CommandError}s.
 */
public final class ClusterMembership {
  /** The advice for a user whose {@code redis-cli --cluster create} has failed. */
  public static final String USE_CLUSTER_NODES =
      "To create a cluster, do not use redis-cli --cluster create: start all nodes with empty"
          + " directories and the same cluster-nodes, as in "
          + Docs.URL
          + "docs/guides/cluster.md";

  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);
  private static final long ADMISSION_MILLIS = 5000;
  private static final long CONNECT_MILLIS = 500;
  private static final long RETRY_MILLIS = 100;

  /**
   * A node's description of itself, in answer to CLUSTER MEET.
   *
   * @param group its group according to its log, or else to its settings
   * @param obstacle why its Raft log has not started; empty if it has
   * @param alarm the first alarm that keeps it from being added, with its reason; or empty
   */
  private record Description(
      NodeAddress address,
      SlotSet assigned,
      GroupInfo group,
      ClusterMetadata metadata,
      String form,
      String obstacle,
      String alarm) {
    static Description read(WireReader in) {
      return new Description(
          in.address(),
          SlotSet.read(in),
          GroupInfo.read(in),
          ClusterMetadata.read(in),
          in.text(),
          in.text(),
          in.text());
    }
  }

  private final ClusterView view;
  private final Exclusion exclusion;
  private final GroupMember member;
  private final MemberChanges changes;
  private final ShardRemoval shards;
  private final Heartbeats heartbeats;
  private final FeatureNegotiation features;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Supplier<CompletableFuture<Void>> requireCurrent;

  /**
   * Registers the handler that describes this node.
   *
   * @param requireCurrent completes when this node has all entries committed so far, or fails
   */
  public ClusterMembership(
      ClusterView view,
      Exclusion exclusion,
      GroupMember member,
      MemberChanges changes,
      ShardRemoval shards,
      Heartbeats heartbeats,
      FeatureNegotiation features,
      ClusterRpc rpc,
      ControlLoop loop,
      GroupLog log,
      Supplier<CompletableFuture<Void>> requireCurrent) {
    this.requireCurrent = requireCurrent;
    this.view = view;
    this.exclusion = exclusion;
    this.member = member;
    this.changes = changes;
    this.shards = shards;
    this.heartbeats = heartbeats;
    this.features = features;
    this.rpc = rpc;
    this.loop = loop;
    rpc.handle(ClusterRpc.Request.DESCRIBE, (in, out) -> describeSelf(out, log));
  }

  private void describeSelf(WireWriter out, GroupLog log) {
    out.text(view.self()).value(view.topology().assigned()::write);
    view.metadata().write(view.state().group.write(out));
    out.text(view.state().form).text(Objects.requireNonNullElse(log.obstacle(), ""));
    out.text(
        member.alarms().active().entrySet().stream()
            .filter(alarm -> alarm.getKey() != Alarm.REMOVED)
            .map(alarm -> alarm.getKey() + ": " + alarm.getValue())
            .findFirst()
            .orElse(""));
  }

  /** Returns the CLUSTER MEET command that adds a node, for messages. */
  static String meeting(NodeAddress node) {
    String command = "CLUSTER MEET " + node.host() + " " + node.port();
    return node.busPort() == node.port() + 10_000 ? command : command + " " + node.busPort();
  }

  /**
   * Runs CLUSTER MEET. If the other node's {@code cluster-nodes} names members of a known group, it
   * is added to that group; otherwise its own group joins the cluster as a shard.
   */
  public CompletableFuture<Void> meet(NodeAddress address) {
    requireMember();
    return member
        .whenElected()
        .thenCompose(elected -> askToDescribe(address))
        .thenCompose(answer ->
            features
                // Check the version first, because an incompatible node's answer may be
                // unreadable.
                .requireCompatible(address)
                .thenApply(compatible -> Description.read(answer)))
        .thenCompose(other -> {
          GroupInfo wanted = wantedGroup(other);
          return wanted == null ? connect(other) : add(other, wanted, address);
        });
  }

  private CompletableFuture<Void> connect(Description other) {
    if (!view.hasSlots()) {
      throw refusal(
          other,
          "its cluster-nodes names none of the members. Start it with an empty directory, and"
              + " with the members and itself in cluster-nodes");
    }
    ClusterMetadata ours = view.metadata();
    if (ours.forgotten().contains(other.group.id())
        || other.metadata.forgotten().contains(view.state().group.id())) {
      throw CommandError.of("ERR A forgotten shard can only join again with empty directories");
    }
    if (Collections.disjoint(ours.groups().keySet(), other.metadata.groups().keySet())
        && !other.assigned.intersection(view.topology().assigned()).isEmpty()) {
      throw CommandError.of(
          "ERR "
              + other.address.endpoint()
              + " belongs to another cluster that serves the same slots; start a new shard with cluster-join");
    }
    requireUsersKept(other);
    return heartbeats
        .exchange(other.address)
        .thenRun(() -> LOG.info("Met {}", other.address.endpoint()));
  }

  /**
   * Refuses a CLUSTER MEET that would replace the cluster's ACL users with those of an empty shard.
   * That can happen if the shard once owned slot 0 in another cluster, because the owner of slot 0
   * defines the users.
   */
  private void requireUsersKept(Description other) {
    ConfigVersion ours = view.state().users.version();
    ConfigVersion theirs = other.group.usersVersion();
    boolean winsWithoutSlots =
        ours.isNewerThan(theirs) ? view.topology().assigned().isEmpty() : other.assigned.isEmpty();
    if (!ours.isProvisional()
        && !theirs.isProvisional()
        && !ours.origin().equals(theirs.origin())
        && winsWithoutSlots) {
      throw CommandError.of(
          "ERR The shard without slots has the users of another cluster. Start it with empty directories");
    }
  }

  private boolean isForgotten(String id) {
    return view.metadata().forgotten().contains(id);
  }

  private void requireMember() {
    String reason = exclusion.reason();
    if (reason != null) {
      throw CommandError.of("ERR " + reason);
    }
  }

  /**
   * Asks the target of CLUSTER MEET for its group, slots and settings. It retries briefly, because
   * the cluster bus fails fast for a while after a failed connection.
   */
  private CompletableFuture<WireReader> askToDescribe(NodeAddress address) {
    Supplier<CompletableFuture<WireReader>> request =
        () -> rpc.call(address, ClusterRpc.Request.DESCRIBE, out -> {});
    return Futures.recoverWith(
        () -> loop.retry(request, error -> true, loop.millis() + CONNECT_MILLIS),
        error -> CompletableFuture.failedFuture(unreachable(address, error)));
  }

  private CommandError unreachable(NodeAddress address, CommandError cause) {
    return CommandError.of(
        "ERR "
            + address.endpoint()
            + " does not answer on its cluster bus, port "
            + address.busPort()
            + " ("
            + cause.line().replace("ERR ", "").replace(address.endpoint() + ": ", "")
            + "). Start it first, with the cluster-secret and the TLS settings of the members"
            + (view.hasSlots() ? ". " + USE_CLUSTER_NODES : ""));
  }

  /** Returns the known group that a node belongs to or names in its settings, or null. */
  private @Nullable GroupInfo wantedGroup(Description other) {
    Topology topology = view.topology();
    if (other.group.members().contains(view.self())) {
      return topology.own();
    }
    return topology.groups().stream()
        .filter(group -> !Collections.disjoint(group.members(), other.group.members()))
        .findFirst()
        .orElse(null);
  }

  private CompletableFuture<Void> add(Description other, GroupInfo group, NodeAddress address) {
    if (address.host().equals(other.address.host())
        && address.port() != other.address.port()
        && group.members().contains(other.address)) {
      throw CommandError.of(
          "ERR "
              + address.endpoint()
              + " was not added, since that bus port belongs to the member "
              + other.address.endpoint());
    }
    if (group.members().contains(other.address)) {
      // The node is listed as a member, but only the leader knows whether it still is one.
      return changes.request(group, other.address, true);
    }
    GroupInfo owner = view.topology().groupOfNode(other.address.id());
    if (owner != null) {
      throw refusal(
          other,
          "a member has that address, with another bus port or in another shard. Remove it first"
              + " by CLUSTER FORGET");
    }
    String form = view.state().form.toString();
    if (!other.form.equals(form)) {
      throw refusal(
          other,
          "it has '" + other.form + "', but the members have '" + form + "'. Correct its settings");
    }
    if (!other.group.id().isEmpty() && !other.group.id().equals(group.id())) {
      throw refusal(other, "it has the data of another group. Start it with an empty directory");
    }
    return whenStarted(other, address, loop.millis() + ADMISSION_MILLIS)
        .thenAccept(ClusterMembership::requireFit)
        .thenCompose(fit -> changes.request(group, other.address, true));
  }

  /**
   * Polls a joining node until it reports that its Raft log has started, or the deadline has
   * passed.
   */
  private CompletableFuture<Description> whenStarted(
      Description last, NodeAddress address, long deadline) {
    if (last.obstacle.isEmpty() || loop.millis() - deadline > 0) {
      return CompletableFuture.completedFuture(last);
    }
    return loop.delay(RETRY_MILLIS)
        .thenCompose(later -> askToDescribe(address))
        .thenCompose(in -> whenStarted(Description.read(in), address, deadline));
  }

  private static void requireFit(Description other) {
    if (!other.obstacle.isEmpty()) {
      throw refusal(
          other,
          "it cannot join yet: "
              + other.obstacle
              + ". Check its cluster-nodes, and that it reaches the cluster bus of the members");
    }
    if (!other.alarm.isEmpty()) {
      throw refusal(other, "it has the alarm " + other.alarm);
    }
  }

  private static CommandError refusal(Description other, String reason) {
    return CommandError.of("ERR " + other.address.endpoint() + " was not added, since " + reason);
  }

  /**
   * Runs CLUSTER FORGET, which removes a member from its group. It removes a whole other shard if
   * the node is the leader of a shard without slots, or is any member of a shard that has failed.
   *
   * @param name the ID or the address of a node, or the ID of a shard
   */
  public CompletableFuture<Void> forget(String name) {
    return forget(name, /* isCurrent= */ false);
  }

  /**
   * Removes a node. One that seems to be removed already may have been added again, so unless
   * {@code isCurrent}, this first catches up with the leader and checks again.
   */
  private CompletableFuture<Void> forget(String name, boolean isCurrent) {
    String id = idOf(name);
    if (id.equals(view.self().id()) && isForgotten(id)) {
      GroupInfo former = exclusion.groupWithoutSelf();
      if (former != null) {
        return changes.request(former, view.self(), false);
      } else if (isForgotten(view.state().group.id())) {
        return Futures.done();
      }
    }
    requireMember(); // a removed node's view of the members may be stale
    Topology topology = view.topology();
    GroupInfo shard = view.hasSlots() ? topology.group(id) : null;
    if (shard != null) {
      return shards.forget(shard);
    }
    GroupInfo group = topology.groupOfNode(id);
    if (group == null) {
      if (isForgotten(id)) {
        return isCurrent
            ? Futures.done()
            : member
                .sync()
                .thenCompose(confirmed -> requireCurrent.get())
                .thenCompose(current -> forget(name, /* isCurrent= */ true));
      }
      throw CommandError.of(
          "ERR Unknown node "
              + name
              + (id.equals(name) && view.hasSlots()
                  ? ""
                  : ": give an addr or an id of CLUSTER MEMBERS"));
    }
    boolean leadsOtherGroup = group.leader().id().equals(id) && !group.equals(topology.own());
    if ((leadsOtherGroup && group.slots().isEmpty()) || shards.hasFailed(group)) {
      return shards.forget(group);
    } else if (group.members().size() > 1) {
      NodeAddress node =
          group.members().stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
      return changes.request(group, node, false);
    } else if (leadsOtherGroup) {
      throw CommandError.of(
          "ERR Can't forget a master with slots. Empty its shard with mini-redis drain, or if it is"
              + " lost for good, see CLUSTER ABANDON");
    } else {
      throw CommandError.of("ERR I tried hard but I can't forget myself...");
    }
  }

  private static String idOf(String name) {
    try {
      return NodeAddress.parse(name.contains("@") ? name : name + "@0").id();
    } catch (IllegalArgumentException noAddress) {
      return name;
    }
  }

  /**
   * Runs CLUSTER ABANDON: removes the failed shard of a node, and accepts the loss of its keys in
   * these slots.
   */
  public CompletableFuture<Void> abandon(String name, SlotSet slots) {
    requireMember();
    GroupInfo group = view.topology().groupOfNode(idOf(name));
    if (group == null) {
      throw CommandError.of(
          isForgotten(idOf(name))
              ? "ERR " + name + " is already removed"
              : "ERR Unknown node " + name);
    }
    return shards.abandon(group, slots);
  }

  /**
   * Fails unless this node has been removed. It asks the other nodes first, because they do not
   * contact a removed node.
   */
  public CompletableFuture<Void> requireRemoved() {
    CompletableFuture<?> asked =
        Futures.all(
            view.topology().nodes().stream()
                .filter(node -> !node.equals(view.self()))
                .map(node -> Futures.succeeds(() -> heartbeats.exchange(node), silent -> {}))
                .toList());
    return loop.when(asked::isDone, ADMISSION_MILLIS)
        .thenRun(() -> {
          exclusion.update();
          if (!member.alarms().isActive(Alarm.REMOVED)) {
            throw CommandError.of(
                "ERR CLUSTER RESET is only for a node that is already removed. Send CLUSTER FORGET to"
                    + " another node first");
          }
        });
  }
}
