package io.miniredis.server.cluster.state;

import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.FeatureSupport;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a deployment's {@link FeatureVersion}, the number that limits which log and message
 * formats its nodes may write, once all nodes support and allow a higher one.
 *
 * <p>The version is the first field of the {@link ClusterMetadata}, where the higher one wins. So
 * it is the same for all shards, as it must be because keys and users move between them. Any leader
 * may raise it after it has asked every node; a node that does not answer prevents that, because it
 * may return with an old release. Each leader then commits the new metadata, and uses the new
 * features from that entry on. A member that does not support them stops at that entry, before it
 * encounters one.
 */
public final class FeatureNegotiation {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureNegotiation.class);

  private final ClusterView view;
  private final Supplier<List<NodeAddress>> members;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final Config config;
  private final IntSupplier pendingLimit;
  private final List<NodeAddress> seeds;
  private int reported = FeatureVersion.NONE;

  /**
   * Registers the handler that tells other nodes which feature versions (levels of the log and
   * message formats) this node supports.
   *
   * @param members returns this group's members according to its log
   * @param pendingLimit returns the {@code cluster-max-feature-version} in this node's
   *     configuration files, which applies even before all nodes have it, because a raise cannot be
   *     undone
   */
  public FeatureNegotiation(
      ClusterView view,
      Supplier<List<NodeAddress>> members,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      Config config,
      IntSupplier pendingLimit,
      List<NodeAddress> seeds) {
    this.view = view;
    this.members = members;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.config = config;
    this.pendingLimit = pendingLimit;
    this.seeds = seeds;
    rpc.limitTo(() -> Math.max(own().active(), FeatureVersion.oldest()));
    rpc.handle(
        ClusterRpc.Request.FEATURE_VERSIONS,
        (in, out) -> {
          requireAllowed((int) in.number());
          own().write(out);
        });
  }

  private FeatureSupport own() {
    // Read the cluster-max-feature-version that is only in this node's files before the one in
    // effect. In the other order, it could take effect between the two reads and be missed by both.
    int pending = pendingLimit.getAsInt();
    return FeatureSupport.of(config, view.metadata()).limitedTo(pending);
  }

  /**
   * Refuses a {@code cluster-max-feature-version} below the feature version (the level of log and
   * message formats) that is already active, because that can never be lowered.
   */
  public static void checkLimit(String value, ClusterMetadata known) {
    int limit = Integer.parseInt(value);
    if (limit != 0 && limit < known.featureVersion()) {
      throw CommandError.of(
          "ERR CONFIG SET failed (possibly related to argument 'cluster-max-feature-version') -"
              + " feature version "
              + known.featureVersion()
              + " is active already, and cannot be lowered");
    }
  }

  /**
   * Tries to move the deployment to newer log and message formats (a higher feature version), if
   * the last heartbeats of all nodes say that they allow it.
   */
  public CompletableFuture<Void> raiseIfReported() {
    FeatureSupport own = own();
    // A shard without slots has not joined its cluster yet, and will take that cluster's version.
    boolean isDue =
        own.allowed() > own.active()
            && !view.topology().assigned().isEmpty()
            && lowestReported(nodes(), FeatureSupport::allowed) > own.active();
    return isDue
        ? Futures.withoutResult(
            Futures.succeeds(
                this::raise,
                e -> LOG.debug("The feature version stays, since a node does not answer", e)))
        : Futures.done();
  }

  /**
   * Asks every node which feature version (level of log and message formats) it allows, and raises
   * the deployment's to the highest that all allow. It fails if a node does not answer. Only for a
   * leader.
   */
  public CompletableFuture<Void> raise() {
    FeatureSupport own = own();
    if (own.allowed() <= own.active()) {
      return Futures.done();
    }
    Set<NodeAddress> nodes = nodes();
    // Ask every node directly which formats it supports, because it may have been downgraded since
    // its last heartbeat.
    List<CompletableFuture<FeatureSupport>> answers =
        nodes.stream().map(node -> ask(node, FeatureVersion.NONE)).toList();
    return Futures.all(answers).thenAccept(supports -> raise(nodes, supports));
  }

  private void raise(Set<NodeAddress> nodes, List<FeatureSupport> supports) {
    int next =
        supports.stream().mapToInt(FeatureSupport::allowed).reduce(own().allowed(), Math::min);
    int oldest =
        supports.stream().mapToInt(FeatureSupport::oldest).reduce(own().oldest(), Math::max);
    if (next >= oldest && nodes.equals(nodes())) {
      heartbeats.announce(ClusterMetadata.ofFeatureVersion(next));
    }
  }

  /**
   * Returns the nodes of all shards. Until all shards are known, it adds the nodes that {@code
   * cluster-nodes} lists.
   */
  private Set<NodeAddress> nodes() {
    Topology topology = view.topology();
    Set<NodeAddress> nodes = new LinkedHashSet<>(topology.nodes());
    nodes.addAll(members.get());
    if (!topology.hasAllSlots()) {
      nodes.addAll(seeds);
    }
    return nodes;
  }

  /**
   * Returns the lowest feature version (level of log and message formats) that these nodes gave in
   * their last heartbeats; {@code NONE} if a node has not answered.
   */
  private int lowestReported(Set<NodeAddress> nodes, ToIntFunction<FeatureSupport> version) {
    int lowest = Integer.MAX_VALUE;
    for (NodeAddress node : nodes) {
      MemberReport report = heartbeats.currentReport(node);
      if (report == null) {
        return FeatureVersion.NONE;
      }
      lowest = Math.min(lowest, version.applyAsInt(report.features()));
    }
    return lowest;
  }

  private CompletableFuture<FeatureSupport> ask(NodeAddress node, int version) {
    return rpc.call(node, ClusterRpc.Request.FEATURE_VERSIONS, out -> out.number(version))
        .thenApply(FeatureSupport::read);
  }

  /**
   * Checks, before CLUSTER MEET, that this cluster and the other node's can use the same log and
   * message formats. Both will get the higher of their feature versions, so the result fails if a
   * node of either side does not support or allow that one.
   */
  public CompletableFuture<Void> requireCompatible(NodeAddress other) {
    return ask(other, own().active()).thenAccept(support -> requireAllowed(support.active()));
  }

  /**
   * Throws a {@link CommandError} unless this deployment can be merged with one that uses this
   * feature version (level of log and message formats). If that is higher than ours, all our nodes
   * must support and allow it.
   */
  private void requireAllowed(int version) {
    FeatureSupport own = own();
    if (version == FeatureVersion.NONE || version == own.active()) {
      return;
    }
    requireSupported(view.self(), own, version);
    if (own.active() == FeatureVersion.NONE || version < own.active()) {
      return;
    }
    for (NodeAddress node : nodes()) {
      MemberReport report = heartbeats.currentReport(node);
      if (report == null) {
        throw refusal(node, "does not answer, so it may not support", version, "Start it first");
      }
      requireSupported(node, report.features(), version);
      if (report.features().allowed() < version) {
        throw refusal(
            node,
            "has a cluster-max-feature-version below",
            version,
            "Finalize its upgrade first, or start the new shard empty and with cluster-join");
      }
    }
  }

  private static void requireSupported(NodeAddress node, FeatureSupport support, int version) {
    if (!support.supports(version)) {
      throw refusal(
          node,
          version > support.newest() ? "runs a release too old for" : "runs a release too new for",
          version,
          "Run the same release on both sides");
    }
  }

  private static CommandError refusal(NodeAddress node, String fault, int version, String remedy) {
    return CommandError.of(
        "ERR "
            + node.endpoint()
            + " "
            + fault
            + " feature version "
            + version
            + ", which is active on the other side. "
            + remedy);
  }

  /**
   * Logs when the deployment has moved to newer log and message formats (a higher feature version),
   * which older releases cannot read.
   */
  public void tick() {
    int active = view.metadata().featureVersion();
    if (active == reported) {
      return;
    }
    if (reported != FeatureVersion.NONE) {
      LOG.info(
          "The feature version has risen from {} to {}. Releases that lack it can no longer join",
          reported,
          active);
    }
    reported = active;
    if (own().allowed() < active) {
      LOG.warn(
          "cluster-max-feature-version is {}, but feature version {} is active already, and cannot"
              + " be lowered",
          own().allowed(),
          active);
    }
  }

  /** Adds the {@code cluster_feature_version*} fields of CLUSTER INFO. */
  public void addStatistics(Map<String, Long> fields) {
    int active = view.featureVersion();
    int common = lowestReported(nodes(), FeatureSupport::newest);
    fields.put("cluster_feature_version", (long) active);
    fields.put("cluster_feature_version_available", (long) Math.max(active, common));
    fields.put("cluster_feature_version_min_supported", (long) FeatureVersion.oldest());
    fields.put("cluster_feature_version_max_supported", (long) FeatureVersion.newest());
  }
}
