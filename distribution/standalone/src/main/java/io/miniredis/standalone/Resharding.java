package io.miniredis.standalone;

import static io.miniredis.standalone.AdminClient.field;
import static io.miniredis.standalone.AdminClient.number;

import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The programs {@code rebalance} and {@code drain}, which move slots by CLUSTER MIGRATION IMPORT.
 *
 * <p>They keep no state. Each round reads the cluster, plans and moves, until a plan is empty. So a
 * retry after a failover is the same as a new run after an interruption.
 */
final class Resharding {
  /** A failure repeats at most this many slots. Each step scans the keys of both shards. */
  private static final int SLOTS_PER_STEP = 1024;

  private static final int POLL_MILLIS = 50;
  private static final int RETRY_MILLIS = 500;
  private static final int REPORT_MILLIS = 2000;
  private static final String HOW_TO_CONTINUE =
      ". Fix the cause, and run the command again to continue";

  private final ReshardingOptions options;
  private final AdminClient client;
  private final Consumer<String> out;
  private final Ticker ticker = Scheduler.system().ticker();
  private final Set<String> seeds = new LinkedHashSet<>();
  private final String namedId;
  private long progressMillis = ticker.millis();
  private long
      mostTransfers; // of any attempt since a slot last moved; repeating them is no progress
  private int tasks; // since a slot last moved
  private String lastNotice = "";

  private Resharding(ReshardingOptions options, AdminClient client, Consumer<String> out)
      throws IOException {
    this.options = options;
    this.client = client;
    this.out = out;
    namedId = self(list(options.node())).id();
  }

  /**
   * Runs a program to its end.
   *
   * @param words its name and its arguments
   * @throws IOException if the named node does not answer, the keys do not fit, an import is
   *     canceled, or failures outlast the timeout
   * @throws IllegalArgumentException if the arguments or the credentials are wrong
   */
  static void run(List<String> words, Map<String, String> environment, Consumer<String> out)
      throws IOException {
    ReshardingOptions options = ReshardingOptions.parse(words, environment);
    try (AdminClient client =
        new AdminClient(options.login(), options.tls(), options.stallMillis())) {
      new Resharding(options, client, out).repeatRounds();
    }
  }

  private void repeatRounds() throws IOException {
    for (boolean isDone = false; !isDone; ) {
      try {
        isDone = round();
      } catch (PermanentFailure | InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        if (ticker.millis() - progressMillis >= options.timeout().toMillis()) {
          throw new IOException(e.getMessage() + HOW_TO_CONTINUE, e);
        }
        notice("Retrying: " + e.getMessage());
        pause(RETRY_MILLIS);
      }
    }
  }

  /** Returns whether nothing is left to do. */
  private boolean round() throws IOException {
    List<ListedNode> nodes = listByAnyNode();
    List<ListedNode> leaders = new ArrayList<>();
    Map<String, SlotSet> shards = slotsByLeader(nodes);
    for (String leader : shards.keySet()) {
      if (!options.isDryRun() && awaitEarlierMove(leader)) {
        return false;
      }
      List<ListedNode> itsView = list(leader);
      if (!slotsByLeader(itsView).equals(shards)) {
        throw new IOException("the nodes do not agree on the leaders and their slots yet");
      }
      leaders.add(self(itsView));
    }
    SlotSet unassigned = shards.values().stream().reduce(SlotSet.ALL, SlotSet::minus);
    if (!unassigned.isEmpty()) {
      throw new IOException(
          "the slots " + unassigned + " have no owner: use CLUSTER ADDSLOTSRANGE");
    }
    List<SlotPlan.Move> plan =
        options.drains()
            ? SlotPlan.drain(shards, leaderOfNamed(nodes))
            : SlotPlan.rebalance(shards);
    SlotSet open =
        leaders.stream()
            .map(it -> it.importing().plus(it.migrating()))
            .reduce(SlotSet.EMPTY, SlotSet::plus);
    if (plan.isEmpty() && open.isEmpty()) {
      shards.forEach((leader, slots) -> out.accept(leader + " has " + slots.size() + " slots"));
      out.accept(
          options.drains()
              ? "The shard is drained. To remove it, send a node of another shard: CLUSTER FORGET "
                  + client.call(leaderOfNamed(nodes), "CLUSTER MYSHARDID").get(0)
              : "The slots are balanced.");
      return true;
    }
    out.accept("Plan:");
    if (!open.isEmpty()) {
      out.accept("  close the open slots " + open);
    }
    plan.forEach(move -> out.accept("  move " + move));
    requireRoom(plan);
    if (options.isDryRun()) {
      return true;
    }
    if (open.isEmpty()) {
      follow(plan);
    } else {
      close(leaders);
    }
    return false;
  }

