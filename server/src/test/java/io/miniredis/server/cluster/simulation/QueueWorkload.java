package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Producers and workers of the job queue, which check the replies. Workers complete, fail, extend
 * and abandon jobs; some jobs belong to ordered groups, and some are flows with a step, children
 * and a sleep. An administrator pauses the queue, and a schedule adds jobs. The three linked queues
 * share the slot of a key that the operator moves.
 *
 * <p>Replies can overtake each other, so a command is checked only against what was acknowledged
 * before it was sent.
 */
final class QueueWorkload {
  private static final String OK = "+OK";
  private static final int LEASE = 700;
  private static final int EXTENSION = 2000;
  private static final int DELAY = 600;
  private static final int INTERVAL = 1000;
  private static final int MAX_DELIVERIES = 3;
  private static final String OPTIONS =
      " LEASE " + LEASE + " MAXDELIVERIES " + MAX_DELIVERIES + " BACKOFF 50 RESULTS 3600000";
  private static final String TICK = "tick";
  private static final int BALLAST = 2500;
  private static final int CHILDREN = 2;
  private static final long NEVER = Long.MAX_VALUE;

  /** What the clients know of a job. Its payload is its name, and so is its result. */
  private static final class Job {
    final String name;
    final @Nullable String group;
    final long sentAt;
    final NavigableMap<Long, Delivery> deliveries = new TreeMap<>();
    long dueMillis;
    long putAt = NEVER;
    long firstDeliveredAt = NEVER;
    long stepStoredAt = NEVER;
    long gatheredAt = NEVER; // a child that a late worker completes afterwards may stay dead
    long endedAt = NEVER;
    long resultSeenAt = NEVER;
    boolean isRefused;
    boolean isDone;
    boolean mayBeCanceled;
    String id;

    Job(String name, @Nullable String group, long sentAt) {
      this.name = name;
      this.group = group;
      this.sentAt = sentAt;
      id = name;
    }

    boolean isFlow() {
      return name.startsWith("flow") && !isChild();
    }

    boolean isChild() {
      return name.contains("/");
    }
  }

  /** A job in the hands of a worker. */
  private static final class Delivery {
    final String queue;
    final Job job;
    final long number;
    final int count;
    final long receivedMillis;

    /**
     * The job must not be delivered again before this time, unless the worker has ended the lease
     * early.
     */
    long heldMillis;

    /** Whether the worker has sent a command that ends the delivery. */
    boolean mayHaveEnded;

    /** Whether that command may have reset the job's attempts, or given this attempt back. */
    boolean mayBeUncounted;

    Delivery(String queue, Job job, long number, int count, long millis) {
      this.queue = queue;
      this.job = job;
      this.number = number;
      this.count = count;
      receivedMillis = millis;
    }

    String command(String name, String arguments) {
      return name + " " + queue + " " + job.id + arguments + " DELIVERY " + number;
    }
  }

  private final Simulation simulation;
  private final DataWorkload data;
  private final DataWorkload.Key key;
  private final String work;
  private final String parts;
  private final String dead;
  private final List<String> creations;
  private final Map<String, Job> jobs = new LinkedHashMap<>();
  private final List<Job> roots = new ArrayList<>();
  private long moment; // orders the sends and the replies of all clients
  private long pausedAt = NEVER; // and no Q.RESUME was sent since
  private boolean isPausing;
  private int ticks;
  private boolean hasBallast;
  private boolean hasSchedule = true;
  private boolean isDraining;

  QueueWorkload(Simulation simulation, DataWorkload data) {
    this.simulation = simulation;
    this.data = data;
    key = data.keys.get(1);
    work = "{" + key.name() + "}work";
    parts = "{" + key.name() + "}parts";
    dead = "{" + key.name() + "}dead";
    creations =
        new ArrayList<>(
            List.of(
                "Q.CREATE " + work + OPTIONS + " GROUPLEASED 1 DEADLETTER " + dead,
                "Q.CREATE " + parts + OPTIONS,
                "Q.REPEAT " + parts + " clock EVERY " + INTERVAL + " " + TICK));
  }

  /** Begins one random operation. */
  void step() {
    int choice = simulation.random.nextInt(100);
    if (!creations.isEmpty()) {
      create();
    } else if (choice < 25) {
      put();
    } else if (choice < 28) {
      cancel();
    } else if (choice < 29) {
      pause();
    } else if (choice < 32) {
      awaitResult();
    } else if (choice < 34) {
      data.abandon(key, "Q.GET " + work + " TIMEOUT 1000");
      put();
    } else if (choice < 36) { // only the digests check how this delivery is undone
      data.abandon(key, "Q.GET " + key.beside("unleased") + " LEASE 0 TIMEOUT 1000");
      send("Q.PUT " + key.beside("unleased") + " x GROUP g HEADER h v TTL 500", reply -> {});
    } else {
      take(choice < 78 ? work : parts, simulation.anyOf(List.of("NOWAIT", "TIMEOUT 1000")));
    }
  }

