package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A backlog of flows, which must all end once the faults stop. Each stores a step, may await an
 * approval, and gathers two pages and a chart, which gathers two parts itself. The queues of the
 * children may have a MAXSIZE, and their results may not all fit into the memory. An operator
 * retries dead flows, also from a step.
 *
 * <p>A job's payload is its name: {@code f7}, {@code f7/0}, {@code f7/chart}, {@code f7/chart/0}.
 */
final class FlowWorkload {
  /** The setting for seeds in which flows have to wait for memory. */
  static final String LITTLE_MEMORY = "maxmemory 900kb";

  private static final int LARGE_RESULT = 25_000;
  private static final int BACKLOG = 12;
  private static final int TIMEOUT = 2000;
  private static final long NEVER = Long.MAX_VALUE;
  private static final Pattern CHARGE = Pattern.compile("name charge [^]]* value (\\d+)");
  private static final Pattern APPROVAL = Pattern.compile("name approval [^]]* value (\\w+)");
  private static final Pattern FOR_ROOM = Pattern.compile("waits-for (memory|maxsize)");

  private enum Approval {
    NONE,
    NEEDED,
    WITH_TIMEOUT,
    /** The approval is not sent until all nodes have restarted. */
    WITHHELD
  }

  /** What the clients know of a flow. */
  private static final class Flow {
    final String name;
    final Approval approval;
    final boolean hasTimeout;
    final Set<String> done = new HashSet<>();
    final Set<String> mayBeRewound = new HashSet<>();
    boolean isPut;
    boolean isCharged;
    boolean mayBeDone;
    long lastDelivery;
    long lastDeliveryBeforeRewind; // to the first step
    long firstAwaitMillis = NEVER;
    long firstGatherMillis = NEVER;

    /** The approval value that the flow has received; {@code nil} after a timeout. */
    @Nullable String answer;

    Flow(String name, Approval approval, boolean hasTimeout) {
      this.name = name;
      this.approval = approval;
      this.hasTimeout = hasTimeout;
    }
  }

  private record Delivery(Flow flow, String queue, String id, String name, long number) {
    String command(String command, String arguments) {
      return command + " " + queue + " " + id + arguments + " DELIVERY " + number;
    }

    boolean isRoot() {
      return name.equals(flow.name);
    }
  }

  private record Child(String queue, String name) {}

  private final Simulation simulation;
  private final DataWorkload data;
  private final DataWorkload.Key key;
  private final String orders;
  private final String pages;
  private final String charts;
  private final String parts; // one of those three
  private final String dead; // where the dead flows are
  private final String padding;
  private final List<String> creations = new ArrayList<>();
  private final Map<String, Flow> flows = new LinkedHashMap<>();
  private final List<Flow> open = new ArrayList<>();
  private int lastAnswer;
  private boolean isDraining;
  private boolean withholds = true;

  FlowWorkload(Simulation simulation, DataWorkload data) {
    this.simulation = simulation;
    this.data = data;
    key = data.keys.getFirst();
    orders = key.beside("orders");
    pages = key.beside("pages");
    charts = key.beside("charts");
    parts = anyOf(orders, pages, charts);
    dead = anyOf(orders, key.beside("letters"));
    padding = "x".repeat(hasLittleMemory(simulation) ? LARGE_RESULT : 0);
    for (String queue : List.of(orders, pages, charts)) {
      creations.add(
          ("Q.CREATE " + queue + " LEASE 1000 MAXDELIVERIES 3 BACKOFF 50")
              + (" ORDER " + anyOf("FIFO", "LIFO", "PRIORITY"))
              + (" GROUPLEASED " + anyOf("0", "0", "1", "2"))
              + (queue.equals(orders) ? "" : " MAXSIZE " + anyOf("0", "0", "1", "4"))
              + (dead.equals(orders) ? "" : " DEADLETTER " + dead));
    }
  }