  private void requireRoom(List<SlotPlan.Move> plan) throws IOException {
    long begin = ticker.millis();
    for (String target : plan.stream().map(SlotPlan.Move::target).distinct().toList()) {
      boolean isTrimming = client.call(target, "CLUSTER INFO").get(0).contains("trim_running:1");
      String obstacle =
          RoomCheck.obstacle(
              client, target, plan.stream().filter(move -> move.target().equals(target)).toList());
      if (obstacle != null) {
        throw isTrimming
            ? new IOException(target + " is still deleting the keys of an earlier move")
            : new PermanentFailure(obstacle);
      }
    }
    progressMillis += ticker.millis() - begin; // measuring is no wait
  }

  private List<ListedNode> list(String node) throws IOException {
    List<ListedNode> nodes =
        client.call(node, "CLUSTER NODES").get(0).lines().map(ListedNode::parse).toList();
    nodes.forEach(each -> seeds.add(each.address()));
    return nodes;
  }

  /** The nodes take turns, since one may be down, or cut off with an old view. */
  private List<ListedNode> listByAnyNode() throws IOException {
    for (int left = seeds.size(); ; left--) {
      String seed = seeds.iterator().next();
      seeds.remove(seed);
      seeds.add(seed);
      try {
        return list(seed);
      } catch (IOException e) {
        if (left == 1) {
          throw e;
        }
      }
    }
  }

  private static ListedNode self(List<ListedNode> nodes) {
    return nodes.stream().filter(ListedNode::isSelf).findFirst().orElseThrow();
  }

  private static Map<String, SlotSet> slotsByLeader(List<ListedNode> nodes) {
    Map<String, SlotSet> shards = new TreeMap<>();
    nodes.stream().filter(ListedNode::isLeader).forEach(it -> shards.put(it.address(), it.slots()));
    return shards;
  }

  private String leaderOfNamed(List<ListedNode> nodes) throws IOException {
    return find(nodes, find(nodes, namedId).master()).address();
  }