  private void create() {
    String command = creations.getFirst();
    send(command, reply -> creations.removeIf(it -> reply.equals(OK) && it.equals(command)));
  }

  // ---- producers

  private void put() {
    String kind = simulation.anyOf(List.of("plain", "delayed", "ordered", "ordered", "flow"));
    String group = kind.equals("ordered") ? simulation.anyOf(List.of("north", "south")) : null;
    Job job = new Job(kind + jobs.size(), group, ++moment);
    jobs.put(job.name, job);
    roots.add(job);
    if (job.isFlow()) {
      childrenOf(job).forEach(name -> jobs.put(name, new Job(name, null, moment)));
    }
    String options = group == null ? "" : " GROUP " + group;
    if (kind.equals("delayed")) {
      job.dueMillis = simulation.now() + DELAY;
      options += " DELAY " + DELAY;
    }
    boolean hasToken = simulation.oneIn(2);
    put(job, options + (hasToken ? " TOKEN " + job.name : ""), hasToken ? 3 : 0, true);
  }

  /**
   * Puts a job. A put with an idempotency token is repeated if its reply was lost, and sometimes
   * also after it was confirmed.
   */
  private void put(Job job, String options, int repeats, boolean isFirst) {
    send(
        "Q.PUT " + work + " " + job.name + " ID " + job.name + options,
        reply -> {
          if (reply.equals(job.name)) {
            job.putAt = Math.min(job.putAt, ++moment);
          } else if (!reply.equals(CLOSED)) {
            require(reply.startsWith("-"), job, "was put, with the reply " + reply);
            job.isRefused = isFirst;
            require(!isFirst || job.deliveries.isEmpty(), job, "was delivered, though refused");
          }
          if (repeats > 0 && !job.isRefused && (job.putAt == NEVER || simulation.oneIn(5))) {
            simulation.after(
                simulation.random.nextInt(1500), () -> put(job, options, repeats - 1, false));
          }
        });
  }

  /** Makes the queue so large that a snapshot saves it in steps, while it changes. */
  void addBallast() {
    if (creations.isEmpty() && !FlowWorkload.hasLittleMemory(simulation)) {
      send(
          "Q.MPUT "
              + work
              + " GROUP ballast DELAY 100000000 VALUES "
              + BALLAST
              + " x".repeat(BALLAST),
          reply -> hasBallast = reply.startsWith("["));
    }
  }

  private void awaitResult() {
    if (!roots.isEmpty()) {
      Job job = recentJob();
      boolean wasDone = job.isDone;
      boolean wasPut = job.putAt != NEVER && !job.mayBeCanceled;
      send(
          "Q.RESULT " + work + " " + job.name + " TIMEOUT 500",
          reply -> {
            boolean isLost = reply.startsWith("-NORESULT") && wasPut && !job.mayBeCanceled;
            boolean isUndone = wasDone && (reply.equals("nil") || reply.startsWith("-JOB"));
            require(!isLost && !isUndone, job, "has the result " + reply);
            if (reply.equals(job.name)) {
              job.resultSeenAt = Math.min(job.resultSeenAt, ++moment);
            }
          });
    }
  }

  private Job recentJob() {
    return simulation.anyOf(roots.subList(Math.max(0, roots.size() - 5), roots.size()));
  }

  /**
   * Pauses the queue for a while. Pauses never overlap, so that a late Q.RESUME cannot end the next
   * one.
   */
  private void pause() {
    if (!isPausing) {
      isPausing = true;
      send(
          "Q.PAUSE " + work,
          reply -> {
            pausedAt = reply.equals(OK) ? ++moment : NEVER;
            simulation.after(simulation.random.nextInt(600), this::resume);
          });
    }
  }

  private void resume() {
    pausedAt = NEVER;
    send(
        "Q.RESUME " + work,
        reply -> {
          isPausing = !reply.equals(OK);
          if (isPausing) {
            simulation.after(200, this::resume);
          }
        });
  }

  private static List<String> childrenOf(Job flow) {
    return IntStream.range(0, CHILDREN).mapToObj(i -> flow.name + "/" + i).toList();
  }