  static boolean hasLittleMemory(Simulation simulation) {
    return simulation.shape.settings().contains(LITTLE_MEMORY);
  }

  /** Creates the queues, puts a backlog, and starts workers that stop at a time. */
  void begin(long endMillis) {
    if (simulation.now() >= endMillis) {
      return;
    }
    data.transact(
        key,
        creations,
        reply -> {
          if (reply.equals("[+OK +OK +OK]")) {
            creations.clear();
            for (int i = hasLittleMemory(simulation) ? 2 * BACKLOG : BACKLOG; i > 0; i--) {
              simulation.after(
                  simulation.random.nextInt(simulation.oneIn(2) ? 5000 : 100), this::put);
            }
            work(orders, 100, endMillis);
            work(pages, simulation.anyOf(List.of(50, 400)), endMillis);
            work(charts, simulation.anyOf(List.of(50, 1500)), endMillis);
          } else {
            simulation.after(500, () -> begin(endMillis));
          }
        });
  }

  // ---- producers, approvers and the operator

  private void put() {
    Approval approval =
        flows.isEmpty()
            ? Approval.WITHHELD
            : simulation.anyOf(
                List.of(Approval.NONE, Approval.NONE, Approval.NEEDED, Approval.WITH_TIMEOUT));
    Flow flow = new Flow("f" + flows.size(), approval, simulation.oneIn(4));
    String group = flows.isEmpty() ? "" : anyOf("", "", " GROUP north", " GROUP south");
    flows.put(flow.name, flow);
    open.add(flow);
    send(
        "Q.PUT " + orders + " " + flow.name + " ID " + flow.name + group,
        reply -> flow.isPut |= reply.equals(flow.name));
  }

  /** Approves, repairs and inspects a random unfinished flow. */
  void step() {
    if (!open.isEmpty()) {
      Flow flow = simulation.anyOf(open);
      approve(flow);
      repair(flow);
      countWait("Q.JOB " + orders + " " + flow.name, "flows: gather");
      if (hasLittleMemory(simulation)) {
        countWait("Q.INFO " + anyOf(orders, pages, charts), "flows: delivery");
        if (simulation.oneIn(15)) {
          takeMemory();
        }
      }
    }
  }

  /** Simulates another client that uses most or all of the memory for a while. */
  private void takeMemory() {
    String hog = key.beside("hog");
    int bytes = 200_000 + simulation.random.nextInt(500_000);
    data.transact(
        key,
        List.of("SETRANGE " + hog + " " + bytes + " x", "PEXPIRE " + hog + " 3000"),
        reply -> {});
  }

  private void countWait(String command, String subject) {
    send(
        command,
        reply ->
            FOR_ROOM
                .matcher(reply)
                .results()
                .forEach(it -> simulation.count(subject + " " + it.group())));
  }

  private void approve(Flow flow) {
    if (flow.approval == Approval.NONE || isWithheld(flow)) {
      return;
    }
    String answer = "yes" + ++lastAnswer;
    boolean wasPut = flow.isPut;
    send(
        "Q.SEND " + orders + " " + flow.name + " approval " + answer,
        reply -> {
          require(!reply.startsWith("-NOJOB") || !wasPut || flow.mayBeDone, flow, "is lost");
          if (reply.equals(":1") || reply.startsWith("-TIMEDOUT")) {
            answered(flow, reply.equals(":1") ? answer : "nil");
          }
        });
  }

  private boolean isWithheld(Flow flow) {
    return withholds && flow.approval == Approval.WITHHELD;
  }

  /** Checks that senders and workers all see the same outcome of a wait for approval. */
  private void answered(Flow flow, String answer) {
    boolean timedOut = answer.equals("nil");
    simulation.count(timedOut ? "flows: approval timed out" : "flows: approved");
    require(
        !timedOut || (flow.approval == Approval.WITH_TIMEOUT && isOver(flow.firstAwaitMillis)),
        flow,
        "has stopped waiting too soon");
    require(
        flow.answer == null || flow.answer.equals(answer) || flow.mayBeRewound.contains("approval"),
        flow,
        "has the answers " + flow.answer + " and " + answer);
    flow.answer = answer;
  }

