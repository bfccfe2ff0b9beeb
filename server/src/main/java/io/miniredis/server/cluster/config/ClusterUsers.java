package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.CurrentStatus;
import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ConfigTable;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ACL users the same on all shards: it knows which shard serializes changes of users, and
 * fetches the result from there.
 *
 * <p>That shard is the owner of slot 0, called the <em>home</em>; a replication group is its own
 * home. Heartbeats carry the {@link ConfigVersion} of each shard's copy, never the users
 * themselves. A node that hears of a newer version fetches it from any member of that shard, and
 * its leader commits it. The home accepts a change only if it has the newest copy, so nothing is
 * lost when slot 0 moves.
 */
public final class ClusterUsers {
  static final int HOME_SLOT = 0;

  private static final Logger LOG = LoggerFactory.getLogger(ClusterUsers.class);
  private static final int MAX_WAIT_TICKS = 100;

  static final CommandError NO_HOME =
      CommandError.of(
          "CLUSTERDOWN Users cannot be changed while no shard has slot 0. Nothing has changed");

  private final ClusterView view;
  private final EnforcedConfig enforced;

  private final BusGuard busGuard;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final CurrentStatus status;
  private final Runnable onOverdue;
  private int waitedTicks;
  private ConfigVersion refused = ConfigVersion.NONE;

  /**
   * Registers the handler that sends this node's ACL users to other nodes.
   *
   * @param onOverdue runs when this shard has waited too long for the cluster's users, so that
   *     commands should stop waiting for them; it must not block
   */
  public ClusterUsers(
      ClusterView view,
      EnforcedConfig enforced,
      BusGuard busGuard,
      ClusterRpc rpc,
      ControlLoop loop,
      CurrentStatus status,
      Runnable onOverdue) {
    this.view = view;
    this.enforced = enforced;

    this.busGuard = busGuard;
    this.rpc = rpc;
    this.loop = loop;
    this.status = status;
    this.onOverdue = onOverdue;
    rpc.handle(
        ClusterRpc.Request.FETCH_USERS,
        (in, out) -> enforced.users().newer(view.committedState().users).write(out));
  }

  /**
   * Whether this node has the ACL users of its group or cluster, and may therefore serve clients.
   */
  public boolean areKnown() {
    return view.status().usersAreKnown();
  }

  public void tick() {
    enforced.updateLease(/* awaitsUsers= */ sourceOfUpdates() != null);
    boolean awaitsShard = !areKnown() && !enforced.users().version().equals(ConfigVersion.NONE);
    waitedTicks = awaitsShard ? Math.min(waitedTicks + 1, MAX_WAIT_TICKS) : 0;
    boolean isOverdue = waitedTicks == MAX_WAIT_TICKS;
    if (status.setOverdue(NodeStatus.Wait.USERS, isOverdue) && isOverdue) {
      LOG.warn(
          "This shard serves no clients until it has the users of its cluster. Start the other"
              + " shards, or correct cluster-nodes");
      onOverdue.run();
    }
  }

  /**
   * Returns the shard that serializes changes of users: the owner of slot 0, or this shard if it is
   * the only one.
   *
   * @throws CommandError if there is none
   */
  GroupInfo home() {
    Topology topology = view.topology();
    GroupInfo owner = topology.owner(HOME_SLOT);
    if (owner == null && (topology.groups().size() > 1 || !topology.knowsAllShards())) {
      throw NO_HOME;
    }
    return owner == null ? topology.own() : owner;
  }

  /**
   * Returns the nodes whose configuration files must agree: all nodes for users, and this group's
   * members for settings.
   */
  List<NodeAddress> nodes(boolean forUsers) {
    return forUsers && view.hasSlots() ? view.topology().nodes() : view.topology().own().members();
  }

  /**
   * Whether this leader may change the ACL users now. Its cluster shard must own slot 0 or be the
   * only one, and must have the newest version of the users. The caller must hold all keyspace
   * shard locks.
   */
  boolean mayOrder(GroupState state) {
    Topology topology = view.topology();
    boolean isHome =
        topology.own().slots().contains(HOME_SLOT)
            ? state.serves(HOME_SLOT)
            : topology.groups().size() == 1;
    return isHome
        && topology.withNewerUsers(state.users.version()) == null
        && (!state.users.version().isProvisional() || topology.knowsAllShards());
  }