  private void cancel() {
    if (!roots.isEmpty()) {
      Job job = recentJob();
      job.mayBeCanceled = true;
      if (job.isFlow()) {
        childrenOf(job).forEach(name -> job(name).mayBeCanceled = true);
      }
      send(
          "Q.CANCEL " + work + " " + job.name,
          reply -> {
            if (reply.equals(":1")) {
              simulation.count("queue: canceled");
              end(job);
              if (job.isFlow()) {
                childrenOf(job).forEach(name -> job(name).endedAt = moment);
              }
            }
          });
    }
  }

  private void end(Job job) {
    require(job.endedAt == NEVER || job.isChild(), job, "has ended twice");
    job.endedAt = Math.min(job.endedAt, ++moment);
  }

  // ---- workers

  private void take(String queue, String wait) {
    long sentAt = ++moment;
    long sentMillis = simulation.now();
    send(
        "Q.GET " + queue + " " + wait,
        reply -> {
          if (reply.startsWith("[")) {
            String[] words = reply.replaceAll("[\\[\\]:]", "").split(" ", -1);
            Job job = words[2].equals(TICK) ? tick(words[1]) : job(words[2]);
            long number = Long.parseLong(words[4]);
            int count = Integer.parseInt(words[3]);
            Delivery delivery = new Delivery(queue, job, number, count, simulation.now());
            delivery.heldMillis = sentMillis + LEASE;
            delivered(delivery, words[1], sentAt);
            later(() -> handle(delivery));
          }
        });
  }

  /** Returns the job for one occurrence of the schedule. */
  private Job tick(String id) {
    Job job = jobs.get(TICK + id);
    if (job == null) {
      job = new Job(TICK + id, null, moment);
      job.dueMillis = (long) INTERVAL * ++ticks;
      jobs.put(job.name, job);
      simulation.count("queue: scheduled");
    }
    return job;
  }

  private void delivered(Delivery delivery, String id, long sentAt) {
    Job job = delivery.job;
    simulation.count(job.deliveries.isEmpty() ? "queue: delivered" : "queue: delivered again");
    require(!job.isRefused, job, "is delivered, though its put was refused");
    require(Math.min(job.endedAt, job.resultSeenAt) > sentAt, job, "is delivered after its end");
    require(job.deliveries.isEmpty() || job.id.equals(id), job, "exists twice");
    require(
        job.deliveries.put(delivery.number, delivery) == null,
        job,
        "has the same delivery number twice");
    require(delivery.count <= MAX_DELIVERIES, job, "is delivered too often");
    require(!isBefore(simulation.now(), job.dueMillis), job, "is delivered before its time");
    require(pausedAt > sentAt || !delivery.queue.equals(work), job, "is delivered in a pause");
    job.deliveries.headMap(delivery.number).values().forEach(it -> requireOrder(it, delivery));
    job.deliveries
        .tailMap(delivery.number, false)
        .values()
        .forEach(it -> requireOrder(delivery, it));
    for (Job next : roots) {
      if (job.group != null
          && job.group.equals(next.group)
          && next.sentAt >= job.putAt
          && next.firstDeliveredAt <= sentAt) {
        require(false, job, "is delivered after " + next.name + ", which follows it in its group");
      }
    }
    job.id = id;
    job.firstDeliveredAt = Math.min(job.firstDeliveredAt, ++moment);
  }

  private void requireOrder(Delivery earlier, Delivery later) {
    require(
        !isBefore(later.receivedMillis, earlier.heldMillis),
        later.job,
        "is delivered again before the end of a lease, delay or sleep");
    require(
        later.count > earlier.count
            || later.job.deliveries.values().stream().anyMatch(it -> it.mayBeUncounted),
        later.job,
        "has a delivery that was not counted");
  }

  /**
   * Compares two times with a tolerance: clocks that differ by less than a second raise no alarm,
   * but shift times by that much.
   */
  private boolean isBefore(long millis, long limit) {
    return millis < limit - (simulation.hadWrongClock() ? Faults.MAX_SKEW_MILLIS : 5);
  }

  /**
   * Sends a command that needs the lease, and checks that it fails for a superseded delivery and
   * succeeds while the lease must still be held.
   */
  private void report(Delivery delivery, String command, Consumer<String> onReply) {
    Job job = delivery.job;
    boolean isSuperseded = job.deliveries.lastKey() > delivery.number;
    long leaseEnd = delivery.mayHaveEnded ? 0 : delivery.heldMillis;
    send(
        command,
        reply -> {
          require(
              !isSuperseded || reply.startsWith("-") || reply.equals(CLOSED),
              job,
              "has accepted " + command + " after a later delivery");
          require(
              !reply.startsWith("-NOTLEASED")
                  || job.mayBeCanceled
                  || !isBefore(simulation.now(), leaseEnd),
              job,
              "has lost its lease: " + command);
          onReply.accept(reply);
        });
  }

