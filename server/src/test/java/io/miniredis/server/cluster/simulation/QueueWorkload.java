package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Producers and workers of the job queue, which check what they are told. Workers complete, fail,
 * extend and abandon jobs; some jobs belong to ordered groups, and some are flows with a step,
 * children and a sleep. The three linked queues share the slot of a key that the operator moves.
 *
 * <p>Replies can overtake each other, so a command is held only to what was acknowledged before it
 * was sent.
 */
final class QueueWorkload {
  private static final String OK = "+OK";
  private static final String OPTIONS = " LEASE 700 MAXDELIVERIES 3 BACKOFF 50 RESULTS 3600000";
  private static final int CHILDREN = 2;
  private static final long NEVER = Long.MAX_VALUE;

  /** What the clients know of a job. Its payload is its name, and so is its result. */
  private static final class Job {
    final String name;
    final @Nullable String group;
    final long sentAt;
    final Set<String> deliveries = new HashSet<>();
    long putAt = NEVER;
    long firstDeliveredAt = NEVER;
    long stepStoredAt = NEVER;
    long endedAt = NEVER;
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
  private record Delivery(String queue, Job job, String number) {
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
                "Q.CREATE " + parts + OPTIONS));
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
    } else {
      take(choice < 75 ? work : parts, simulation.anyOf(List.of("NOWAIT", "TIMEOUT 1000")));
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
    String options =
        (group == null ? "" : " GROUP " + group) + (kind.equals("delayed") ? " DELAY 300" : "");
    send(
        "Q.PUT " + work + " " + job.name + " ID " + job.name + options,
        reply -> {
          if (reply.equals(job.name)) {
            job.putAt = ++moment;
          } else if (!reply.equals(CLOSED)) {
            require(reply.startsWith("-"), job, "was put, with the reply " + reply);
            require(job.deliveries.isEmpty(), job, "was delivered, though its put is refused");
            job.isRefused = true;
          }
        });
  }

  private static List<String> childrenOf(Job flow) {
    return IntStream.range(0, CHILDREN).mapToObj(i -> flow.name + "/" + i).toList();
  }

  private void cancel() {
    if (!roots.isEmpty()) {
      Job job = simulation.anyOf(roots.subList(Math.max(0, roots.size() - 5), roots.size()));
      job.mayBeCanceled = true;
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
    send(
        "Q.GET " + queue + " " + wait,
        reply -> {
          if (reply.startsWith("[")) {
            String[] words = reply.replaceAll("[\\[\\]:]", "").split(" ", -1);
            Delivery delivery = new Delivery(queue, job(words[2]), words[4]);
            delivered(delivery, words[1], sentAt);
            later(() -> handle(delivery));
          }
        });
  }

  private void delivered(Delivery delivery, String id, long sentAt) {
    Job job = delivery.job;
    simulation.count(job.deliveries.isEmpty() ? "queue: delivered" : "queue: delivered again");
    require(!job.isRefused, job, "is delivered, though its put was refused");
    require(job.endedAt > sentAt, job, "is delivered after its end");
    require(job.deliveries.isEmpty() || job.id.equals(id), job, "exists twice");
    require(job.deliveries.add(delivery.number), job, "has the same delivery number twice");
    for (Job next : roots) {
      require(
          job.group == null
              || !job.group.equals(next.group)
              || next.sentAt < job.putAt
              || next.firstDeliveredAt > sentAt,
          job,
          "is delivered after " + next.name + ", which follows it in its group");
    }
    job.id = id;
    job.firstDeliveredAt = Math.min(job.firstDeliveredAt, ++moment);
  }

  /** Now and then a worker outlasts its lease. */
  private void later(Runnable step) {
    int most = isDraining || !simulation.oneIn(10) ? 50 : 1500;
    simulation.after(simulation.random.nextInt(most), step);
  }

  private void handle(Delivery delivery) {
    switch (isDraining ? -1 : simulation.random.nextInt(12)) {
      case 0 -> {} // the worker has died
      case 1, 2 -> send(delivery.command("Q.FAIL", " ERROR oops"), reply -> {});
      case 3 -> send(delivery.command("Q.FAIL", " DEAD"), reply -> {});
      case 4 -> send(delivery.command("Q.EXTEND", " 2000"), reply -> later(() -> handle(delivery)));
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
    send(
        delivery.command("Q.STEPS", ""),
        steps -> {
          if (steps.contains("charge")) {
            gather(delivery);
          } else if (steps.startsWith("[")) {
            require(job.stepStoredAt > sentAt, job, "has lost its step");
            send(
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
    send(
        delivery.command("Q.GATHER", " all")
            + (" INTO " + parts + " VALUES " + CHILDREN + " " + payloads),
        state -> {
          if (state.endsWith("leased")) {
            send(
                delivery.command("Q.STEPS", " all 0 " + CHILDREN),
                children -> gathered(delivery, children));
          }
        });
  }

  private void gathered(Delivery delivery, String reply) {
    if (!reply.startsWith("[")) {
      return;
    }
    simulation.count("queue: gathered");
    String[] outcomes = reply.substring(2, reply.length() - 2).split("] \\[", -1);
    List<String> children = childrenOf(delivery.job);
    for (int i = 0; i < CHILDREN; i++) {
      Job child = job(children.get(i));
      require(
          outcomes[i].endsWith("done " + child.name)
              || (outcomes[i].contains("dead") && !child.isDone),
          child,
          "has the outcome " + outcomes[i] + " when its parent continues");
    }
    send(
        delivery.command("Q.SLEEP", " nap 100"),
        state -> {
          if (state.endsWith("leased")) {
            complete(delivery);
          }
        });
  }

  private void complete(Delivery delivery) {
    Job job = delivery.job;
    send(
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
    simulation.awaitNo(this::backlog);
    boolean mayLackHistory = simulation.counts.containsKey("fault: full disks");
    Map<String, Integer> letters = new HashMap<>();
    for (String word : call("Q.PEEK " + dead + " 0 1000").split("payload ", -1)) {
      letters.merge(word.split(" ", -1)[0], 1, Integer::sum);
    }
    for (Job job : roots) {
      String result = call("Q.RESULT " + work + " " + job.name + " NOWAIT").split(" ", -1)[0];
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
