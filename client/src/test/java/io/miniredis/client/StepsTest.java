package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class StepsTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final MiniRedis server = MiniRedis.builder().port(0).start();
  private final MiniRedisQueues queues = MiniRedisQueues.connect(server.uri());
  private final Queue<String> parents = queues.queue("parents", Codec.string());
  private final Queue<String> children = queues.queue("children", Codec.string());
  private final List<Worker> workers = new ArrayList<>();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Set<String> broken = ConcurrentHashMap.newKeySet();

  record Page(int number) {}

  interface Flow {
    Object run(Steps steps) throws Exception;
  }

  @BeforeEach
  void retryAtOnce() {
    parents.create(QueueOptions.defaults().backoff(Duration.ZERO).maxDeliveries(3));
  }

  @AfterEach
  void stop() {
    workers.forEach(Worker::close);
    queues.close();
    server.close();
  }

  /** Puts a parent, and starts a worker with one thread for it. */
  private String start(Flow flow) throws InterruptedException {
    ResultHandler<String, String> handler = job -> String.valueOf(flow.run(parents.steps(job)));
    workers.add(Worker.builder(parents, handler, Codec.string()).concurrency(1).start());
    return parents.put("parent");
  }

  /** The children repeat their payloads, unless those are {@link #broken}. */
  private void startChildren() {
    ResultHandler<String, String> handler =
        job -> {
          calls.add(job.payload());
          if (broken.contains(job.payload())) {
            throw new DoNotRetryException("broken");
          }
          return job.payload();
        };
    workers.add(Worker.builder(children, handler, Codec.string()).start());
  }

  private String result(String id) throws InterruptedException {
    return new String(parents.result(id, DAY).orElseThrow(), StandardCharsets.UTF_8);
  }

  private <T> T call(String name, T value) {
    calls.add(name);
    return value;
  }

  private void awaitSuspended() {
    Await.until("the suspension", () -> parents.admin().info().suspended() == 1);
  }

  @Test
  void aRetryRepeatsOnlyTheStepThatFailed() throws Exception {
    AtomicBoolean fails = new AtomicBoolean(true);
    String id =
        start(
            steps -> {
              List<Page> pages =
                  steps.list("list", Page.class, () -> call("list", List.of(new Page(1))));
              String nothing = steps.run("null", String.class, () -> call("null", null));
              String empty = steps.run("empty", String.class, () -> call("empty", ""));
              steps.run(
                  "send",
                  () -> {
                    if (call("send", fails.getAndSet(false))) {
                      throw new IOException("down");
                    }
                  });
              return pages + " " + nothing + " '" + empty + "'";
            });

    assertThat(result(id)).isEqualTo("[Page[number=1]] null ''");
    assertThat(calls).containsExactly("list", "null", "empty", "send", "send");
  }

  @Test
  void aRetryContinuesAtTheCursor() throws Exception {
    String id =
        start(
            steps -> {
              for (int row = steps.load("row", Integer.class).orElse(0); row < 4; row++) {
                calls.add("row " + row);
                if (calls.size() == 3) {
                  throw new IOException("down");
                }
                steps.save("row", row + 1);
              }
              return steps.load("row", Integer.class);
            });

    assertThat(result(id)).isEqualTo("Optional[4]");
    assertThat(calls).containsExactly("row 0", "row 1", "row 2", "row 2", "row 3");
  }

  @Test
  void aGatherReturnsAllResultsInOrder() throws Exception {
    List<Page> pages = IntStream.range(0, 1001).mapToObj(Page::new).toList();
    startChildren();

    String id =
        start(
            steps ->
                steps.gather("none", "children", List.of(), Page.class).isEmpty()
                    && steps.gather("all", "children", pages, Page.class).equals(pages));

    assertThat(result(id)).isEqualTo("true");
    assertThat(calls).hasSize(1001);
  }

  @Test
  void childrenGatherInTheirParentsQueueWithOneThread() throws Exception {
    Queue<Integer> numbers = queues.queue("fibonacci", JsonCodec.of(Integer.class));
    ResultHandler<Integer, Integer> fibonacci =
        job -> {
          int n = job.payload();
          List<Integer> parts = n < 2 ? List.of() : List.of(n - 1, n - 2);
          List<Integer> sums = numbers.steps(job).gather("sum", "fibonacci", parts, Integer.class);
          return n < 2 ? n : sums.get(0) + sums.get(1);
        };
    workers.add(
        Worker.builder(numbers, fibonacci, JsonCodec.of(Integer.class)).concurrency(1).start());

    assertThat(numbers.result(numbers.put(6), DAY)).contains(new byte[] {'8'});
  }

  @Test
  void aFailedChildMakesItsParentDeadAndOnlyItIsRepeated() throws Exception {
    broken.add("b");
    startChildren();
    String id = start(steps -> steps.gather("x", "children", List.of("a", "b"), String.class));

    assertThatThrownBy(() -> result(id))
        .hasFieldOrPropertyWithValue("state", JobState.DEAD)
        .hasMessageContaining("1 of 2 children failed in step x; in queue children, job 2 is dead")
        .hasMessageEndingWith("broken");
    assertThat(parents.admin().info().failed()).as("at once").isOne();

    broken.clear();
    parents.admin().retry(id);
    assertThat(result(id)).isEqualTo("[a, b]");
    assertThat(calls).containsExactlyInAnyOrder("a", "b", "b");
  }

  @Test
  void aSettledGatherReturnsHowEachChildHasEnded() throws Exception {
    List<String> payloads = List.of("a", "b", "c", "d");
    String id = start(steps -> steps.gatherSettled("x", "children", payloads, String.class));
    awaitSuspended();

    children.taskDone(children.get());
    children.fail(children.get(), FailOptions.defaults().deadNow().error("why\n\tat trace"));
    children.cancel("3");
    server.execute("DEL", "children");
    server.clock().advance(Duration.ofSeconds(11));

    assertThat(result(id))
        .isEqualTo("[job 1 is done, job 2 is dead: why, job 3 is cancelled, job 4 is lost]");
  }

  @Test
  void theServersClockEndsASleep() throws Exception {
    String id =
        start(
            steps -> {
              try {
                steps.sleep("trial", DAY.multipliedBy(30));
              } catch (JobSuspension e) {
                throw new IllegalStateException("as a proxy wraps it", e);
              }
              return "awake";
            });
    awaitSuspended();

    server.clock().advance(DAY.multipliedBy(29));
    assertThat(parents.admin().info().suspended()).isOne();
    server.clock().advance(DAY);

    assertThat(result(id)).isEqualTo("awake");
    assertThat(parents.admin().info().failed()).isZero();
  }

  private static Arguments misuse(String error, Flow flow) {
    return Arguments.of(error, flow);
  }

  private static Object swallow(Steps steps) {
    try {
      steps.gather("x", "children", List.of("a"));
    } catch (Throwable everything) {
      return "went on";
    }
    return "";
  }

  static Stream<Arguments> misuses() {
    PutOptions delayed = PutOptions.defaults().delay(DAY);
    return Stream.of(
        misuse(
            "two steps have the name x",
            steps -> steps.run("x", String.class, () -> "") + steps.load("x", String.class)),
        misuse("must have from 1 to 512 bytes", steps -> steps.load("", String.class)),
        misuse("has an unpaired surrogate", steps -> steps.load("\ud800", String.class)),
        misuse(
            "a payload of step x is null",
            steps -> steps.gather("x", "children", Collections.singleton(null), Void.class)),
        misuse("went on although its job has to wait in step x", StepsTest::swallow),
        misuse(
            "went on although its job has to wait in step x",
            steps -> swallow(steps) + steps.run("y", String.class, () -> "")),
        misuse(
            "cannot encode a value of step x", steps -> steps.run("x", Object.class, Object::new)),
        misuse(
            "would exceed 16777216 bytes",
            steps -> steps.run("x", byte[].class, () -> new byte[16 << 20])),
        misuse(
            "at most 10000 children",
            steps -> steps.gather("x", "children", Collections.nCopies(10_001, ""), Void.class)),
        misuse(
            "can only have a group and a priority",
            steps -> steps.gather("x", "children", List.of(""), Void.class, delayed)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("misuses")
  void misuseMakesTheJobDeadAtOnce(String error, Flow flow) throws Exception {
    String id = start(flow);

    assertThatThrownBy(() -> result(id))
        .hasFieldOrPropertyWithValue("state", JobState.DEAD)
        .hasMessageContaining(error);
    assertThat(parents.admin().info().delivered()).isOne();
    assertThat(children.size()).isZero();
  }

  @Test
  void aValueThatNoLongerDecodesIsRetriedAndNeverComputedAgain() throws Exception {
    String id =
        start(
            steps -> {
              if (calls.isEmpty()) {
                steps.run("plan", String.class, () -> call("old", "text"));
                throw new IOException("a deployment");
              }
              return steps.run("plan", Page.class, () -> call("new", new Page(1)));
            });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("cannot decode step plan of job 1");
    assertThat(parents.admin().info().delivered()).isEqualTo(3);
    assertThat(calls).containsExactly("old");
  }

  @Test
  void aFullServerPostponesTheGather() throws Exception {
    server.faults().on("Q.GATHER").error("OOM command not allowed");
    startChildren();
    String id = start(steps -> steps.gather("x", "children", List.of("a"), String.class));
    Await.until("the postponement", () -> parents.admin().info().delayed() == 1);

    server.faults().clear();

    assertThat(result(id)).isEqualTo("[a]");
    assertThat(parents.admin().info().failed()).isZero();
  }

  @Test
  void stepsNeedAWorkerOfSingleLeasedJobs() throws Exception {
    parents.put("by hand");
    Job<String> job = parents.get();
    assertThatIllegalStateException().isThrownBy(() -> parents.steps(job));

    children.create(QueueOptions.defaults().lease(Duration.ZERO));
    Handler<String> handler =
        each -> {
          try {
            parents.steps(each);
          } catch (DoNotRetryException e) {
            calls.add(e.getMessage());
          }
        };
    workers.add(Worker.builder(children, handler).start());
    workers.add(
        Worker.batchBuilder(parents, 2, Duration.ZERO, batch -> handler.handle(batch.jobs().get(0)))
            .start());
    children.put("a");
    parents.put("b");

    Await.until("both", () -> calls.size() == 2);
    assertThat(calls.toString()).contains("steps need a lease", "batches cannot use steps");
  }
}