  /**
   * Sends a command that may end a delivery.
   *
   * @param millis how long the job then waits
   * @param state the reply which confirms that
   */
  private void giveUp(
      Delivery delivery, String command, int millis, String state, Consumer<String> onReply) {
    long sentMillis = simulation.now();
    long heldMillis = delivery.heldMillis;
    report(
        delivery,
        command,
        reply -> {
          if (reply.equals("+leased")) {
            delivery.mayHaveEnded = false;
            delivery.heldMillis = heldMillis;
          } else if (reply.equals(state)) {
            delivery.heldMillis = sentMillis + millis;
          }
          onReply.accept(reply);
        });
    delivery.mayHaveEnded = true;
    delivery.heldMillis = Math.min(heldMillis, sentMillis + millis);
  }

  private void fail(Delivery delivery, String options, int millis) {
    delivery.mayBeUncounted |= options.contains("RELEASE");
    giveUp(
        delivery,
        delivery.command("Q.FAIL", options),
        delivery.job.name.startsWith(TICK) ? 0 : millis, // the next occurrence retries it
        "+delayed",
        reply -> {
          if (reply.equals("+dead")) {
            delivery.heldMillis = NEVER;
          }
          require(
              !reply.equals("+dead")
                  || options.contains("DEAD")
                  || delivery.count == MAX_DELIVERIES,
              delivery.job,
              "is dead after " + delivery.count + " deliveries");
        });
  }

  private void extend(Delivery delivery) {
    long sentMillis = simulation.now();
    report(
        delivery,
        delivery.command("Q.EXTEND", " " + EXTENSION),
        reply -> {
          if (reply.startsWith(":")) {
            delivery.heldMillis = sentMillis + EXTENSION;
          }
          later(() -> handle(delivery));
        });
  }

  /** Runs a worker's next step after a delay, which sometimes exceeds its lease. */
  private void later(Runnable step) {
    int most = isDraining || !simulation.oneIn(10) ? 50 : 1500;
    simulation.after(simulation.random.nextInt(most), step);
  }

  private void handle(Delivery delivery) {
    switch (isDraining ? -1 : simulation.random.nextInt(15)) {
      case 0 -> {} // the worker has died
      case 1 -> fail(delivery, " ERROR oops", 0);
      case 2 -> fail(delivery, " DELAY " + DELAY, DELAY);
      case 3 -> fail(delivery, " DEAD", 0);
      case 4 -> fail(delivery, " RELEASE", 0);
      case 5, 6 -> extend(delivery);
      default -> {
        if (delivery.job.isFlow()) {
          runStep(delivery);
        } else {
          complete(delivery);
        }
      }
    }
  }

  private void runStep(Delivery delivery) {
    Job job = delivery.job;
    long sentAt = ++moment;
    report(
        delivery,
        delivery.command("Q.STEPS", ""),
        steps -> {
          if (steps.contains("charge")) {
            gather(delivery);
          } else if (steps.startsWith("[")) {
            require(job.stepStoredAt > sentAt, job, "has lost its step");
            delivery.mayBeUncounted = true; // the step renews the attempts
            report(
                delivery,
                delivery.command("Q.STEP", " charge paid"),
                reply -> {
                  if (reply.equals(OK)) {
                    job.stepStoredAt = Math.min(job.stepStoredAt, ++moment);
                    gather(delivery);
                  }
                });
          }
        });
  }

  private void gather(Delivery delivery) {
    String payloads = String.join(" ", childrenOf(delivery.job));
    delivery.mayBeUncounted = true;
    giveUp(
        delivery,
        delivery.command("Q.GATHER", " all")
            + (" INTO " + parts + " VALUES " + CHILDREN + " " + payloads),
        0,
        "+suspended",
        state -> {
          if (state.endsWith("leased")) {
            long sentAt = ++moment;
            send(
                delivery.command("Q.STEPS", " all 0 " + CHILDREN),
                children -> gathered(delivery, children, sentAt));
          }
        });
  }

  private void gathered(Delivery delivery, String reply, long sentAt) {
    if (!reply.startsWith("[")) {
      return;
    }
    simulation.count("queue: gathered");
    delivery.job.gatheredAt = Math.min(delivery.job.gatheredAt, sentAt);
    String[] outcomes = reply.substring(2, reply.length() - 2).split("] \\[", -1);
    List<String> children = childrenOf(delivery.job);
    for (int i = 0; i < CHILDREN; i++) {
      Job child = job(children.get(i));
      require(
          outcomes[i].endsWith("done " + child.name + " '" + parts + "'")
              || (outcomes[i].contains("dead")
                  && (!child.isDone || child.endedAt > delivery.job.gatheredAt)),
          child,
          "has the outcome " + outcomes[i] + " when its parent continues");
    }
    giveUp(
        delivery,
        delivery.command("Q.SLEEP", " nap " + DELAY),
        DELAY,
        "+suspended",
        state -> {
          if (state.endsWith("leased")) {
            complete(delivery);
          }
        });
  }