  /**
   * Returns a shard that has a newer version of the ACL users than this node, or null. It is also
   * null until this member has applied any users from its own Raft log, which it waits for first.
   */
  private @Nullable GroupInfo sourceOfUpdates() {
    ConfigVersion version = enforced.users().version();
    return version.equals(ConfigVersion.NONE) ? null : view.topology().withNewerUsers(version);
  }

  /**
   * Fetches and applies the newest users that this node has heard of, if their shard is reachable.
   */
  public CompletableFuture<Void> catchUp() {
    return enforced
        .catchUp()
        .thenCompose(done -> {
          GroupInfo source = sourceOfUpdates();
          enforced.updateLease(/* awaitsUsers= */ source != null);
          if (source == null || source.usersVersion().equals(refused)) {
            return Futures.done();
          }
          Stream<NodeAddress> members =
              Stream.concat(Stream.of(source.leader()), source.replicas().stream());
          return fetchFromAny(
              members.filter(node -> !node.equals(view.self())).iterator(), source.usersVersion());
        });
  }

  /**
   * Fetches and applies the newest version of the ACL users that heartbeats have announced. Unlike
   * {@link #catchUp}, it fails if that version cannot be fetched.
   */
  CompletableFuture<Void> requireKnownCopy() {
    GroupInfo source = sourceOfUpdates();
    return catchUp()
        .thenRun(() -> {
          if (source != null && source.usersVersion().isNewerThan(enforced.users().version())) {
            throw CommandError.of("ERR No member has sent the newest users");
          }
        });
  }

  private CompletableFuture<Void> fetchFromAny(Iterator<NodeAddress> nodes, ConfigVersion wanted) {
    return nodes.hasNext()
        ? fetch(nodes.next(), wanted)
            .thenCompose(isFetched -> isFetched ? Futures.done() : fetchFromAny(nodes, wanted))
        : Futures.done();
  }

  /**
   * Before this shard takes over slot 0, fetches the final ACL users from the slot's current owner,
   * which orders all changes of users. Fails if that shard does not answer.
   */
  public CompletableFuture<Void> catchUpWithHome() {
    GroupInfo home = view.topology().owner(HOME_SLOT);
    if (home == null || home.usersVersion().isProvisional()) {
      return Futures.done();
    }
    return fetch(home.leader(), home.usersVersion())
        .thenAccept(isFetched -> {
          if (!isFetched) {
            throw CommandError.of("ERR the shard with slot 0 has not sent the users");
          }
        });
  }

  private CompletableFuture<Boolean> fetch(NodeAddress node, ConfigVersion wanted) {
    return Futures.recover(
        () ->
            rpc.call(node, ClusterRpc.Request.FETCH_USERS, out -> {})
                .thenCompose(in -> adopt(ConfigTable.read(in), node, wanted)),
        error -> {
          LOG.debug("{} has not sent its users", node, error);
          return false;
        });
  }

  private CompletableFuture<Boolean> adopt(
      ConfigTable table, NodeAddress node, ConfigVersion wanted) {
    // Ignore ACL users that are older than the wanted version, or whose history began in another
    // group. The node that sent them may belong to a group that was replaced by a restore from a
    // backup.
    if (!table.version().origin().equals(wanted.origin()) || wanted.isNewerThan(table.version())) {
      return CompletableFuture.completedFuture(false);
    }
    if (busGuard.isOpenDespite(table.lines().values())) {
      // Refuse these ACL users: this node's cluster bus requires no secret, so anybody may have
      // sent them.
      refused = wanted;
      LOG.warn(
          "Refused the users of {}, since the cluster bus is open. Set cluster-secret",
          node.endpoint());
      return CompletableFuture.completedFuture(true);
    }
    return loop.exclusively(() -> enforced.enforce(table, ConfigTable.NONE))
        .thenApply(done -> true);
  }
}