  private ListedNode find(List<ListedNode> nodes, String id) throws IOException {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IOException(options.node() + " is not a member of the cluster"));
  }

  /** An import outlives the run that began it. Returns whether there was one. */
  private boolean awaitEarlierMove(String leader) throws IOException {
    if (client.call(leader, "CLUSTER INFO").get(0).contains("migration_active_tasks:0")) {
      return false;
    }
    List<String> newest = client.call(leader, "CLUSTER MIGRATION STATUS ALL");
    if (newest.isEmpty() || hasEnded(newest)) {
      throw new IOException(leader + " waits for the outcome of an earlier move");
    }
    notice("Waiting for the earlier move of the slots " + field(newest, "slots"));
    if (field(await(leader, field(newest, "id")), "state").equals("completed")) {
      progress("The earlier move has ended");
    }
    return true;
  }

  /** The targets come first: they finish a move that has begun, where a source would undo it. */
  private void close(List<ListedNode> leaders) throws IOException {
    for (ListedNode leader : leaders) {
      close(leader.address(), leader.importing());
    }
    for (ListedNode leader : leaders) {
      close(leader.address(), leader.migrating());
    }
  }

  private void close(String leader, SlotSet slots) throws IOException {
    for (int slot : slots.stream().toArray()) {
      client.call(leader, "CLUSTER SETSLOT " + slot + " STABLE");
      progress("Closed the slot " + slot + " on " + leader);
    }
  }

  private void follow(List<SlotPlan.Move> plan) throws IOException {
    int total = plan.stream().mapToInt(move -> move.slots().size()).sum();
    int moved = 0;
    for (SlotPlan.Move move : plan) {
      for (SlotSet left = move.slots(); !left.isEmpty(); ) {
        SlotSet step = SlotPlan.lowest(left, SLOTS_PER_STEP);
        importSlots(move.target(), step);
        left = left.minus(step);
        moved += step.size();
        progress("Moved " + moved + " of " + total + " slots");
      }
    }
  }

  private void importSlots(String target, SlotSet slots) throws IOException {
    String id =
        client
            .call(target, "CLUSTER MIGRATION IMPORT " + slots.toString().replace('-', ' '))
            .get(0);
    List<String> task = await(target, id);
    if (field(task, "state").equals("canceled")) {
      throw new PermanentFailure(
          "the import was canceled on " + target + ". Run the command again to continue");
    } else if (field(task, "state").equals("failed")) {
      String error = field(task, "last_error");
      String message = target + " could not import " + slots + ": " + error;
      throw MigrationTask.isPermanent(error)
          ? new PermanentFailure(message + HOW_TO_CONTINUE)
          : new IOException(message);
    }
  }

  /** Reports on a task until it ends, and returns its status. Cancels it at the timeout. */
  private List<String> await(String node, String id) throws IOException {
    tasks++;
    long reportedMillis = ticker.millis();
    long retries = 0;
    long transfers = 0;
    while (true) {
      pause(POLL_MILLIS);
      long polledMillis = ticker.millis();
      List<String> task = client.call(node, "CLUSTER MIGRATION STATUS ID " + id);
      if (task.isEmpty()) {
        throw new IOException(node + " has restarted");
      } else if (hasEnded(task)) {
        return task;
      }
      String error = field(task, "last_error");
      if (number(task, "retries") > retries) {
        retries = number(task, "retries");
        notice("Retrying: " + error);
      }
      long before = transfers;
      transfers = number(task, "transfers");
      // the first retry may catch up for as long as it advances
      if (transfers > (tasks + retries <= 2 ? before : mostTransfers)) {
        mostTransfers = Math.max(mostTransfers, transfers);
        progressMillis = ticker.millis();
      } else if (polledMillis - progressMillis > options.stallMillis()) {
        client.call(node, "CLUSTER MIGRATION CANCEL ID " + id);
        throw new PermanentFailure(
            "the move of the slots "
                + field(task, "slots")
                + " makes no progress on "
                + node
                + (error.isEmpty() ? "" : ": " + error)
                + HOW_TO_CONTINUE);
      }
      if (polledMillis - reportedMillis >= REPORT_MILLIS) {
        reportedMillis = polledMillis;
        out.accept(
            "Copied "
                + RoomCheck.mebibytes(number(task, "copied_bytes"))
                + " of the slots "
                + field(task, "slots"));
      }
    }
  }

  private static boolean hasEnded(List<String> task) throws IOException {
    return field(task, "state").matches("completed|failed|canceled");
  }

  private void progress(String line) {
    progressMillis = ticker.millis();
    mostTransfers = 0;
    tasks = 0;
    notice(line);
  }

  private void notice(String line) {
    if (!line.equals(lastNotice)) {
      lastNotice = line;
      out.accept(line);
    }
  }

  private static void pause(int millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** It is not retried as other failures are. */
  private static final class PermanentFailure extends IOException {
    PermanentFailure(String message) {
      super(message);
    }
  }
}