  private void complete(Delivery delivery) {
    Job job = delivery.job;
    report(
        delivery,
        delivery.command("Q.DONE", " RESULT " + job.name),
        reply -> {
          if (reply.equals(":1")) {
            simulation.count(job.isFlow() ? "queue: flows done" : "queue: done");
            require(!job.isDone, job, "is done twice");
            job.isDone = true;
            end(job);
          }
        });
  }

  // ---- after the recovery

  /** Lets healthy workers finish the backlog, and looks for every job whose put was confirmed. */
  void verify() {
    isDraining = true;
    creations.forEach(this::call);
    creations.clear();
    simulation.runUntil("the pause has ended", () -> !isPausing);
    String purged = call("Q.PURGE " + work + " GROUP ballast");
    simulation.require(
        purged.equals(":" + BALLAST) || (purged.equals(":0") && !hasBallast),
        () -> "of the delayed jobs, Q.PURGE has found " + purged);
    hasBallast = false;
    data.knowsLeaders = true;
    verifySchedule();
    simulation.awaitNo(this::backlog);
    data.knowsLeaders = false;
    boolean mayLackHistory =
        simulation.counts.containsKey("fault: full disks")
            || FlowWorkload.hasLittleMemory(simulation);
    Map<String, Integer> letters = new HashMap<>();
    for (String word : call("Q.PEEK " + dead + " 0 1000").split("payload ", -1)) {
      letters.merge(word.split(" ", -1)[0], 1, Integer::sum);
    }
    Iterator<String> results =
        data.call(key, roots.stream().map(this::askForResult).toList()).iterator();
    for (Job job : roots) {
      String result = results.next().split(" ", -1)[0];
      int copies = letters.getOrDefault(job.name, 0);
      boolean isPossible =
          switch (result) {
            case "-NORESULT" ->
                (job.putAt == NEVER && job.deliveries.isEmpty())
                    || (mayLackHistory && job.mayBeCanceled && !job.isDone);
            case "-JOBCANCELLED" -> job.mayBeCanceled && !job.isDone;
            case "-JOBDEAD" -> job.endedAt == NEVER && !job.isRefused;
            default ->
                result.equals(job.name)
                    && !job.deliveries.isEmpty()
                    && (job.isDone || job.endedAt == NEVER);
          };
      require(isPossible, job, "has the result " + result);
      require(copies == (result.equals("-JOBDEAD") ? 1 : 0), job, "has dead letters: " + copies);
      if (copies > 0) {
        simulation.count("queue: dead letters");
      }
    }
  }

  private String askForResult(Job job) {
    return "Q.RESULT " + work + " " + job.name + " NOWAIT";
  }

  /** The schedule has survived, and its timer runs. Once removed, it stays so. */
  private void verifySchedule() {
    if (hasSchedule) {
      int before = ticks;
      simulation.awaitNo(() -> {
        String backlog = backlog();
        return ticks > before + 1 ? null : "the schedule adds no jobs; " + backlog;
      });
    }
    String removed = call("Q.UNREPEAT " + parts + " clock");
    simulation.require(
        removed.equals(hasSchedule ? ":1" : ":0"), () -> "Q.UNREPEAT has answered " + removed);
    hasSchedule = false;
  }

  private @Nullable String backlog() {
    List<String> busy =
        List.of(work, parts).stream()
            .filter(queue -> !call("Q.JOIN " + queue + " TIMEOUT 1").equals(OK))
            .toList();
    for (int worker = 0; worker < 8; worker++) {
      busy.forEach(queue -> take(queue, "NOWAIT"));
    }
    return busy.isEmpty()
        ? null
        : busy.stream()
            .map(queue -> queue + " is not drained: " + call("Q.INFO " + queue))
            .collect(Collectors.joining("; "));
  }

  private Job job(String name) {
    return requireNonNull(jobs.get(name), name);
  }

  private void require(boolean condition, Job job, String violation) {
    simulation.require(condition, () -> "the job " + job.name + " " + violation);
  }

  private void send(String command, Consumer<String> onReply) {
    data.send(key, command, onReply);
  }

  private String call(String command) {
    return data.call(key, command);
  }
}
