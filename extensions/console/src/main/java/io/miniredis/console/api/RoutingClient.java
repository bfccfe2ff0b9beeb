package io.miniredis.console.api;

import io.miniredis.console.api.UserClient.Credentials;
import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.Refusal;
import io.miniredis.server.console.ConsoleNodes;
import io.miniredis.server.console.ConsoleNodes.ShardRoute;
import io.miniredis.server.console.ConsoleServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one request on the right nodes, as the user who has signed in.
 *
 * <p>The <em>home</em> node is the leader of this node's group, or this node if no leader answers.
 * It gets the commands without keys, and all commands unless there are several shards. Then a
 * command with a key goes to the leader of the key's shard, and SCAN walks all shards.
 *
 * <p>One of several shards that fails does not fail the request. SCAN skips it, its commands get an
 * error, and {@link #missingShards} names it. A handler must pass that list on. No command is
 * repeated, except after a redirection.
 */
final class RoutingClient implements AutoCloseable {
  private static final String NO_ANSWER = "its leader does not answer";
  private static final List<String> NO_TOUCH = List.of("CLIENT", "NO-TOUCH", "ON");
  private static final Set<String> ENDS_OF_TRANSACTIONS = Set.of("EXEC", "DISCARD", "UNWATCH");

  private final ConsoleServer server;
  private final ConsoleNodes nodes;
  private final Exchange exchange;
  private final Credentials credentials;
  private final int database;
  private final List<ShardRoute> shards;
  private final Map<String, UserClient> clients = new HashMap<>();
  private final Map<String, String> failures = new HashMap<>(); // by node
  private final Map<String, String> missing = new LinkedHashMap<>(); // by slots
  private String home;
  private @Nullable ShardRoute transaction;

  private RoutingClient(
      ConsoleServer server, Exchange exchange, Credentials credentials, int database) {
    this.server = server;
    this.nodes = server.nodes();
    this.exchange = exchange;
    this.credentials = credentials;
    this.database = database;
    this.shards = nodes.shards();
    this.home = nodes.self();
  }

  /**
   * Connects to the home node.
   *
   * @throws Refusal if it refuses the user, or the database
   */
  static RoutingClient open(
      ConsoleServer server, Exchange exchange, Credentials credentials, int database)
      throws IOException {
    RoutingClient client = new RoutingClient(server, exchange, credentials, database);
    try {
      client.connectHome();
      return client;
    } catch (IOException | RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private void connectHome() throws IOException {
    for (ShardRoute shard : shards) {
      String leader = shard.leader();
      if (shard.isOwn() && leader != null && !leader.equals(home)) {
        try {
          clientOf(leader);
          home = leader;
        } catch (Refusal refusal) {
          if (refusal.status() < 503) {
            throw refusal;
          }
          failures.put(leader, NO_ANSWER);
        }
      }
    }
    clientOf(home);
  }

  /** The connection to a node of the deployment. */
  UserClient clientOf(String node) throws IOException {
    UserClient client = clients.get(node);
    if (client == null) {
      client = UserClient.ofView(server, node, exchange, credentials);
      clients.put(node, client);
      if (server.permissions(credentials.user()).mayRun(NO_TOUCH)) {
        client.call(NO_TOUCH); // a look at a key must not delay its eviction
      }
      if (database != 0) {
        client.require("SELECT", Integer.toString(database));
      }
    }
    return client;
  }

  /** The connection that would get a command, for a caller that reads the reply by itself. */
  UserClient clientFor(List<String> command) throws IOException {
    ShardRoute shard = shardOf(command);
    UserClient client = shard == null ? clientOf(home) : leaderOf(shard);
    if (client == null) {
      throw new Refusal(503, String.join(" ", missingShards()));
    }
    return client;
  }

  /** Makes any member of the deployment the home node. */
  void moveHome(String node) throws IOException {
    clientOf(node);
    home = node;
  }

  String homeNode() {
    return home;
  }

  /** A sentence for each shard whose part of the results is missing. */
  List<String> missingShards() {
    return List.copyOf(missing.values());
  }

  RespValue call(List<String> command) throws IOException {
    return shards.size() > 1 && command.get(0).equals("SCAN")
        ? scan(command)
        : pipeline(List.of(command)).get(0);
  }

  /** Runs a command, and refuses the request if it fails. */
  RespValue require(String... command) throws IOException {
    return call(List.of(command)).orRefuse();
  }

  /** Runs commands, which keep their order within each shard. */
  List<RespValue> pipeline(List<List<String>> commands) throws IOException {
    if (shards.size() == 1) {
      return clientOf(home).pipeline(commands);
    }
    boolean isTransaction = transaction != null || commands.stream().anyMatch(this::isOpening);
    Map<@Nullable ShardRoute, List<Integer>> parts = new LinkedHashMap<>();
    for (int i = 0; isTransaction && transaction == null && i < commands.size(); i++) {
      transaction = shardOf(commands.get(i));
    }
    for (int i = 0; i < commands.size(); i++) {
      ShardRoute shard = isTransaction ? transaction : shardOf(commands.get(i));
      parts.computeIfAbsent(shard, each -> new ArrayList<>()).add(i);
    }
    RespValue[] replies = new RespValue[commands.size()];
    for (Map.Entry<@Nullable ShardRoute, List<Integer>> part : parts.entrySet()) {
      ShardRoute shard = part.getKey();
      List<List<String>> own = part.getValue().stream().map(commands::get).toList();
      List<RespValue> results = shard == null ? clientOf(home).pipeline(own) : runOn(shard, own);
      for (int i = 0; i < own.size(); i++) {
        replies[part.getValue().get(i)] =
            isTransaction ? results.get(i) : redirected(own.get(i), results.get(i));
      }
    }
    if (commands.stream().anyMatch(command -> ENDS_OF_TRANSACTIONS.contains(command.get(0)))) {
      transaction = null;
    }
    return List.of(replies);
  }

  private boolean isOpening(List<String> command) {
    return command.get(0).equals("WATCH") || command.get(0).equals("MULTI");
  }

  /** Runs a command on the leader of each shard. One that is missing gives no reply. */
  List<RespValue> callOnEachShard(List<String> command) throws IOException {
    if (shards.size() == 1) {
      return List.of(call(command));
    }
    List<RespValue> replies = new ArrayList<>();
    for (ShardRoute shard : shards) {
      replies.addAll(runOn(shard, List.of(command)));
    }
    replies.removeIf(RespValue::isUnavailable);
    return replies;
  }

  /**
   * The keys of all queues, whatever the user's permissions are.
   *
   * @param read a command that fails on a node that may not serve reads
   */
  Set<String> queueNames(List<String> read) throws IOException {
    Set<String> names = new LinkedHashSet<>();
    for (ShardRoute shard : shards) {
      boolean isWhole = shards.size() == 1;
      String node = isWhole ? home : shard.leader();
      RespValue reply = isWhole ? call(read) : runOn(shard, List.of(read)).get(0);
      if (node != null && (isWhole || !reply.isUnavailable())) {
        reply.orRefuse();
        try {
          names.addAll(nodes.queues(node, database));
        } catch (IOException e) {
          if (isWhole) {
            throw new Refusal(503, "The leader " + node + " does not answer.");
          }
          miss(shard, NO_ANSWER);
        }
      }
    }
    return names;
  }

  /** The next message of the home node; null if none begins in time. */
  @Nullable RespValue poll(long millis) throws IOException {
    return clientOf(home).poll(millis);
  }

  /** The cursor is {@code 0}, or the index of a shard and that shard's cursor. */
  private RespValue scan(List<String> command) throws IOException {
    String[] cursor = (command.get(1).equals("0") ? "0-0" : command.get(1)).split("-");
    int index = Integer.parseInt(cursor[0]);
    List<String> step = new ArrayList<>(command);
    step.set(1, cursor[1]);
    RespValue page = runOn(shards.get(index), List.of(step)).get(0);
    if (page.isError() && !page.isUnavailable()) {
      return page;
    }
    String next = page.isError() ? "0" : page.get(0).text();
    if (!next.equals("0")) {
      next = index + "-" + next;
    } else if (index + 1 < shards.size()) {
      next = (index + 1) + "-0";
    } else if (!slots(nodes.shards()).equals(slots(shards))) {
      missing.put("moved", "Slots have moved between shards meanwhile.");
    }
    RespValue keys = page.isError() ? new RespValue('*', "", List.of(), 0) : page.get(1);
    return new RespValue(
        '*', "", List.of(new RespValue('$', next, List.of(), 0), keys), page.omitted());
  }

  private static List<String> slots(List<ShardRoute> shards) {
    return shards.stream().map(ShardRoute::slots).toList();
  }

  /** Null stands for the home node. */
  private @Nullable ShardRoute shardOf(List<String> command) {
    int slot = shards.size() == 1 ? -1 : nodes.slotOf(command);
    for (ShardRoute shard : shards) {
      if (slot >= 0 && shard.hasSlot().test(slot)) {
        return shard;
      }
    }
    return null;
  }

  private List<RespValue> runOn(ShardRoute shard, List<List<String>> commands) throws IOException {
    UserClient client = leaderOf(shard);
    String outcome = "";
    if (client != null) {
      try {
        List<RespValue> replies = client.pipeline(commands);
        replies.stream()
            .filter(RespValue::isUnavailable)
            .findFirst()
            .ifPresent(error -> miss(shard, error.text()));
        return replies;
      } catch (Refusal refusal) {
        if (!client.isLost()) {
          throw refusal;
        }
        failures.put(String.valueOf(shard.leader()), NO_ANSWER);
        miss(shard, NO_ANSWER);
        outcome = " The command may have run.";
      }
    }
    String error = "CLUSTERDOWN " + missing.get(shard.slots()) + outcome;
    return Collections.nCopies(commands.size(), new RespValue('-', error, List.of(), 0));
  }

  /** Null if the shard is missing. */
  private @Nullable UserClient leaderOf(ShardRoute shard) throws IOException {
    String leader = shard.leader();
    if (leader != null && !failures.containsKey(leader)) {
      try {
        return clientOf(leader);
      } catch (Refusal refusal) {
        failures.put(leader, String.valueOf(refusal.getMessage()));
      }
    }
    miss(shard, leader == null ? "it has no leader" : String.valueOf(failures.get(leader)));
    return null;
  }

  private void miss(ShardRoute shard, String reason) {
    String name = shard.slots().isEmpty() ? "without slots" : "with slots " + shard.slots();
    String leader = shard.leader() == null ? "" : " (" + shard.leader() + ")";
    missing.putIfAbsent(
        shard.slots(),
        "Shard " + name + leader + ": " + reason + (reason.endsWith(".") ? "" : "."));
  }

  /** Follows MOVED or ASK once: a slot or a leadership has moved since the request began. */
  private RespValue redirected(List<String> command, RespValue reply) throws IOException {
    String[] words = reply.isError() ? reply.text().split(" ") : new String[0];
    String node =
        words.length == 3 && words[0].matches("MOVED|ASK") ? nodes.nodeAt(words[2]) : null;
    if (node == null) {
      return reply;
    }
    return words[0].equals("ASK")
        ? clientOf(node).pipeline(List.of(List.of("ASKING"), command)).get(1)
        : clientOf(node).call(command);
  }

  @Override
  public void close() {
    clients.values().forEach(UserClient::close);
  }
}