  private boolean isOver(long startMillis) {
    return simulation.now() - startMillis
        >= TIMEOUT - (simulation.hadWrongClock() ? Faults.MAX_SKEW_MILLIS : 5);
  }

  private void repair(Flow flow) {
    send(
        "Q.JOB " + dead + " " + flow.name,
        job -> {
          if (job.contains("state dead") || job.contains(" origin ")) {
            List<String> steps = List.of("charge", "approval", "all");
            retry(
                flow,
                steps.subList(Math.min(steps.size(), simulation.random.nextInt(5)), steps.size()));
          }
        });
  }

  /**
   * Retries a dead flow. The command fails if the flow lacks the step or is no longer dead, so it
   * runs in a transaction, where that error is tolerated.
   */
  private void retry(Flow flow, List<String> steps) {
    long lastDelivery = flow.lastDelivery;
    flow.mayBeRewound.addAll(steps);
    String from = steps.isEmpty() ? "" : " FROM " + steps.getFirst();
    data.transact(
        key,
        List.of("Q.RETRY " + dead + " " + flow.name + from),
        reply -> {
          if (reply.equals("[:1]")) {
            simulation.count(steps.isEmpty() ? "flows: retried" : "flows: retried from a step");
            if (steps.contains("charge")) {
              flow.lastDeliveryBeforeRewind = lastDelivery;
            }
          }
        });
  }

  // ---- workers

  private void work(String queue, int maxPauseMillis, long endMillis) {
    if (simulation.now() < endMillis) {
      send(
          "Q.GET " + queue + " TIMEOUT 3000",
          reply -> {
            handle(queue, reply);
            simulation.after(
                simulation.random.nextInt(reply.startsWith("[") ? maxPauseMillis : 1000),
                () -> work(queue, maxPauseMillis, endMillis));
          });
    }
  }

  private void handle(String queue, String reply) {
    if (!reply.startsWith("[")) {
      return;
    }
    String[] words = reply.replaceAll("[\\[\\]:']", "").split(" ", -1);
    Flow flow = requireNonNull(flows.get(words[2].split("/", -1)[0]));
    Delivery job = new Delivery(flow, queue, words[1], words[2], Long.parseLong(words[4]));
    flow.isPut = true;
    switch (isDraining ? -1 : simulation.random.nextInt(25)) {
      case 0 -> {} // the worker has died
      case 1 -> send(job.command("Q.FAIL", " DEAD"), state -> {});
      case 2 -> send(job.command("Q.FAIL", anyOf("", " RELEASE")), state -> {});
      default -> {
        if (job.isRoot()) {
          charge(job);
        } else if (job.name.endsWith("chart")) {
          gather(
              job, List.of(new Child(parts, job.name + "/0"), new Child(parts, job.name + "/1")));
        } else {
          complete(job);
        }
      }
    }
  }

  /** Runs the flow's first step. Its stored value is the number of the delivery that ran it. */
  private void charge(Delivery job) {
    Flow flow = job.flow;
    flow.lastDelivery = job.number;
    boolean wasCharged = flow.isCharged;
    long rewound = flow.lastDeliveryBeforeRewind;
    send(
        job.command("Q.STEPS", ""),
        steps -> {
          Matcher charge = CHARGE.matcher(steps);
          if (charge.find()) {
            require(Long.parseLong(charge.group(1)) > rewound, flow, "has kept a rewound step");
            awaitApproval(job, steps);
          } else if (steps.startsWith("[")) {
            require(!wasCharged || flow.mayBeRewound.contains("charge"), flow, "has lost a step");
            store(
                job,
                job.command("Q.STEP", " charge " + job.number),
                () -> {
                  flow.isCharged = true;
                  awaitApproval(job, steps);
                });
          }
        });
  }

