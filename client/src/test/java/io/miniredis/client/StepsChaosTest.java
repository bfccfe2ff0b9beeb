package io.miniredis.client;

import static io.miniredis.client.Outcome.State.CANCELLED;
import static io.miniredis.client.Outcome.State.DONE;
import static io.miniredis.client.Outcome.State.LOST;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Parents gather 100 children each in a replication group, while leaders and workers are killed,
 * jobs are cancelled, and a queue of children is deleted. Every parent ends, no child is put twice,
 * and no stored step runs again. {@code -Dsteps.parents=1000} is the long form.
 */
@Tag("slow")
class StepsChaosTest {
  private static final int PARENTS = Integer.getInteger("steps.parents", 20);
  private static final int CHILDREN = 100;
  private static final int FAULTS = Math.max(5, PARENTS / 25);
  private static final List<String> CHILD_QUEUES = List.of("kept", "deleted");

  private final Random random = new Random(Long.getLong("seed", 1));
  private final EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
  private final String uri =
      group.nodes().stream()
          .map(node -> "127.0.0.1:" + node.port())
          .collect(joining(",", "redis://", ""));

  /** Lets the children run in step with the faults, so that each of them hits running flows. */
  private final Semaphore permits = new Semaphore(0);

  private final Map<String, String> idsOfChildren = new ConcurrentHashMap<>(); // by payload
  private final Set<String> stored = ConcurrentHashMap.newKeySet();
  private final Set<String> completed = ConcurrentHashMap.newKeySet();
  private final Set<String> cancelled = ConcurrentHashMap.newKeySet();
  private final Set<Outcome.State> outcomes = ConcurrentHashMap.newKeySet();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyParentEndsAndNothingIsRepeated() throws Exception {
    List<MiniRedisQueues> programs = new ArrayList<>(List.of(startProgram(), startProgram()));
    try (group;
        MiniRedisQueues queues = MiniRedisQueues.connect(uri)) {
      Queue<String> parents = queues.queue("parents", Codec.string());
      parents.createOrAlter(QueueOptions.defaults().withMaxDeliveries(0));
      List<String> ids = new ArrayList<>();
      for (int fault = 0; fault < FAULTS; fault++) {
        if (fault % 5 >= 3) {
          group.execute("Q.CREATE", "deleted");
          group.execute("Q.PAUSE", "deleted"); // so that it has children to lose
        }
        while (ids.size() < PARENTS * (fault + 1) / FAULTS) {
          ids.add(parents.put(CHILD_QUEUES.get(ids.size() % 4 / 3)));
        }
        permits.release(PARENTS * CHILDREN / FAULTS / 3);
        Await.patiently("children to run", () -> permits.availablePermits() == 0);
        permits.release(PARENTS * CHILDREN / FAULTS / 4);
        strike(fault, queues, programs, ids.get(ids.size() - 1 - random.nextInt(3)));
      }
      permits.release(Integer.MAX_VALUE / 2);
      while (!parents.join(Duration.ofMillis(300))) {
        group.clock().advance(Duration.ofSeconds(10)); // for lost leases and lost children
      }

      assertThat(violations).isEmpty();
      assertThat(outcomes).containsExactlyInAnyOrder(DONE, CANCELLED, LOST);
      assertThat(ids).allMatch(id -> completed.contains(id) || cancelled.contains(id));
      assertThat(parents.admin().info().dead()).isZero();
      assertThat(queues.queue("kept", Codec.string()).admin().info().totalPut())
          .isLessThanOrEqualTo((long) CHILDREN * (PARENTS - PARENTS / 4));
      System.out.println(
          completed.size() + " parents completed, " + idsOfChildren.size() + " children ran");
    } finally {
      programs.forEach(MiniRedisQueues::close);
    }
  }

  private void strike(
      int fault, MiniRedisQueues queues, List<MiniRedisQueues> programs, String parent) {
    switch (fault % 5) {
      case 0 -> {
        MiniRedis leader = group.leader();
        leader.takeDown();
        queues.queue("parents", Codec.string()).size(); // waits for the next one
        leader.bringUp();
      }
      case 1 -> {
        programs.remove(0).close(); // acknowledges nothing more
        programs.add(startProgram());
      }
      case 2 -> {
        cancelled.add(parent);
        queues.queue("parents", Codec.string()).cancel(parent);
      }
      default -> {
        Queue<String> doomed = queues.queue("deleted", Codec.string());
        Await.patiently("children to remove", () -> doomed.size() > 0);
        group.execute(fault % 5 == 3 ? "DEL" : "Q.PURGE", "deleted");
        group.execute("Q.CREATE", "deleted");
        group.execute("Q.RESUME", "deleted");
      }
    }
  }

  private MiniRedisQueues startProgram() {
    MiniRedisQueues queues = MiniRedisQueues.connect(uri);
    Queue<String> parents = queues.queue("parents", Codec.string());
    Worker.builder(parents, job -> runParent(job, queues.queue(job.payload(), Codec.string())))
        .start();
    for (String name : CHILD_QUEUES) {
      Worker.builder(queues.queue(name, Codec.string()), Codec.string(), this::runChild)
          .concurrency(20)
          .start();
    }
    return queues;
  }

  private void runParent(Job<String> job, Queue<String> target) {
    Steps steps = job.steps();
    List<String> payloads = IntStream.range(0, CHILDREN).mapToObj(i -> job.id() + "/" + i).toList();
    step(job, steps, "before");
    List<Outcome<String>> children =
        steps.gatherSettled("children", Children.of(target, payloads, Codec.string()));
    step(job, steps, "after");
    for (int i = 0; i < CHILDREN; i++) {
      Outcome<String> child = children.get(i);
      outcomes.add(child.state());
      if ((child.isDone() || job.payload().equals("kept"))
          && !(child.isDone() && payloads.get(i).equals(child.orElseThrow()))) {
        violations.add("child " + payloads.get(i) + " has a wrong outcome: " + child);
      }
    }
    completed.add(job.id());
  }

  /** A worker that has lost its lease may run a step late, but cannot store it. */
  private void step(Job<String> job, Steps steps, String name) {
    String step = job.id() + " " + name;
    boolean[] ran = {false};
    steps.run(name, () -> ran[0] = true);
    if (ran[0] && !stored.add(step)) {
      violations.add("the step " + step + " ran and was stored twice");
    }
  }

  private String runChild(Job<String> job) throws InterruptedException {
    permits.acquire();
    String former = idsOfChildren.putIfAbsent(job.payload(), job.id());
    if (former != null && !former.equals(job.id())) {
      violations.add("child " + job.payload() + " was put as " + former + " and " + job.id());
    }
    return job.payload();
  }
}
