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
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  record Pdf(int size) {}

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

  private void failOnce(String name) throws IOException {
    calls.add(name);
    if (broken.add(name)) {
      throw new IOException("declined: " + name);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStepInAFinallyBlockMakesAFailureFinal(boolean inAnotherThread) throws Exception {
    String id =
        start(
            steps -> {
              Runnable pay =
                  () -> {
                    try {
                      steps.run("card", () -> failOnce("card"));
                    } finally {
                      steps.run("close", () -> calls.add("close"));
                    }
                  };
              return CompletableFuture.runAsync(
                      pay, inAnotherThread ? task -> new Thread(task).start() : Runnable::run)
                  .join();
            });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("declined");
    assertThat(parents.admin().info().delivered()).isOne();
    assertThatThrownBy(() -> parents.admin().retry(id)).hasMessageContaining("FROM card");
    assertThat(parents.admin().retryAllFrom("card")).isOne();
    assertThat(result(id)).isEqualTo("null");
    assertThat(calls).containsExactly("card", "close", "card", "close");
  }

  @Test
  void aReplayThrowsWhatTheFirstRunHasThrown() throws Exception {
    String id =
        start(
            steps -> {
              try {
                steps.run("pay", () -> steps.run("card", () -> failOnce("card")));
              } catch (StepFailedException e) {
                calls.add(
                    e.step() + " " + e.errorType() + " " + e.errorMessage() + " " + e.getCause());
              }
              steps.sleep("ship", Duration.ZERO);
              return "";
            });

    result(id);
    String seen = "pay java.io.IOException declined: card null";
    assertThat(calls).containsExactly("card", seen, seen);
  }

  @Test
  void theNextTaskOfAPoolMakesNoFailureFinal() throws Exception {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    String id =
        start(
            steps -> {
              Future<?> card = pool.submit(() -> steps.run("card", () -> failOnce("card")));
              pool.submit(() -> steps.run("beside", () -> calls.add("beside"))).get();
              return card.get();
            });

    result(id);
    pool.shutdown();
    assertThat(calls).containsExactly("card", "beside", "card");
  }

  @Test
  void norDoesTheNextElementOfAParallelStream() throws Exception {
    String id =
        start(
            steps ->
                IntStream.range(0, 20)
                    .parallel()
                    .mapToObj(
                        i ->
                            CompletableFuture.runAsync(
                                () -> steps.run("s" + i, () -> failOnce("s" + i)), Runnable::run))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList()
                    .size());

    assertThat(result(id)).isEqualTo("20");
    assertThat(calls).hasSize(40);
  }

  @Test
  void anInterruptionIsNoOutcome() throws Exception {
    String id =
        start(
            steps -> {
              try {
                return steps.run(
                    "card",
                    String.class,
                    () -> {
                      if (broken.add("card")) {
                        throw new InterruptedException();
                      }
                      return "paid";
                    });
              } finally {
                steps.run("close", () -> calls.add("close"));
              }
            });

    assertThat(result(id)).isEqualTo("paid");
    assertThat(calls).containsExactly("close");
  }

  @Test
  void thePolicyGetsTheOriginalAndTheRenewedAttempts() throws Exception {
    Handler<String> handler =
        job -> {
          for (String name : List.of("a", "b", "c", "d")) {
            parents.steps(job).run(name, () -> failOnce(name));
          }
          parents
              .steps(job)
              .run("parse", () -> calls.add("" + Integer.parseInt(call("parse", "x"))));
        };
    RetryPolicy policy = RetryPolicy.ofQueue().atMost(2).deadOn(NumberFormatException.class);
    workers.add(Worker.builder(parents, handler).retry(policy).start());
    String id = parents.put("");

    assertThatThrownBy(() -> result(id)).hasMessageContaining("NumberFormatException");
    assertThat(calls).hasSize(9).containsOnlyOnce("parse");
    assertThat(parents.admin().job(id).orElseThrow().failedStep()).contains("parse");
  }

  @Test
  void aBadValueIsCorrectedWithoutRepeatingTheStepsThatADeploymentHasAdded() throws Exception {
    AtomicBoolean deployed = new AtomicBoolean();
    startChildren();
    String id =
        start(
            steps -> {
              if (deployed.get()) {
                steps.run("added", () -> calls.add("added"));
                steps.gather("more", "children", List.of("child"));
              }
              return steps.await("approval", Page.class);
            });
    awaitSuspended();
    deployed.set(true);
    parents.send(id, "approval", "yes");

    assertThatThrownBy(() -> result(id)).hasMessageContaining("cannot decode step approval");
    assertThat(parents.admin().info().failed()).as("at once").isOne();
    assertThat(parents.send(id, "approval", new Page(1))).isFalse();
    parents.admin().retryFrom(id, "approval");
    parents.send(id, "approval", new Page(2));
    assertThat(result(id)).isEqualTo("Page[number=2]");
    assertThat(calls).containsExactly("added", "child");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void theFirstLinkStillWorksAfterAReminder(int days) throws Exception {
    Handler<String> handler =
        job -> calls.add("" + approval(parents.steps(job), job.id(), children));
    workers.add(Worker.builder(parents, handler).start());
    String id = parents.put("");
    awaitSuspended();
    server.clock().advance(DAY.multipliedBy(days));
    assertThat(children.admin().info().delayed()).isEqualTo(days == 0 ? 1 : 0);
    if (days > 0) {
      assertThat(children.get().payload()).isEqualTo(id);
    }

    assertThat(parents.send(id, "approval", "yes")).isTrue();
    parents.join();
    assertThat(calls).containsExactly("Optional[yes]");
    assertThat(children.admin().info().delayed()).isZero();
  }

  private static Optional<String> approval(Steps steps, String id, Queue<String> reminders) {
    PutOptions tomorrow = PutOptions.defaults().id("remind-" + id).delay(Duration.ofDays(1));
    steps.run("schedule-reminder", () -> reminders.put(id, tomorrow));
    Optional<String> answer = steps.await("approval", String.class, Duration.ofDays(3));
    steps.run("cancel-reminder", () -> reminders.cancel("remind-" + id));
    return answer;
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
        misuse("returned although its job has to wait in step x", StepsTest::swallow),
        misuse(
            "the steps x and y wait at the same time",
            steps ->
                CompletableFuture.supplyAsync(() -> swallow(steps)).join()
                    + steps.await("y", String.class)),
        misuse(
            "step y waits inside the work of another step",
            steps -> steps.run("x", String.class, () -> steps.await("y", String.class))),
        misuse("step x was refused", steps -> steps.await("x", String.class, Duration.ZERO)),
        misuse(
            "cannot encode a value of step x", steps -> steps.run("x", Object.class, Object::new)),
        misuse(
            "would exceed 16777216 bytes",
            steps -> steps.run("x", byte[].class, () -> new byte[16 << 20])),
        misuse(
            "at most 10000 children",
            steps -> steps.gather("x", "children", Collections.nCopies(10_001, ""), Void.class)),
        misuse(
            "can only have a group, a priority and headers",
            steps ->
                steps.gather(
                    "x",
                    List.of(Children.of("children", List.of(""), Void.class).options(delayed)))));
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
  void aStepInAFinallyBlockRunsOnceWhenTheWaitIsOver() throws Exception {
    String id =
        start(
            steps -> {
              try (AutoCloseable resource = () -> steps.run("close", () -> calls.add("close"))) {
                return steps.gather("x", "children", List.of("a"), String.class);
              } finally {
                steps.run("cleanup", () -> calls.add("cleanup"));
              }
            });
    awaitSuspended();
    startChildren();

    assertThat(result(id)).isEqualTo("[a]");
    assertThat(calls).containsExactly("a", "close", "cleanup");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSuspensionOrAFailureWaitsForAStepInAnotherThread(boolean fails) throws Exception {
    CountDownLatch paying = new CountDownLatch(1);
    CountDownLatch mayPay = new CountDownLatch(1);
    CompletableFuture<Thread> handler = new CompletableFuture<>();
    String id =
        start(
            steps -> {
              Steps.Action pay =
                  () -> {
                    paying.countDown();
                    Await.latch(mayPay);
                    steps.save("nested", call("pay", ""));
                  };
              CompletableFuture<Void> charge =
                  CompletableFuture.runAsync(() -> steps.run("charge", pay));
              paying.await();
              if (handler.complete(Thread.currentThread()) && fails) {
                throw new IOException("down");
              }
              steps.sleep("x", Duration.ZERO);
              return charge.join();
            });
    Await.until(
        "the end of the handler",
        () -> Arrays.toString(handler.join().getStackTrace()).contains("StepRunner.finish"));
    assertThat(parents.admin().info().delivered()).isOne();
    mayPay.countDown();

    assertThat(result(id)).isEqualTo("null");
    assertThat(calls).containsExactly("pay");
  }

  @Test
  void aJobWaitsForValuesAndKeepsOneThatComesEarly() throws Exception {
    String id =
        start(steps -> steps.await("first", Page.class, DAY) + steps.await("second", String.class));
    awaitSuspended();

    assertThat(parents.send(id, "second", "!")).isTrue();
    assertThat(parents.send(id, "second", "?")).isFalse();
    JobInfo<String> waiting = parents.admin().job(id).orElseThrow();
    assertThat(waiting.waitsFor()).contains(WaitReason.VALUE);
    assertThat(waiting.waitsIn()).contains("first");
    assertThat(waiting.sent()).containsExactly("second");
    assertThat(parents.admin().steps(id).get(0).ended()).isEmpty();
    parents.send(id, "first", new Page(1));

    assertThat(result(id)).isEqualTo("Optional[Page[number=1]]!");
    assertThatThrownBy(() -> parents.send("unknown", "first", ""))
        .isInstanceOf(NoSuchJobException.class);
    assertThatThrownBy(() -> parents.admin().steps("unknown"))
        .isInstanceOf(NoSuchJobException.class);
  }

  @Test
  void aWaitTimesOutAndStaysInTheHistory() throws Exception {
    String id =
        start(steps -> steps.await("first", Page.class, DAY) + steps.await("second", String.class));
    awaitSuspended();
    server.clock().advance(DAY);

    assertThatThrownBy(() -> parents.send(id, "first", "")).hasMessageStartingWith("TIMEDOUT");
    parents.send(id, "second", "");
    assertThat(result(id)).isEqualTo("Optional.empty");
    List<StepInfo> steps = parents.admin().steps(id);
    assertThat(steps)
        .map(step -> step.name() + " " + step.type() + " " + step.outcome())
        .containsExactly("first await timeout", "second await done");
    assertThat(
            Duration.between(steps.get(0).started(), steps.get(0).ended().orElseThrow())
                .plusSeconds(1))
        .isGreaterThan(DAY);
  }

  @Test
  void aGatherTimesOut() throws Exception {
    String id =
        start(
            steps -> {
              try {
                return steps.gather("x", "children", List.of("a"), String.class, DAY);
              } catch (ChildFailedException e) {
                return e.timedOut() + " " + e.step() + " " + e.queue();
              }
            });
    awaitSuspended();
    server.clock().advance(Duration.ofMinutes(2));
    assertThat(parents.admin().job(id).orElseThrow().noWorker()).contains("children");
    assertThat(parents.admin().info().noWorker()).isOne();
    server.clock().advance(DAY);

    assertThat(result(id)).isEqualTo("true x children");
    assertThat(children.size()).isZero();
  }

  @Test
  void aGatherReachesSeveralQueuesWithTheirOwnTypes() throws Exception {
    String id =
        start(
            steps ->
                steps
                    .gatherSettled(
                        "x",
                        List.of(
                            Children.of("children", List.of("a"), String.class),
                            Children.of("empty", List.of(), String.class),
                            Children.of("others", List.of("b", "c"), Page.class)),
                        DAY)
                    .stream()
                    .map(child -> child.queue() + " " + child.state() + " " + child.result())
                    .toList());
    Queue<String> others = queues.queue("others", Codec.string());
    children.taskDone(children.get(), new byte[] {'A'});
    others.taskDone(others.get(), JsonCodec.of(Page.class).encode(new Page(2)));
    server.clock().advance(DAY);

    assertThat(result(id))
        .isEqualTo(
            "[children DONE Optional[A], others DONE Optional[Page[number=2]],"
                + " others TIMEOUT Optional.empty]");
  }

  @Test
  void theResultsOfSeveralQueuesComeInTheOrderOfTheirPayloads() throws Exception {
    String id = start(steps -> render(steps, List.of("cover"), List.of("sales")));
    for (String name : List.of("charts", "pages")) {
      Queue<String> queue = queues.queue(name, Codec.string());
      queue.taskDone(queue.get(), JsonCodec.of(Pdf.class).encode(new Pdf(name.length())));
    }

    assertThat(result(id)).isEqualTo("[Pdf[size=5], Pdf[size=6]]");
  }

  private static List<Pdf> render(Steps steps, List<String> pages, List<String> charts) {
    Children<Pdf> text = Children.of("pages", pages, Pdf.class);
    Children<Pdf> figures = Children.of("charts", charts, Pdf.class);
    return steps.gather("render", List.of(text, figures), Duration.ofMinutes(10));
  }

  @Test
  void aGatherSaysThatItWaitsForRoom() throws Exception {
    children.create(QueueOptions.defaults().maxSize(1));
    children.put("first");
    String id = start(steps -> steps.gather("x", "children", List.of("a"), String.class));
    awaitSuspended();

    JobInfo<String> waiting = parents.admin().job(id).orElseThrow();
    assertThat(waiting.waitsFor()).contains(WaitReason.MAXSIZE);
    assertThat(waiting.fullQueue()).contains("children");
    assertThat(parents.admin().info().gathersWaiting()).isOne();
    startChildren();
    assertThat(result(id)).isEqualTo("[a]");
  }

  @Test
  void aRetryFromAStepKeepsTheEarlierOnes() throws Exception {
    broken.add("b");
    startChildren();
    String id =
        start(
            steps -> {
              steps.run("charge", () -> calls.add("charge"));
              try {
                return steps.gather("x", "children", List.of("a", "b"), String.class);
              } catch (ChildFailedException e) {
                steps.run("alert", () -> calls.add("alert"));
                throw new IOException(e);
              }
            });
    assertThatThrownBy(() -> result(id)).hasMessageContaining("broken");
    broken.clear();

    assertThat(parents.admin().job(id).orElseThrow().failedStep()).contains("x");
    assertThatThrownBy(() -> parents.admin().retry(id)).hasMessageContaining("FROM");
    assertThat(parents.admin().retryFrom(id, "x")).isTrue();
    assertThat(result(id)).isEqualTo("[a, b]");
    assertThat(calls).containsExactlyInAnyOrder("charge", "a", "b", "alert", "b");
  }

  @ParameterizedTest
  @CsvSource({"ab,ba", "ab,abc", "ab,''", "'',a"})
  void aReplayWithOtherChildrenNeverReturnsTheOldResults(String before, String after)
      throws Exception {
    AtomicBoolean deployed = new AtomicBoolean();
    startChildren();
    String id =
        start(
            steps -> {
              List<String> payloads =
                  (deployed.getAndSet(true) ? after : before)
                      .chars()
                      .mapToObj(Character::toString)
                      .toList();
              List<String> results = steps.gather("x", "children", payloads, String.class);
              steps.sleep("y", Duration.ZERO);
              return String.join("", results);
            });

    assertThatThrownBy(() -> result(id)).hasMessageContainingAll("step x was refused", "FROM");
    assertThat(parents.admin().retryAllFrom("x")).isOne();
    assertThat(result(id)).isEqualTo(after);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void interceptorsSeeChildrenOnceAndTheirTenantDoesNotOrderThem(int groupLeased) throws Exception {
    children.create(QueueOptions.defaults().groupLeased(groupLeased));
    queues.interceptPuts(
        put -> {
          calls.add(put.queue() + " " + put.isGather());
          return put.withOptions(put.options().group("acme").header("to", put.queue())).send();
        });
    String id = start(steps -> steps.gather("x", "children", List.of("a", "b"), String.class));
    awaitSuspended();

    List<Job<String>> both = children.getBatchNowait(2);
    assertThat(both).hasSize(2);
    assertThat(both.get(1).headers()).isEqualTo(Map.of("to", "children"));
    assertThat(both.get(1).group().orElse("none")).isEqualTo(groupLeased == 0 ? "acme" : "none");
    children.taskDone(both);
    assertThat(result(id)).isEqualTo("[null, null]");
    assertThat(calls).containsExactly("parents false", "children true");
  }

  @Test
  void anInterceptorCannotDropChildren() throws Exception {
    queues.interceptPuts(
        put -> put.isGather() ? CompletableFuture.completedFuture(List.of()) : put.send());
    String id = start(steps -> steps.gather("x", "children", List.of("a"), String.class));

    assertThatThrownBy(() -> result(id))
        .hasMessageContaining("has not sent the children of step x");
  }

  @Test
  void prefetchedJobsDoNotBeginAheadOfOneThatWakes() throws Exception {
    parents.putAll(Collections.nCopies(100, ""));
    Handler<String> handler =
        job -> {
          calls.add(job.id());
          if (job.id().equals("1")) {
            parents.steps(job).await("go", String.class);
          } else if (calls.size() == 2) {
            parents.send("1", "go", "");
          }
        };
    workers.add(Worker.builder(parents, handler).concurrency(1).prefetch(200).start());
    parents.join();

    assertThat(calls.lastIndexOf("1")).isEqualTo(2);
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
