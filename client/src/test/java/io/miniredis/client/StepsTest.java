package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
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
    parents.create(QueueOptions.defaults().withBackoff(Duration.ZERO).withMaxDeliveries(3));
  }

  @AfterEach
  void stop() {
    workers.forEach(Worker::close);
    queues.close();
    server.close();
  }

  /** Puts a parent, and starts a worker with one thread for it. */
  private String start(Flow flow) throws InterruptedException {
    ResultHandler<String, String> handler = job -> String.valueOf(flow.run(job.steps()));
    workers.add(Worker.builder(parents, Codec.string(), handler).concurrency(1).start());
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
    workers.add(Worker.builder(children, Codec.string(), handler).start());
  }

  private String result(String id) throws InterruptedException {
    return parents.result(id, Codec.string(), DAY).orElseThrow();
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
        start(steps -> {
          List<Page> pages =
              steps.run(
                  "list", JsonCodec.listOf(Page.class), () -> call("list", List.of(new Page(1))));
          String nothing = steps.run("null", Codec.string(), () -> call("null", null));
          String empty = steps.run("empty", Codec.string(), () -> call("empty", ""));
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

  private void declineOnce(String name) {
    calls.add(name);
    if (broken.add(name)) {
      throw new IllegalStateException("a wrapper", new DoNotRetryException("declined: " + name));
    }
  }

  private void failOnce(String name) throws IOException {
    calls.add(name);
    if (broken.add(name)) {
      throw new IOException("declined: " + name);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStepInAFinallyBlockRunsOnlyAfterTheRetry(boolean inAnotherThread) throws Exception {
    String id =
        start(steps -> {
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

    result(id);
    assertThat(calls).containsExactly("card", "card", "close");
  }

  @Test
  void aJobThatDiedOfAStoredFailureIsRetriedOnlyFromThatStep() throws Exception {
    String id =
        start(steps -> {
          steps.run("card", () -> declineOnce("card"));
          return null;
        });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("declined");
    assertThat(parents.admin().info().totalDelivered()).isOne();
    assertThatThrownBy(() -> parents.admin().retry(id)).hasMessageContaining("FROM card");
    assertThat(parents.admin().retryAllFrom("card")).isOne();
    assertThat(result(id)).isEqualTo("null");
    assertThat(calls).containsExactly("card", "card");
  }

  @Test
  void aReplayThrowsWhatTheFirstRunHasThrown() throws Exception {
    String id =
        start(steps -> {
          try {
            steps.run("pay", () -> steps.run("card", () -> declineOnce("card")));
          } catch (StepFailedException e) {
            calls.add(e.step() + " " + e.errorType() + " " + e.errorMessage() + " " + e.getCause());
          }
          steps.sleep("ship", Duration.ZERO);
          return "";
        });

    result(id);
    String seen = "pay io.miniredis.client.DoNotRetryException declined: card null";
    assertThat(calls).containsExactly("card", seen, seen);
  }

  @Test
  void noStepBeginsAfterATransientFailure() throws Exception {
    ExecutorService pool = Executors.newSingleThreadExecutor();
    String id =
        start(steps -> {
          Future<?> card = pool.submit(() -> steps.run("card", () -> failOnce("card")));
          pool.submit(() -> steps.run("beside", () -> calls.add("beside"))).get();
          return card.get();
        });

    result(id);
    pool.shutdown();
    assertThat(calls).containsExactly("card", "card", "beside");
  }

  @Test
  void eachStepOfAParallelStreamIsRetried() throws Exception {
    parents.createOrAlter(QueueOptions.defaults().withMaxDeliveries(21));
    String id =
        start(steps ->
            IntStream.range(0, 20)
                .parallel()
                .mapToObj(i ->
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
  void anInterruptedStepIsRetried() throws Exception {
    String id =
        start(steps ->
            steps.run(
                "card",
                Codec.string(),
                () -> {
                  if (broken.add("card")) {
                    throw new InterruptedException();
                  }
                  return "paid";
                }));

    assertThat(result(id)).isEqualTo("paid");
  }

  /** Returns a thread once it is in a step that only an interrupt ends. */
  private Thread hangingStep(Steps steps) throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    Steps.Action work =
        () -> {
          calls.add("card");
          begun.countDown();
          new CountDownLatch(1).await();
        };
    Thread thread = new Thread(new FutureTask<>(() -> steps.run("card", work), null));
    thread.start();
    begun.await();
    return thread;
  }

  private static void interrupt(Thread thread) throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  @Test
  void interruptingAStepFailsTheDeliveryBeforeAFallback() throws Exception {
    String id =
        start(steps -> {
          interrupt(hangingStep(steps));
          return steps.run("invoice", Codec.string(), () -> call("invoice", ""));
        });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("InterruptedException");
    assertThat(calls).containsExactly("card", "card", "card");
  }

  @Test
  void workMayLeaveTheThreadOfItsHandlerInterrupted() throws Exception {
    String id =
        start(steps -> {
          steps.run("card", () -> Thread.currentThread().interrupt());
          return steps.run("receipt", Codec.string(), () -> "sent");
        });

    assertThat(result(id)).isEqualTo("sent");
    assertThat(parents.admin().info().totalFailed()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStepThatIgnoresItsInterruptIsStoredAndGetsNoFallback(boolean endsBeforeTheFallback)
      throws Exception {
    Semaphore reply = new Semaphore(0);
    Steps.Action charge =
        () -> {
          calls.add("card");
          reply.acquireUninterruptibly();
        };
    String id =
        start(steps -> {
          FutureTask<String> card = new FutureTask<>(() -> steps.run("card", charge), "paid");
          Thread thread = new Thread(card);
          thread.start();
          if (!broken.add("times out once")) {
            return card.get();
          }
          Await.until("the charge", () -> !calls.isEmpty());
          card.cancel(true);
          Await.until("the cleared flag", () -> !thread.isInterrupted());
          if (endsBeforeTheFallback) {
            reply.release();
            thread.join();
          }
          try {
            return steps.run("invoice", Codec.string(), () -> call("invoice", ""));
          } finally {
            reply.release();
          }
        });

    assertThat(result(id)).isEqualTo("paid");
    assertThat(calls).containsExactly("card");
  }

  @ParameterizedTest
  @ValueSource(strings = {"returns", "throws", "waits", "is itself a step"})
  void swallowingATransientFailureOnlyFailsThatDelivery(String catcher) throws Exception {
    Flow pay =
        steps -> {
          try {
            steps.run("card", () -> failOnce("card"));
            return "paid";
          } catch (Throwable everything) {
            if (catcher.equals("throws")) {
              throw new DoNotRetryException("gave up");
            } else if (catcher.equals("waits")) {
              steps.sleep("later", DAY);
            }
            return "unpaid";
          }
        };
    String id =
        start(
            catcher.endsWith("step")
                ? steps -> steps.run("pay", Codec.string(), () -> "" + pay.run(steps))
                : pay);

    assertThat(result(id)).isEqualTo("paid");
    assertThat(parents.admin().info().totalFailed()).isOne();
  }

  @Test
  void retryLaterInAStepUsesNoAttemptAlthoughItsSiblingIsInterrupted() throws Exception {
    String id =
        start(steps -> {
          Thread sibling = hangingStep(steps);
          try {
            return steps.run(
                "stock",
                Codec.string(),
                () -> {
                  throw new RetryLaterException(DAY);
                });
          } finally {
            interrupt(sibling);
          }
        });

    Await.until("the delay", () -> parents.admin().info().delayed() == 1);
    assertThat(parents.admin().job(id).orElseThrow().deliveries()).isZero();
  }

  @Test
  void aDelayThatHasPassedMeansNow() throws Exception {
    Duration passed = Duration.ofMillis(-2);
    children.put("put", PutOptions.defaults().withDelay(passed));
    children.fail(children.getNowait(), FailOptions.defaults().withDelay(passed));
    String later = children.put("updated", PutOptions.defaults().withDelay(DAY));
    children.update(later, job -> job.delay(passed));
    assertThat(children.admin().info().ready()).isEqualTo(2);

    String id =
        start(steps -> {
          steps.sleep("nap", passed);
          assertThat(steps.await("late", Codec.string(), passed).isDone()).isFalse();
          if (broken.add("once")) {
            throw RetryLaterException.pauseQueue(passed);
          }
          return "done";
        });
    assertThat(result(id)).isEqualTo("done");
  }

  @Test
  void eachFallbackHasItsOwnAttemptsAndTheFlowStillEnds() throws Exception {
    String id =
        start(steps -> {
          for (String channel : List.of("sms", "mail")) {
            try {
              return steps.run(
                  channel,
                  Codec.string(),
                  () -> {
                    calls.add(channel + steps.attempt());
                    throw steps.attempt() < 3
                        ? new IllegalStateException()
                        : new DoNotRetryException("down");
                  });
            } catch (StepFailedException e) {
              // the next channel
            }
          }
          calls.add("none" + steps.attempt());
          throw new IllegalStateException("no channel");
        });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("no channel");
    assertThat(String.join(" ", calls))
        .isEqualTo("sms1 sms2 sms3 mail1 mail2 mail3 none1 none2 none3");
  }

  @Test
  void thePolicyGetsTheOriginalAndTheRenewedAttempts() throws Exception {
    Handler<String> handler =
        job -> {
          for (String name : List.of("a", "b", "c", "d")) {
            job.steps().run(name, () -> failOnce(name));
          }
          job.steps().run("parse", () -> calls.add("" + Integer.parseInt(call("parse", "x"))));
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
        start(steps -> {
          if (deployed.get()) {
            steps.run("added", () -> calls.add("added"));
            steps.gather("more", Children.of(children, List.of("child")));
          }
          return steps.await("approval", JsonCodec.of(Page.class));
        });
    awaitSuspended();
    deployed.set(true);
    parents.send(id, "approval", "yes", Codec.string());

    assertThatThrownBy(() -> result(id)).hasMessageContaining("cannot decode step approval");
    assertThat(parents.admin().info().totalFailed()).as("at once").isOne();
    assertThat(parents.send(id, "approval", new Page(1), JsonCodec.of(Page.class)))
        .isEqualTo(SendResult.ALREADY_SENT);
    parents.admin().retryFrom(id, "approval");
    parents.send(id, "approval", new Page(2), JsonCodec.of(Page.class));
    assertThat(result(id)).isEqualTo("Page[number=2]");
    assertThat(calls).containsExactly("added", "child");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void anApprovalIsAcceptedBeforeAndAfterItsReminder(int days) throws Exception {
    Handler<String> handler =
        job -> calls.add("" + approval(job.steps(), job.id(), children).orElseThrow());
    workers.add(Worker.builder(parents, handler).start());
    String id = parents.put("");
    awaitSuspended();
    server.clock().advance(DAY.multipliedBy(days));
    assertThat(children.admin().info().delayed()).isEqualTo(days == 0 ? 1 : 0);
    if (days > 0) {
      assertThat(children.get().payload()).isEqualTo(id);
    }

    assertThat(parents.send(id, "approval", "yes", Codec.string())).isEqualTo(SendResult.ACCEPTED);
    parents.join();
    assertThat(calls).containsExactly("yes");
    assertThat(children.admin().info().delayed()).isZero();
  }

  private static Outcome<String> approval(Steps steps, String id, Queue<String> reminders) {
    PutOptions tomorrow =
        PutOptions.defaults().withId("remind-" + id).withDelay(Duration.ofDays(1));
    steps.run("schedule-reminder", () -> reminders.put(id, tomorrow));
    Outcome<String> answer = steps.await("approval", Codec.string(), Duration.ofDays(3));
    steps.run("cancel-reminder", () -> reminders.cancel("remind-" + id));
    return answer;
  }

  @Test
  void aRetryContinuesAtTheCursor() throws Exception {
    String id =
        start(steps -> {
          for (int row = steps.load("row", JsonCodec.of(Integer.class)).orElse(0); row < 4; row++) {
            calls.add("row " + row);
            if (calls.size() == 3) {
              throw new IOException("down");
            }
            steps.save("row", row + 1, JsonCodec.of(Integer.class));
          }
          return steps.load("row", JsonCodec.of(Integer.class));
        });

    assertThat(result(id)).isEqualTo("Optional[4]");
    assertThat(calls).containsExactly("row 0", "row 1", "row 2", "row 2", "row 3");
  }

  @Test
  void aGatherReturnsAllResultsInOrder() throws Exception {
    List<Page> pages = IntStream.range(0, 1001).mapToObj(Page::new).toList();
    startChildren();

    String id =
        start(steps ->
            steps.gather("none", children, List.of(), JsonCodec.of(Page.class)).isEmpty()
                && steps
                    .gather(
                        "all",
                        queues.queue("children", JsonCodec.of(Page.class)),
                        pages,
                        JsonCodec.of(Page.class))
                    .equals(pages));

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
          List<Integer> sums =
              job.steps().gather("sum", numbers, parts, JsonCodec.of(Integer.class));
          return n < 2 ? n : sums.get(0) + sums.get(1);
        };
    workers.add(
        Worker.builder(numbers, JsonCodec.of(Integer.class), fibonacci).concurrency(1).start());

    assertThat(numbers.result(numbers.put(6), Codec.bytes(), DAY).orElseThrow())
        .isEqualTo(new byte[] {'8'});
  }

  @Test
  void aFailedChildMakesItsParentDeadAndOnlyItIsRepeated() throws Exception {
    broken.add("b");
    startChildren();
    String id = start(steps -> steps.gather("x", children, List.of("a", "b"), Codec.string()));

    assertThatThrownBy(() -> result(id))
        .hasMessageContaining(" is dead")
        .hasMessageContaining("1 of 2 children failed in step x; in queue children, job 2 is dead")
        .hasMessageEndingWith("broken");
    assertThat(parents.admin().info().totalFailed()).as("at once").isOne();

    broken.clear();
    parents.admin().retry(id);
    assertThat(result(id)).isEqualTo("[a, b]");
    assertThat(calls).containsExactlyInAnyOrder("a", "b", "b");
  }

  @Test
  void aSettledGatherReturnsHowEachChildHasEnded() throws Exception {
    List<String> payloads = List.of("a", "b", "c", "d");
    String id =
        start(steps -> steps.gatherSettled("x", Children.of(children, payloads, Codec.string())));
    awaitSuspended();

    children.taskDone(children.get());
    children.fail(
        children.get(), FailOptions.defaults().withoutRetry().withError("why\n\tat trace"));
    children.cancel("3");
    server.execute("DEL", "children");
    server.clock().advance(Duration.ofSeconds(11));

    assertThat(result(id))
        .isEqualTo("[job 1 is done, job 2 is dead: why, job 3 is cancelled, job 4 is lost]");
  }

  @Test
  void theServersClockEndsASleep() throws Exception {
    String id =
        start(steps -> {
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
    assertThat(parents.admin().info().totalFailed()).isZero();
  }

  private static Arguments misuse(String error, BiFunction<Steps, Queue<String>, Object> flow) {
    return Arguments.of(error, flow);
  }

  private static Object swallow(Steps steps, Queue<String> children) {
    try {
      steps.gather("x", Children.of(children, List.of("a")));
    } catch (Throwable everything) {
      return "went on";
    }
    return "";
  }

  static Stream<Arguments> misuses() {

    return Stream.of(
        misuse(
            "two steps have the name x",
            (steps, children) ->
                steps.run("x", Codec.string(), () -> "") + steps.load("x", Codec.string())),
        misuse(
            "must have from 1 to 512 bytes", (steps, children) -> steps.load("", Codec.string())),
        misuse(
            "has an unpaired surrogate", (steps, children) -> steps.load("\ud800", Codec.string())),
        misuse(
            "step x cannot encode a payload for queue children: it is null",
            (steps, children) ->
                steps.gather("x", children, Collections.singleton(null), Codec.bytes())),
        misuse("returned although its job has to wait in step x", StepsTest::swallow),
        misuse(
            "the steps x and y wait at the same time",
            (steps, children) ->
                CompletableFuture.supplyAsync(() -> swallow(steps, children)).join()
                    + steps.await("y", Codec.string())),
        misuse(
            "step y waits inside the work of another step",
            (steps, children) ->
                steps.run("x", Codec.string(), () -> steps.await("y", Codec.string()))),
        misuse(
            "step x was refused",
            (steps, children) -> {
              steps.sleep("x", DAY.multipliedBy(40_000));
              return "";
            }),
        misuse(
            "cannot encode a value of step x",
            (steps, children) -> steps.run("x", JsonCodec.of(Object.class), Object::new)),
        misuse(
            "would exceed 16777216 bytes",
            (steps, children) -> steps.run("x", Codec.bytes(), () -> new byte[16 << 20])),
        misuse(
            "at most 10000 children",
            (steps, children) ->
                steps.gather("x", children, Collections.nCopies(10_001, ""), Codec.bytes())));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("misuses")
  void misuseMakesTheJobDeadAtOnce(String error, BiFunction<Steps, Queue<String>, Object> flow)
      throws Exception {
    String id = start(steps -> flow.apply(steps, children));

    assertThatThrownBy(() -> result(id))
        .hasMessageContaining(" is dead")
        .hasMessageContaining(error);
    assertThat(parents.admin().info().totalDelivered()).isOne();
    assertThat(children.size()).isZero();
  }

  @Test
  void aValueThatNoLongerDecodesIsRetriedAndNeverComputedAgain() throws Exception {
    String id =
        start(steps -> {
          if (calls.isEmpty()) {
            steps.run("plan", Codec.string(), () -> call("old", "text"));
            throw new IOException("a deployment");
          }
          return steps.run("plan", JsonCodec.of(Page.class), () -> call("new", new Page(1)));
        });

    assertThatThrownBy(() -> result(id)).hasMessageContaining("cannot decode step plan of job 1");
    assertThat(parents.admin().info().totalDelivered()).isEqualTo(3);
    assertThat(calls).containsExactly("old");
  }

  @Test
  void aStepInAFinallyBlockRunsOnceWhenTheWaitIsOver() throws Exception {
    String id =
        start(steps -> {
          try (AutoCloseable resource = () -> steps.run("close", () -> calls.add("close"))) {
            return steps.gather("x", children, List.of("a"), Codec.string());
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
        start(steps -> {
          Steps.Action pay =
              () -> {
                paying.countDown();
                Await.latch(mayPay);
                steps.save("nested", call("pay", ""), Codec.string());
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
    assertThat(parents.admin().info().totalDelivered()).isOne();
    mayPay.countDown();

    assertThat(result(id)).isEqualTo("null");
    assertThat(calls).containsExactly("pay");
  }

  @Test
  void aJobWaitsForValuesAndKeepsOneThatComesEarly() throws Exception {
    String id =
        start(steps ->
            steps.await("first", JsonCodec.of(Page.class), DAY).orElseThrow()
                + steps.await("second", Codec.string()));
    awaitSuspended();

    assertThat(parents.send(id, "second", "!", Codec.string())).isEqualTo(SendResult.ACCEPTED);
    assertThat(parents.send(id, "second", "!", Codec.string()))
        .as("a repetition")
        .isEqualTo(SendResult.ACCEPTED);
    assertThat(parents.send(id, "second", "?", Codec.string())).isEqualTo(SendResult.ALREADY_SENT);
    JobInfo<String> waiting = parents.admin().job(id).orElseThrow();
    assertThat(waiting.waitsFor()).contains(WaitReason.VALUE);
    assertThat(waiting.waitsIn()).contains("first");
    assertThat(waiting.sent()).containsExactly("second");
    assertThat(parents.admin().steps(id).get(0).ended()).isEmpty();
    parents.send(id, "first", new Page(1), JsonCodec.of(Page.class));

    assertThat(result(id)).isEqualTo("Page[number=1]!");
    assertThat(parents.send("unknown", "first", "", Codec.string()))
        .isEqualTo(SendResult.NO_SUCH_JOB);
    assertThatThrownBy(() -> parents.admin().steps("unknown"))
        .isInstanceOf(NoSuchJobException.class);
  }

  @Test
  void aWaitTimesOutAndStaysInTheHistory() throws Exception {
    String id =
        start(steps ->
            steps.await("first", JsonCodec.of(Page.class), DAY).state()
                + steps.await("second", Codec.string()));
    awaitSuspended();
    server.clock().advance(DAY.plusMillis(1));
    assertThat(parents.send(id, "first", "", Codec.string())).isEqualTo(SendResult.TOO_LATE);
    parents.send(id, "second", "", Codec.string());
    assertThat(result(id)).isEqualTo("TIMEOUT");
    List<StepInfo> steps = parents.admin().steps(id);
    assertThat(steps)
        .map(step -> step.name() + " " + step.type() + " " + step.state())
        .containsExactly("first AWAIT TIMEOUT", "second AWAIT DONE");
    assertThat(
            Duration.between(steps.get(0).started(), steps.get(0).ended().orElseThrow())
                .plusSeconds(1))
        .isGreaterThan(DAY);
  }

  @Test
  void aGatherTimesOut() throws Exception {
    String id =
        start(steps -> {
          try {
            return steps
                .gatherSettled("x", Children.of(children, List.of("a"), Codec.string()), DAY)
                .get(0)
                .orElseThrow();
          } catch (ChildFailedException e) {
            return e.getMessage().endsWith("timed out") + " " + e.step() + " " + e.queue();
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
        start(steps ->
            steps
                .gatherSettled(
                    "x",
                    Children.<Object>concat(
                        List.of(
                            Children.of(children, List.of("a"), Codec.string()),
                            Children.of(
                                queues.queue("empty", Codec.string()), List.of(), Codec.string()),
                            Children.of(
                                queues.queue("others", Codec.string()),
                                List.of("b", "c"),
                                JsonCodec.of(Page.class)))),
                    DAY)
                .stream()
                .map(child ->
                    child.queue()
                        + " "
                        + child.state()
                        + (child.isDone() ? " " + child.orElseThrow() : ""))
                .toList());
    Queue<String> others = queues.queue("others", Codec.string());
    children.taskDone(children.get(), new byte[] {'A'}, Codec.bytes());
    others.taskDone(others.get(), JsonCodec.of(Page.class).encode(new Page(2)), Codec.bytes());
    server.clock().advance(DAY);

    assertThat(result(id))
        .isEqualTo("[children DONE A, others DONE Page[number=2]," + " others TIMEOUT]");
  }

  @Test
  void theResultsOfSeveralQueuesComeInTheOrderOfTheirPayloads() throws Exception {
    String id = start(steps -> render(steps, List.of("cover"), List.of("sales")));
    for (String name : List.of("charts", "pages")) {
      Queue<String> queue = queues.queue(name, Codec.string());
      queue.taskDone(
          queue.get(), JsonCodec.of(Pdf.class).encode(new Pdf(name.length())), Codec.bytes());
    }

    assertThat(result(id)).isEqualTo("[Pdf[size=5], Pdf[size=6]]");
  }

  private List<Pdf> render(Steps steps, List<String> texts, List<String> figures) {
    Queue<String> pages = queues.queue("pages", Codec.string());
    Queue<String> charts = queues.queue("charts", Codec.string());
    Codec<Pdf> pdf = JsonCodec.of(Pdf.class);
    Children<Pdf> all =
        Children.concat(List.of(Children.of(pages, texts, pdf), Children.of(charts, figures, pdf)));
    List<Outcome<Pdf>> parts = steps.gatherSettled("render", all, Duration.ofMinutes(10));
    return parts.stream().map(Outcome::orElseThrow).toList();
  }

  @Test
  void aGatherSaysThatItWaitsForRoom() throws Exception {
    children.create(QueueOptions.defaults().withMaxSize(1));
    children.put("first");
    String id = start(steps -> steps.gather("x", children, List.of("a"), Codec.string()));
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
        start(steps -> {
          steps.run("charge", () -> calls.add("charge"));
          try {
            return steps.gather("x", children, List.of("a", "b"), Codec.string());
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
        start(steps -> {
          List<String> payloads =
              (deployed.getAndSet(true) ? after : before)
                  .chars()
                  .mapToObj(Character::toString)
                  .toList();
          List<String> results = steps.gather("x", children, payloads, Codec.string());
          steps.sleep("y", Duration.ZERO);
          return String.join("", results);
        });

    assertThatThrownBy(() -> result(id)).hasMessageContainingAll("step x was refused", "FROM");
    assertThat(parents.admin().retryAllFrom("x")).isOne();
    assertThat(result(id)).isEqualTo(after);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void interceptorsSeeChildrenOnceAndAnInheritedGroupDoesNotSerializeThem(int groupLeased)
      throws Exception {
    children.create(QueueOptions.defaults().withGroupLeased(groupLeased));
    queues.interceptPuts(put -> {
      calls.add(put.queue() + " " + put.isGather());
      return put.withOptions(put.options().withGroup("acme").withHeader("to", put.queue())).send();
    });
    String id = start(steps -> steps.gather("x", children, List.of("a", "b"), Codec.string()));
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
    String id = start(steps -> steps.gather("x", children, List.of("a"), Codec.string()));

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
            job.steps().await("go", Codec.string());
          } else if (calls.size() == 2) {
            parents.send("1", "go", "", Codec.string());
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
    assertThatIllegalStateException().isThrownBy(() -> job.steps());

    children.create(QueueOptions.defaults().withLease(Duration.ZERO));
    Handler<String> handler =
        each -> {
          try {
            each.steps();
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

  @Test
  void anInterceptorCannotDelayChildren() throws Exception {
    queues.interceptPuts(
        put -> (put.isGather() ? put.withOptions(put.options().withDelay(DAY)) : put).send());
    String id = start(steps -> steps.gather("x", Children.of(children, List.of("a"))));
    assertThatThrownBy(() -> result(id))
        .hasMessageContaining("can only have a group, a priority, costs and headers");
  }

  @Test
  void childrenGetTheirOptions() throws Exception {
    children.create(QueueOptions.defaults().withOrder(QueueOrder.PRIORITY));
    start(steps ->
        steps.gather(
            "x",
            Children.of(children, List.of("a"))
                .withGroup("g")
                .withPriority(7)
                .withHeader("h", "v")));
    Job<String> child = children.get();
    assertThat(child.group()).contains("g");
    assertThat(child.headers()).containsEntry("h", "v");
    assertThat(children.admin().job(child.id()).orElseThrow().priority()).isEqualTo(7);
  }

  @Test
  void aTimeoutThatLeavesTheHandlerIsRetriedFromItsWait() throws Exception {
    String id = start(steps -> steps.await("x", Codec.string(), DAY).orElseThrow());
    awaitSuspended();
    server.clock().advance(DAY);
    assertThatThrownBy(() -> result(id)).hasMessageContaining("TIMEOUT");
    assertThat(parents.admin().retryAllFrom("x")).isOne();
    parents.send(id, "x", "yes", Codec.string());
    assertThat(result(id)).isEqualTo("yes");
  }
}
