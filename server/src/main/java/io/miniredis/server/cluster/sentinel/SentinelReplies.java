package io.miniredis.server.cluster.sentinel;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.gossip.Announcement;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.sentinel.Sentinel.Node;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.stats.RedisVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes the group in the formats of <a
 * href="https://redis.io/docs/latest/develop/reference/sentinel-clients/">Sentinel</a>.
 */
final class SentinelReplies {
  private final Sentinel sentinel;
  private final ReplyWriter out;

  SentinelReplies(Sentinel sentinel, ReplyWriter out) {
    this.sentinel = sentinel;
    this.out = out;
  }

  void address(Node master) {
    out.array(2);
    out.bulk(master.announced().host());
    out.bulkLong(master.announced().port());
  }

  void master(Node master) {
    int replicas = sentinel.replicasOf(master).size();
    Map<String, Object> fields =
        instance(sentinel.masterName(), master, master.announced().port(), "master", null);
    addRole(fields, master, "master");
    fields.put("config-epoch", sentinel.term());
    fields.put("num-slaves", replicas);
    fields.put("num-other-sentinels", sentinel.otherSentinels().size());
    fields.put("quorum", sentinel.quorum());
    fields.put("failover-timeout", Failover.TIMEOUT_MILLIS);
    fields.put("parallel-syncs", replicas); // all of them follow a new leader at once
    write(fields);
  }

  void masters(Node master) {
    out.array(1);
    master(master);
  }

  void replicas(Node master) {
    writeAll(sentinel.replicasOf(master), replica -> replica(replica, master));
  }

  /**
   * A replica that serves no reads is {@code s_down}, even if it answers heartbeats. Not all
   * clients look at {@code master-link-status}, but all avoid a replica with that flag.
   */
  private Map<String, Object> replica(Node replica, Node master) {
    Announcement announced = replica.announced();
    long downMillis = sentinel.ages(replica).withoutReads();
    Map<String, Object> fields =
        instance(
            announced.endpoint(),
            replica,
            announced.port(),
            "slave",
            replica.servesReads() ? null : Long.valueOf(downMillis));
    addRole(fields, replica, "slave");
    fields.put("master-link-down-time", downMillis);
    fields.put("master-link-status", replica.servesReads() ? "ok" : "err");
    fields.put("master-host", master.announced().host());
    fields.put("master-port", master.announced().port());
    fields.put("slave-priority", announced.priority());
    fields.put("slave-repl-offset", replica.offset());
    fields.put("replica-announced", 1);
    return fields;
  }

  void sentinels() {
    writeAll(sentinel.otherSentinels(), this::otherSentinel);
  }

  private Map<String, Object> otherSentinel(Node other) {
    Map<String, Object> fields =
        instance(
            other.address().id(),
            other,
            other.announced().sentinelPort(),
            "sentinel",
            other.connected() ? null : Long.valueOf(sentinel.ages(other).disconnected()));
    fields.put("last-hello-message", sentinel.timing(other).silentMillis());
    fields.put("voted-leader", "?"); // Sentinels never vote
    fields.put("voted-leader-epoch", 0);
    return fields;
  }

  /**
   * Replies to SENTINEL CKQUORUM: whether a failover would be possible. The master's own Sentinel
   * does not count, because it would fail together with the master.
   */
  void quorum() {
    List<Node> nodes = sentinel.nodes();
    long usable = nodes.stream().filter(Node::connected).count();
    List<String> down =
        nodes.stream()
            .filter(node -> !node.connected())
            .map(node -> node.address().endpoint())
            .toList();
    String silent = down.isEmpty() ? "" : ". Down: " + String.join(", ", down);
    if (usable - 1 < sentinel.quorum()) {
      throw CommandError.of(
          "NOQUORUM "
              + usable
              + " usable Sentinels. If the master fails, fewer than the "
              + sentinel.quorum()
              + " members remain that a failover needs"
              + silent);
    }
    out.simple("OK " + usable + " usable Sentinels, a majority also without the master" + silent);
  }

  void role() {
    out.array(2);
    out.bulk("sentinel");
    out.array(1);
    out.bulk(sentinel.masterName());
  }

  void hello(long clientId) {
    out.map(6);
    List.of("server", "redis", "version", RedisVersion.TEXT, "proto").forEach(out::bulk);
    out.integer(out.protocol());
    out.bulk("id");
    out.integer(clientId);
    List.of("mode", "sentinel", "modules").forEach(out::bulk);
    out.array(0);
  }

  void info(List<String> sections) {
    out.bulk(sentinel.info().text(sentinel, sections)); // not verbatim, unlike on the data port
  }

  /**
   * Returns the fields that masters, replicas and Sentinels have in common. A heartbeat between the
   * members takes the place of Redis Sentinel's PING and INFO.
   *
   * @param downMillis for how long the node has been down in this role; null if it is up
   */
  private Map<String, Object> instance(
      String name, Node node, int port, String role, @Nullable Long downMillis) {
    Heartbeats.Timing timing = sentinel.timing(node);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("ip", node.announced().host());
    fields.put("port", port);
    fields.put("runid", node.address().id());
    fields.put(
        "flags",
        downMillis == null ? role : "s_down," + role + (node.connected() ? "" : ",disconnected"));
    fields.put("link-pending-commands", timing.pending());
    fields.put("link-refcount", 1);
    fields.put("last-ping-sent", timing.pendingMillis());
    fields.put("last-ok-ping-reply", timing.silentMillis());
    fields.put("last-ping-reply", timing.silentMillis());
    if (downMillis != null) {
      fields.put("s-down-time", downMillis);
    }
    fields.put(
        "down-after-milliseconds", sentinel.config().integer(Settings.CLUSTER_ELECTION_TIMEOUT));
    return fields;
  }

  private void addRole(Map<String, Object> fields, Node node, String role) {
    fields.put("info-refresh", sentinel.timing(node).silentMillis());
    fields.put("role-reported", role);
    fields.put("role-reported-time", sentinel.ages(node).role());
  }

  private void writeAll(List<Node> nodes, Function<Node, Map<String, Object>> fields) {
    out.array(nodes.size());
    nodes.forEach(node -> write(fields.apply(node)));
  }

  private void write(Map<String, Object> fields) {
    out.map(fields.size());
    fields.forEach((name, value) -> {
      out.bulk(name);
      out.bulk(value.toString());
    });
  }
}