  private void awaitApproval(Delivery job, String steps) {
    Flow flow = job.flow;
    Matcher approval = APPROVAL.matcher(steps);
    if (approval.find()) {
      answered(flow, approval.group(1));
    } else if (flow.approval != Approval.NONE) {
      flow.firstAwaitMillis = Math.min(flow.firstAwaitMillis, simulation.now());
      store(
          job,
          job.command("Q.AWAIT", " approval") + timeout(flow.approval == Approval.WITH_TIMEOUT),
          () -> {});
      return;
    }
    gather(
        job,
        List.of(
            new Child(pages, job.name + "/0"),
            new Child(charts, job.name + "/chart"),
            new Child(pages, job.name + "/1")));
  }

  private static String timeout(boolean applies) {
    return applies ? " TIMEOUT " + TIMEOUT : "";
  }

  private void gather(Delivery job, List<Child> children) {
    StringBuilder command = new StringBuilder(job.command("Q.GATHER", " all"));
    children.forEach(it -> command.append(" INTO " + it.queue + " VALUES 1 " + it.name));
    job.flow.firstGatherMillis = Math.min(job.flow.firstGatherMillis, simulation.now());
    send(
        command + timeout(job.isRoot() && job.flow.hasTimeout),
        state -> {
          if (state.equals("+leased")) {
            send(job.command("Q.STEPS", " all 0 9"), reply -> gathered(job, children, reply));
          }
        });
  }

  private void gathered(Delivery job, List<Child> children, String reply) {
    if (!reply.startsWith("[")) {
      return;
    }
    Flow flow = job.flow;
    String[] outcomes = reply.replace("'", "").split("]", -1);
    boolean hasFailed = false;
    for (int i = 0; i < children.size(); i++) {
      Child child = children.get(i);
      String outcome = outcomes[i].strip().split(" ", -1)[1];
      boolean isPossible =
          switch (outcome) {
            case "done" -> outcomes[i].endsWith(" " + child.name + padding + " " + child.queue);
            case "timeout" -> job.isRoot() && flow.hasTimeout && isOver(flow.firstGatherMillis);
            default -> outcome.equals("dead");
          };
      require(isPossible, flow, "continues with a wrong outcome " + outcome + " of " + child.name);
      simulation.count("flows: child " + outcome);
      hasFailed |= !outcome.equals("done");
    }
    if (hasFailed && !isDraining) {
      send(job.command("Q.FAIL", " DEAD STEP all"), state -> {});
    } else {
      complete(job);
    }
  }

  /**
   * Completes a job, and checks that finished work is repeated only after a rewind or after a
   * timeout has canceled its parent.
   */
  private void complete(Delivery job) {
    Flow flow = job.flow;
    flow.mayBeDone |= job.isRoot();
    store(
        job,
        job.command("Q.DONE", job.isRoot() ? "" : " RESULT " + job.name + padding),
        () -> {
          boolean mayRepeat =
              !flow.mayBeRewound.isEmpty() || (flow.hasTimeout && job.name.contains("chart/"));
          require(
              flow.done.add(job.name) || (mayRepeat && !job.isRoot()),
              flow,
              "has done " + job.name + " twice");
          if (job.isRoot()) {
            simulation.count("flows: done");
            open.remove(flow);
          }
        });
  }

  /**
   * Sends a command that stores a value. After an OOM error, the worker extends its lease and
   * repeats the command.
   */
  private void store(Delivery job, String command, Runnable onStored) {
    send(
        command,
        reply -> {
          if (reply.startsWith("-OOM")) {
            simulation.count("flows: stores refused");
            send(
                job.command("Q.EXTEND", " 1000"),
                extended -> simulation.after(500, () -> store(job, command, onStored)));
          } else if (!reply.startsWith("-") && !reply.equals(CLOSED)) {
            onStored.run();
          }
        });
  }

