package io.miniredis.server.cluster.bootstrap;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.GossipState;
import io.miniredis.server.cluster.gossip.GroupStateCopy;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.persistence.InitialData.DataFile;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.backup.PendingRestore;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes a new group with the data files in its members' directories, whichever member wins
 * the first election.
 *
 * <p>The leader of a group that is not bootstrapped serves no clients. It first asks every member
 * for its files. If they conflict, all members exit. If only other members have the data, it
 * transfers the leadership to one of them, which asks again. So no state has to be persisted, and
 * after a crash the procedure simply starts over.
 *
 * <p>The group records the fingerprints of its first members' files. A member that later starts
 * with other data files exits, because the group would ignore them.
 */
public final class GroupBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(GroupBootstrap.class);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RETRY_MILLIS = 200;
  private static final long MARK_MILLIS = 3000;
  private static final String REPLACED =
      "a restore from a backup has replaced the group of this member, so its data is out of date."
          + " To join the restored group, move the directory raft away, and start again";

  private final ClusterLayout layout;
  private final GroupMember member;
  private final GroupLog log;
  private final GroupStateCopy copy;
  private final GossipState gossip;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final ReplicatedKeyspace keyspace;
  private final Supplier<CompletableFuture<Void>> raiseFeatureVersion;

  private final BootstrapMember self;

  private volatile @Nullable BootstrapPlan plan;
  private volatile boolean otherShardsHaveFile;
  private long warnedNanos;
  private boolean isReplaced;

  /**
   * Creates the bootstrap logic and registers its request handlers.
   *
   * @param raiseFeatureVersion fails if a node does not answer
   * @param users the users from this node's configuration, before it has received the group's users
   * @param files the users and group-wide settings in this node's configuration files
   */
  public GroupBootstrap(
      ClusterLayout layout,
      GroupMember member,
      GroupLog log,
      GroupStateCopy copy,
      GossipState gossip,
      ClusterRpc rpc,
      ControlLoop loop,
      ReplicatedKeyspace keyspace,
      Supplier<CompletableFuture<Void>> raiseFeatureVersion,
      Users users,
      Map<String, String> files) {
    this.layout = layout;
    this.member = member;
    this.log = log;
    this.copy = copy;
    this.gossip = gossip;
    this.rpc = rpc;
    this.loop = loop;
    this.keyspace = keyspace;
    this.raiseFeatureVersion = raiseFeatureVersion;

    warnedNanos = loop.nanos() - WARNING_NANOS;
    self = describe(layout, users, files);
    gossip.admitOnly(this::admits);
    rpc.handle(ClusterRpc.Request.DESCRIBE_BOOTSTRAP, (in, out) -> self.write(out));
    rpc.handle(
        ClusterRpc.Request.REFUSE_BOOTSTRAP,
        (in, out) -> {
          if (!copy.get().isBootstrapped()) {
            member.failed(in.text());
          }
        });
  }

  private static BootstrapMember describe(
      ClusterLayout layout, Users users, Map<String, String> files) {
    InitialData data = layout.initialData();
    if (data == null) {
      return new BootstrapMember(layout.self(), "", "", List.of(), "", Map.of(), files);
    }
    DataFile source = data.source();
    return new BootstrapMember(
        layout.self(),
        source == null ? "" : source.path().toString(),
        source == null ? "" : source.fingerprint(),
        data.files().stream().map(DataFile::fingerprint).toList(),
        source != null && layout.slots().isEmpty() && data.restoredShard() == null
            ? withoutSlots(source)
            : data.problem(),
        users.all().stream()
            .filter(user -> !users.isUnconfigured(user))
            .collect(Collectors.toMap(User::name, User::toLine)),
        files);
  }

  /**
   * Returns the error message for a node that has a data file, but joins a cluster without slots.
   */
  public static String withoutSlots(DataFile file) {
    return file.path()
        + ": a shard that starts without slots cannot load this data. To bootstrap a cluster with it,"
        + " set cluster-nodes and no cluster-join. Otherwise move it away, and add its keys with"
        + " redis-cli --cluster import";
  }

  /** Describes this group for the manifest of a backup. All shards must be locked. */
  public Origin origin() {
    GroupState state = copy.get();
    return new Origin(
        state.metadata.lineage(state.group.id()),
        layout.hasSlots(),
        state.group.slots().toString(),
        state.group.epoch());
  }

  /**
   * Whether to accept cluster metadata from a peer. A group that is restored from a backup replaces
   * the original group, and the two must stay apart: Raft refuses the old members' entries anyway,
   * but their heartbeats would bring back their claims to slots. If the metadata shows that this
   * node's own group was replaced, the node exits.
   */
  private boolean admits(ClusterMetadata news) {
    ClusterMetadata known = gossip.metadata();
    String own = groupOfLog(known);
    if (!own.isEmpty() && known.merge(news).isReplaced(own)) {
      exitAsReplaced();
      return false;
    }
    return news.groups().keySet().stream().noneMatch(known::isReplaced);
  }

  /**
   * Makes this node exit because a group restored from a backup has replaced its own. It first
   * records that on disk, because the restored group may be unreachable at the next start.
   */
  private void exitAsReplaced() {
    if (!isReplaced) {
      isReplaced = true;
      CompletableFuture<Void> marked = loop.run(this::markReplaced);
      var unused = loop.when(marked::isDone, MARK_MILLIS).thenRun(() -> member.failed(REPLACED));
    }
  }

  private void markReplaced() {
    try {
      log.setMark(GroupLog.Mark.REPLACED, true);
    } catch (IOException e) {
      LOG.error(
          "Could not record on disk that a restore has replaced the group of this member. Do not"
              + " start it with its directory raft again: {}",
          FileErrors.describe(e));
    }
  }

  /**
   * Refuses to start a member that learned in an earlier run that a group restored from a backup
   * has replaced its own.
   *
   * @throws IOException with a one-line message for the operator
   */
  public void requireNotReplaced() throws IOException {
    if (log.hasMark(GroupLog.Mark.REPLACED)) {
      throw new IOException("Cannot use the Raft log: " + REPLACED);
    }
  }

  /** Returns the ID of the group to which this node's Raft log belongs; empty if it has none. */
  private String groupOfLog(ClusterMetadata known) {
    InitialData data = layout.initialData();
    if (copy.get().isBootstrapped() || data == null || !data.hasRaftLog()) {
      return copy.get().group.id();
    }
    // The log is not applied until there is a leader, so look this node up in the known metadata.
    return known.groups().values().stream()
        .filter(group -> group.members().contains(layout.self()))
        .map(GroupInfo::id)
        .max(Comparator.naturalOrder())
        .orElse("");
  }

  /**
   * Whether an elected leader may serve as far as the group's first start is concerned: the group
   * already has its initial data, or its members have agreed on it. All shards must be locked.
   */
  public boolean isReady() {
    boolean isAlone = member.members().size() == 1 && layout.otherShards().isEmpty();
    return copy.get().isBootstrapped()
        || layout.initialData() == null
        || plan != null
        || (isAlone && !self.hasData() && agreeAlone());
  }

  private boolean agreeAlone() {
    BootstrapPlan own = new BootstrapPlan(List.of(self));
    String conflict = own.conflict();
    if (conflict != null) {
      member.failed(conflict);
      return false;
    }
    return adopt(own, false);
  }

  /**
   * Whether this node has a data file (RDB or AOF) that a new group would load as its initial data.
   */
  public boolean hasData() {
    return self.hasData();
  }

  /**
   * Discards what the members have reported about their data files, because they may restart with
   * other files before this node leads again.
   */
  public void leadershipLost() {
    plan = null;
  }

  /**
   * As the leader of a new group, asks the other members which data files they have, and loads its
   * own file, if any. Completes with whether this node may serve now.
   */
  public CompletableFuture<Boolean> prepare() {
    InitialData data = layout.initialData();
    return agree()
        .thenCompose(isAgreed ->
            isAgreed && data != null && self.hasData()
                ? loop.compute(() -> prepareImport(data))
                : CompletableFuture.completedFuture(isAgreed));
  }

  private boolean prepareImport(InitialData data) {
    try {
      if (!copy.get().isBootstrapped()) {
        member.prepareImport(data, this::checkKeys);
      }
      return true;
    } catch (IOException | CommandError e) {
      member.failed(importFailure(e));
      return false;
    }
  }

  private String importFailure(Exception e) {
    return self.file() + " cannot be imported: " + e.getMessage();
  }

  private CompletableFuture<Boolean> agree() {
    if (copy.get().isBootstrapped() || plan != null) {
      return CompletableFuture.completedFuture(true);
    }
    return Futures.recoverWith(
        () ->
            Futures.all(member.members().stream().map(this::ask).toList())
                .thenCompose(members -> follow(new BootstrapPlan(members))),
        this::retryLater);
  }

  private CompletableFuture<Boolean> retryLater(CommandError cause) {
    if (loop.nanos() - warnedNanos >= WARNING_NANOS) {
      warnedNanos = loop.nanos();
      LOG.warn("The first start needs all nodes, to compare their data: {}", cause.getMessage());
    }
    return loop.delay(RETRY_MILLIS).thenApply(later -> false);
  }

  private CompletableFuture<BootstrapMember> ask(NodeAddress node) {
    return Futures.recover(
        () ->
            rpc.call(node, ClusterRpc.Request.DESCRIBE_BOOTSTRAP, out -> {})
                .thenApply(in -> BootstrapMember.read(node, in)),
        e -> {
          throw CommandError.of("no response from " + node.endpoint() + " (" + e.line() + ")");
        });
  }

  private CompletableFuture<Boolean> follow(BootstrapPlan next) {
    String conflict = next.conflict();
    if (conflict != null) {
      return refuse(conflict).thenApply(done -> false);
    }
    if (self.hasData()) {
      return chooseFeatureVersion()
          .thenCompose(raised ->
              Futures.all(
                  layout.otherShards().stream().map(shard -> hasFile(shard.iterator())).toList()))
          .thenApply(shards -> adopt(next, !shards.contains(false)));
    }
    if (next.holders().isEmpty()) {
      // Without data, it need not wait for the nodes of other shards.
      return Futures.succeeds(
              this::chooseFeatureVersion, e -> LOG.debug("The feature version rises later", e))
          .thenApply(raised -> adopt(next, false));
    }
    NodeAddress holder = next.holders().get(0);
    LOG.info("Passing the leadership to {}, which has the data to import", holder.endpoint());
    return member.passLeadership(holder).thenApply(done -> false);
  }

  /**
   * Lets the group start at the newest feature version that all nodes allow, which its data may
   * need. A shard without slots takes that of the cluster that it joins.
   */
  private CompletableFuture<Void> chooseFeatureVersion() {
    return layout.slots().isEmpty() ? Futures.done() : raiseFeatureVersion.get();
  }

  private boolean adopt(BootstrapPlan next, boolean allShardsHaveFile) {
    otherShardsHaveFile = allShardsHaveFile;
    plan = next;
    return true;
  }

  /**
   * Asks the members of another shard one by one whether they have the same data file as this node.
   */
  private CompletableFuture<Boolean> hasFile(Iterator<NodeAddress> shard) {
    if (!shard.hasNext()) {
      return CompletableFuture.completedFuture(false);
    }
    return ask(shard.next())
        .thenCompose(other ->
            other.fingerprint().equals(self.fingerprint())
                ? CompletableFuture.completedFuture(true)
                : hasFile(shard));
  }

  private CompletableFuture<Void> refuse(String reason) {
    return Futures.forEach(
            member.members().stream().filter(node -> !node.equals(self.address())).toList(),
            node ->
                Futures.succeeds(
                    () ->
                        rpc.call(
                            node, ClusterRpc.Request.REFUSE_BOOTSTRAP, out -> out.text(reason)),
                    e -> LOG.debug("{} has exited before its response", node, e)))
        .thenRun(() -> member.failed(reason));
  }

  /**
   * Imports this node's data file, if it has one, as the initial data of the new group. All shards
   * must be locked.
   *
   * @param group the ID of the new group
   * @return the initial data and users on which the members have agreed; an empty plan if they keep
   *     no files
   */
  public BootstrapPlan importData(String group) throws IOException {
    BootstrapPlan agreed = plan;
    InitialData data = layout.initialData();
    plan = null;
    if (agreed == null || data == null) {
      return new BootstrapPlan(List.of());
    }
    if (self.hasData()) {
      try {
        member.importData(data, this::checkKeys);
      } catch (IOException | CommandError e) {
        throw new IOException(importFailure(e), e);
      }
    }
    PendingRestore restore = restore();
    Origin origin = restore == null ? Origin.SINGLE_SERVER : restore.backup().manifest().origin();
    // Record the original group from whose backups this one descends (its lineage), so that the
    // restored group replaces it. Shards that divide the backup of one unsharded replication group
    // record none, or they would replace each other.
    if (!origin.lineage().isEmpty() && (origin.isShard() || !layout.hasSlots())) {
      gossip.learn(ClusterMetadata.ofLineage(group, origin.lineage()));
    }
    return agreed;
  }

  /** Returns the backup from which this member would bootstrap its group, or null. */
  public @Nullable PendingRestore restore() {
    InitialData data = layout.initialData();
    return data == null ? null : data.restore();
  }

  private void checkKeys() {
    keyspace.requireFeatureVersion(
        Math.max(FeatureVersion.oldest(), gossip.metadata().featureVersion()));
    if (!layout.hasSlots()) {
      return;
    }
    keyspace.requireLinksWithinSlots();
    InitialData data = layout.initialData();
    if (data != null && data.restoredShard() != null) {
      LOG.info("This shard takes the slots of its backup: {}", layout.slots());
    } else if (!otherShardsHaveFile) {
      keyspace.requireSlots(layout.slots()::contains);
    } else if (!layout.otherShards().isEmpty()) {
      LOG.info("Every shard has this file; this one keeps the slots {}", layout.slots());
    }
  }
}
