package io.miniredis.server.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.membership.MemberList;
import io.miniredis.server.cluster.rpc.ClusterRpc.Request;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConnectionUri;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.console.ConsoleNodes;
import io.miniredis.server.engine.clock.Timeouts;
import io.miniredis.server.net.ConsoleConnection;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.queue.QueueExtension;
import io.miniredis.server.value.bytes.HashSlot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The deployment of a server as its console sees it. Other nodes are reached on the cluster bus.
 *
 * @param takesClients opens when a member has the users and the checks of its group
 */
public record ConsoleDeployment(
    ServerParts server, NetworkServer network, CountDownLatch takesClients)
    implements ConsoleNodes {
  private static final long START_MILLIS = 10_000;
  private static final long SURVEY_MILLIS = 1000;

  /** Makes a node answer the consoles of the others. */
  public static void answerOthers(ClusterNode node, ServerParts server, NetworkServer network) {
    ConsoleTunnels.accept(node, network);
    node.longRequests()
        .handleBlocking(
            Request.CONSOLE_QUEUES,
            in -> {
              WireWriter out = new WireWriter();
              return out.list(ownQueues(server, (int) in.number()), out::text).toBytes();
            });
    node.rpc()
        .handleBlocking(
            Request.CONSOLE_PROBLEMS,
            (in, out) ->
                out.list(
                    ConsoleDiagnosis.of(server, node.self().endpoint()),
                    problem ->
                        out.text(problem.node())
                            .text(problem.kind())
                            .flag(problem.isCritical())
                            .text(problem.title())
                            .text(problem.advice())));
  }

  private static List<NodeProblem> readProblems(WireReader in) {
    return in.list(() -> new NodeProblem(in.text(), in.text(), in.flag(), in.text(), in.text()));
  }

  @Override
  public String self() {
    ClusterNode node = MemberMode.node(server);
    if (node != null) {
      return node.self().endpoint();
    }
    Config config = server.engine().config();
    int port = config.integer(Settings.PORT);
    return ConnectionUri.authority(
        ConnectionUri.host(config), port == 0 ? config.integer(Settings.TLS_PORT) : port);
  }

  @Override
  public List<ShardRoute> shards() {
    ClusterNode node = MemberMode.node(server);
    if (node == null) {
      return List.of(new ShardRoute("", slot -> true, self(), true));
    }
    Topology topology = node.topology();
    List<ShardRoute> shards = new ArrayList<>();
    for (GroupInfo group : topology.groups()) {
      boolean isOwn = group.equals(topology.own());
      NodeAddress other = topology.hasFailed(group.leader()) ? null : group.leader();
      NodeAddress leader = isOwn ? node.electedLeader() : other;
      if (isOwn || !group.slots().isEmpty()) {
        shards.add(
            new ShardRoute(
                slots(node, group),
                group.slots()::contains,
                leader == null ? null : leader.endpoint(),
                isOwn));
      }
    }
    return shards;
  }

  private static String slots(ClusterNode node, @Nullable GroupInfo group) {
    return node.hasSlots() && group != null ? group.slots().toString() : "";
  }

  @Override
  public int slotOf(List<String> command) {
    String key =
        server.cluster().get().hasSlots()
            ? ConsoleUser.firstKey(server.engine().commands(), command)
            : null;
    return key == null ? HashSlot.NONE : HashSlot.of(key.getBytes(ISO_8859_1), 0, key.length());
  }

  @Override
  public @Nullable String nodeAt(String endpoint) {
    ClusterNode node = MemberMode.node(server);
    return node == null
        ? null
        : node.topology().nodes().stream()
            .filter(each ->
                each.endpoint().equals(endpoint)
                    || node.endpoints().endpoint(each).equals(endpoint))
            .map(NodeAddress::endpoint)
            .findFirst()
            .orElse(null);
  }

  @Override
  public ConsoleConnection connect(String name, InetSocketAddress browser) throws IOException {
    boolean isLocal = MemberMode.node(server) == null || name.equals(self()); // joining renames it
    try {
      if (!takesClients.await(START_MILLIS, MILLISECONDS)) {
        throw new IOException("the node is starting");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node is shutting down", e);
    }
    ClusterNode node = MemberMode.node(server);
    return node == null || isLocal
        ? network.connect(browser)
        : new ConsoleTunnel(node.rpc(), address(node, name), browser);
  }

  /** The console filters keys by the users of this node, so they must be those of the group. */
  private static void requireUsers(@Nullable ClusterNode node) throws IOException {
    if (node != null && !node.hasUsers()) {
      throw new IOException("this node does not have the users of its group yet");
    }
  }

  private static NodeAddress address(ClusterNode node, String name) throws IOException {
    requireUsers(node);
    return node.topology().nodes().stream()
        .filter(each -> each.endpoint().equals(name))
        .findFirst()
        .orElseThrow(() -> new IOException("the node is no member"));
  }

  @Override
  public List<String> queues(String name, int database) throws IOException {
    ClusterNode node = MemberMode.node(server);
    requireUsers(node);
    if (node == null || name.equals(self())) {
      return ownQueues(server, database);
    }
    WireReader in =
        new WireReader(
            ConsoleTunnel.await(
                node.longRequests()
                    .send(
                        address(node, name), Request.CONSOLE_QUEUES, out -> out.number(database))));
    return in.list(in::text);
  }

  private static List<String> ownQueues(ServerParts server, int database) {
    return QueueExtension.metrics(server.engine()).stream()
        .filter(queue -> queue.database() == database)
        .map(queue -> new String(queue.key(), ISO_8859_1))
        .toList();
  }

  @Override
  public Survey survey() {
    List<NodeProblem> problems = new ArrayList<>(ConsoleDiagnosis.of(server, self()));
    ClusterNode node = MemberMode.node(server);
    if (node == null) {
      return new Survey(List.of(), problems);
    }
    Topology topology = node.topology();
    List<CompletableFuture<List<NodeProblem>>> answers =
        topology.nodes().stream()
            .filter(other -> !other.equals(node.self()))
            .map(other -> askForProblems(node, other))
            .toList();
    List<MemberState> members =
        node.loop().await(node.memberList()::all).stream()
            .map(row -> member(node, topology, row))
            .toList();
    answers.forEach(answer -> problems.addAll(answer.join()));
    return new Survey(members, problems);
  }

  /** The list of members shows a node that does not answer. */
  private static CompletableFuture<List<NodeProblem>> askForProblems(
      ClusterNode node, NodeAddress other) {
    return Timeouts.completeOnTimeout(
        node.rpc()
            .send(other, Request.CONSOLE_PROBLEMS, out -> {})
            .thenApply(ConsoleDeployment::readProblems)
            .exceptionally(failure -> List.of()),
        List.of(),
        SURVEY_MILLIS,
        MILLISECONDS);
  }

  private static MemberState member(ClusterNode node, Topology topology, MemberList.Row row) {
    MemberList.Role role = row.role();
    return new MemberState(
        row.address().endpoint(),
        row.groupId(),
        slots(node, topology.group(row.groupId())),
        role == null ? "" : role.name().toLowerCase(Locale.ROOT),
        row.state(),
        row.lag(),
        row.release(),
        row.silentMillis());
  }
}