  // ---- after the recovery

  /**
   * Checks that with healthy workers every flow either ends or reports what it waits for. At the
   * second call, all must end.
   */
  void verify() {
    if (!creations.isEmpty()) {
      return;
    }
    isDraining = true;
    data.knowsLeaders = true;
    if (hasLittleMemory(simulation)) {
      data.call(
          key, "DEL " + key.beside("hog")); // if the clocks have stepped back, it expires late
    }
    List<SimulatedClient> workers = new ArrayList<>(List.of(worker(orders), worker(pages)));
    if (!hasLittleMemory(simulation) && withholds && simulation.oneIn(6)) {
      Pattern reason = Pattern.compile(" no-worker | blocked-by |state ready .* waits-for ");
      simulation.awaitNo(() -> unfinished(reason.asPredicate()));
    }
    workers.add(worker(charts));
    simulation.awaitNo(() -> unfinished(job -> false));
    for (String queue : withholds ? List.of(pages, charts) : List.of(orders, pages, charts)) {
      String reply = data.call(key, "Q.JOIN " + queue + " TIMEOUT 10000");
      simulation.require(reply.equals("+OK"), () -> queue + " has jobs after all flows have ended");
    }
    workers.forEach(SimulatedClient::disconnect);
    data.knowsLeaders = false;
    withholds = false;
  }

  /** Starts a worker that blocks without a timeout, so that a missed wake-up is detected. */
  private SimulatedClient worker(String queue) {
    SimulatedClient client = data.leaderOf(key.slot()).connect();
    takeForever(client, queue);
    return client;
  }

  private void takeForever(SimulatedClient client, String queue) {
    client.send(
        List.of("Q.GET " + queue),
        replies -> {
          if (!replies.contains(CLOSED)) {
            handle(queue, replies.getFirst());
            takeForever(client, queue);
          }
        });
  }

  /**
   * Gives the flows the approvals and retries that they need, and describes those that are
   * unfinished without a reason.
   */
  private @Nullable String unfinished(Predicate<String> hasReason) {
    List<String> problems = new ArrayList<>();
    List<Flow> asked = List.copyOf(open);
    List<String> jobs =
        data.call(key, asked.stream().map(it -> "Q.JOB " + orders + " " + it.name).toList());
    for (int i = 0; i < asked.size(); i++) {
      Flow flow = asked.get(i);
      String job = jobs.get(i);
      if (job.contains("waits-for value")) {
        approve(flow);
      } else if (job.contains("state dead") || job.equals("nil") || job.contains(" finished ")) {
        if (hasEnded(flow)) {
          open.remove(flow);
          continue;
        }
        repair(flow);
      }
      if (job.contains(" no-worker ")) {
        simulation.count("flows: no worker");
      }
      if (!hasReason.test(job) && !(isWithheld(flow) && job.contains("waits-for value"))) {
        problems.add(job);
      }
    }
    if (problems.isEmpty()) {
      return null;
    }
    simulation.runFor(200);
    return "flows do not end: " + problems;
  }

  private boolean hasEnded(Flow flow) {
    String script =
        "return{redis.call('Q.JOB',KEYS[1],ARGV[1]),redis.call('Q.JOB',KEYS[2],ARGV[1])}";
    String both = data.call(key, String.join(" ", "EVAL", script, "2", orders, dead, flow.name));
    boolean isGone = !both.contains("payload " + flow.name);
    require(!isGone || flow.mayBeDone || !flow.isPut, flow, "is lost");
    return isGone;
  }

  private void require(boolean condition, Flow flow, String violation) {
    simulation.require(condition, () -> "the flow " + flow.name + " " + violation);
  }

  private void send(String command, Consumer<String> onReply) {
    data.send(key, command, onReply);
  }

  private String anyOf(String... choices) {
    return simulation.anyOf(List.of(choices));
  }
}
