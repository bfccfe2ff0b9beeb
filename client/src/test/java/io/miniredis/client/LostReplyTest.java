package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.JournalEntry;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultScope;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/**
 * Cuts the connection before and after each command of each operation. The oracle is the same
 * operation without a cut: the result and the state of the queue are equal, or the call says that
 * its outcome is unknown. The blocking calls stand for the futures, on which they wait.
 */
@Timeout(120)
class LostReplyTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Codec<String> TEXT = Codec.string();
  private static final PutOptions PLAIN = PutOptions.defaults();
  private static final QueueOptions OPTIONS = QueueOptions.defaults().withJitter(0);
  private static final GroupOptions WEIGHTED = GroupOptions.defaults().withWeight(2);

  private final TestServer server = TestServer.withJournal();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final QueueAdmin<String> admin = queue.admin();
  private Job<String> held;

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private record Operation(String name, Callable<?> body) {}

  private static Operation call(String name, Callable<?> body) {
    return new Operation(name, body);
  }

  private static Operation action(String name, Runnable body) {
    return call(name, Executors.callable(body));
  }

  private List<Operation> operations() {
    return List.of(
        action("create", () -> queue.create(OPTIONS)),
        action("createOrAlter", () -> queue.createOrAlter(OPTIONS.withMaxSize(9))),
        action("createOrAlter", () -> queues.queue("new", TEXT).createOrAlter(OPTIONS)),
        call("put", () -> queue.put("x")),
        call("put", () -> queue.put("x", PLAIN.withReplace("later"), HOUR)),
        call("putIfAbsent", () -> queue.putIfAbsent("free", "x", PLAIN)),
        call("putIfAbsent", () -> queue.putIfAbsent("later", "x", PLAIN)),
        call("putNowait", () -> queue.putNowait("x")),
        call("putAll", () -> queue.putAll(List.of("x", "y"))),
        call("putAll", () -> queue.putAll(List.of("x", "y"), PLAIN.withIds(List.of("a", "b")))),
        call("putAllNowait", () -> queue.putAllNowait(List.of("x", "y"), PLAIN)),
        call("get", () -> queue.get().payload()),
        call("getBatch", () -> queue.getBatch(1, HOUR).size()),
        call("getNowait", () -> queue.getNowait().payload()),
        call("getBatchNowait", () -> queue.getBatchNowait(9).size()),
        call("getFrom", () -> queues.getFrom(List.of(queue)).payload()),
        action("taskDone", () -> queue.taskDone(held)),
        action("taskDone", () -> queue.taskDone(held, "x", TEXT)),
        call("fail", () -> queue.fail(held)),
        action("release", () -> queue.release(held)),
        action("extend", () -> queue.extend(held, HOUR)),
        action("progress", () -> queue.progress(held, 1, "")),
        call("send", () -> queue.send("later", "x", "y", TEXT)),
        call("follow", () -> queue.follow("done", progress -> {}).state()),
        call("cancel", () -> queue.cancel("later")),
        call("update", () -> queue.update("later", job -> job.delay(Duration.ZERO))),
        call("join", () -> queues.queue("empty", TEXT).join(HOUR)),
        call("result", () -> queue.result("done", TEXT, HOUR).orElseThrow()),
        action("shutdown", () -> queue.shutdown(true)),
        call("size", () -> queue.size()),
        call("info", () -> admin.info().ready()),
        action("pause", () -> admin.pause(HOUR)),
        action("resume", () -> admin.resume()),
        call("peek", () -> admin.peek(JobState.DEAD, 0, 9).size()),
        call("finished", () -> admin.finished(0, 9).size()),
        call("consumers", () -> admin.consumers().isEmpty()),
        call("job", () -> admin.job("dead").isPresent()),
        call("steps", () -> admin.steps("dead").size()),
        call("retry", () -> admin.retry("dead")),
        call("retryFrom", () -> admin.retryFrom("dead", "step")),
        call("retryAll", () -> admin.retryAll()),
        call("retryAllFrom", () -> admin.retryAllFrom("step")),
        call("wakeAll", () -> admin.wakeAll()),
        call("purge", () -> admin.purge()),
        call("group", () -> admin.group("g").delayed()),
        call("groups", () -> admin.groups().count()),
        call("alteredGroups", () -> admin.alteredGroups().count()),
        action("alterGroup", () -> admin.alterGroup("g", WEIGHTED)),
        action("resetGroup", () -> admin.resetGroup("weighted")),
        call("jobsOfGroup", () -> admin.jobsOfGroup("g").toList()),
        action("pauseGroup", () -> admin.pauseGroup("g")),
        action("resumeGroup", () -> admin.resumeGroup("g")),
        call("purgeGroup", () -> admin.purgeGroup("g")),
        call("retryGroup", () -> admin.retryGroup("g")),
        call("wakeGroup", () -> admin.wakeGroup("g")),
        call("eraseGroup", () -> admin.eraseGroup("g")),
        action("repeat", () -> admin.repeat("new", HOUR, "x")),
        action("repeatByCron", () -> admin.repeatByCron("new", "@daily", "x")),
        call("repeats", () -> admin.repeats().size()),
        call("unrepeat", () -> admin.unrepeat("hourly")),
        action("declare", this::declare),
        call("a flow", this::flow));
  }

  private void declare() {
    try (Declaration declaration =
        queue.declare(it ->
            it.options(OPTIONS.withMaxSize(9))
                .repeat("new", HOUR, "x", RepeatOptions.defaults())
                .ownSchedules(""))) {
      declaration.applied().join();
    }
  }

  /** Returns the effects of a flow with each kind of step, which may each happen only once. */
  private List<String> flow() throws Exception {
    Queue<String> flows = queues.queue("flows", TEXT);
    List<String> effects = new CopyOnWriteArrayList<>();
    ResultHandler<String, String> handler =
        job -> {
          if (job.payload().equals("child")) {
            return "" + effects.add("child");
          }
          Steps steps = job.steps();
          steps.run("run", () -> effects.add("run"));
          steps.sleep("sleep", Duration.ZERO);
          String result =
              steps.await("value", TEXT) + steps.gather("all", flows, List.of("child"), TEXT);
          steps.save("cursor", result, TEXT);
          return result;
        };
    String id = flows.put("parent");
    flows.send(id, "value", "sent", TEXT);
    try (Worker worker = Worker.builder(flows, TEXT, handler).start()) {
      effects.add(flows.result(id, TEXT, HOUR).orElseThrow());
      worker.stopAsync();
      server.clock.advance(
          Duration.ofSeconds(3)); // after a reconnect, the fetch ends by its TIMEOUT
    }
    return effects;
  }

  @Test
  void everyMethodThatSendsACommandIsCovered() {
    assertThat(
            Stream.of(Queue.class, AsyncQueue.class, QueueAdmin.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .map(Method::getName)
                .filter(name -> !name.matches("name|async|admin|withLease|atMostOnce")))
        .isSubsetOf(operations().stream().map(Operation::name).toList());
  }

  @Tag("slow")
  @TestFactory
  Stream<DynamicTest> theResultIsTrueOrUnknown() {
    return DynamicTest.stream(operations().stream(), Operation::name, this::sweep);
  }

  private void sweep(Operation operation) throws Exception {
    prepare();
    Object expected = operation.body.call();
    List<String> commands =
        server.journal().entries("Q.*").stream().map(JournalEntry::command).toList();
    String state = state();
    long cuts = 0;
    boolean fetches = operation.name.startsWith("get");
    for (int i = 0; i < 2 * commands.size(); i++) {
      String command = commands.get(i / 2);
      boolean after = i % 2 == 1;
      if (after && command.equals("Q.GET") && !fetches) {
        continue; // aLostFetchUsesAnAttempt
      }
      prepare();
      String before = state();
      int earlier = Collections.frequency(commands.subList(0, i / 2), command);
      FaultScope scope = server.faults().on(command).after(earlier).once().optional();
      Fault cut = after ? scope.cutAfter() : scope.cutBefore();
      boolean isKnown = true;
      try (cut) {
        assertThat(operation.body.call()).as("%s, after: %s", command, after).isEqualTo(expected);
      } catch (QueueConnectionException unknown) {
        assertThat(unknown).hasMessageContaining("may or may not have run");
        assertThat(operation.name)
            .matches("cancel|fail|release|unrepeat|getBatchNowait|(retry|purge|wake|erase).*");
        isKnown = false;
      }
      cuts += cut.hits();
      if (!(fetches && after)) {
        assertThat(state()).isEqualTo(isKnown || after ? state : before);
      }
    }
    assertThat(cuts).isGreaterThanOrEqualTo(2);
  }

  /** Creates a job in each state. */
  private void prepare() {
    server.empty();
    server.call("Q.CREATE", "empty");
    queue.create(OPTIONS);
    for (String id : List.of("done", "dead", "held", "first", "second")) {
      queue.putNowait("x", PLAIN.withId(id));
    }
    queue.putNowait("x", PLAIN.withId("later").withDelay(HOUR).withGroup("g"));
    queue.taskDone(queue.getNowait(), "result", TEXT);
    server.call("Q.FAIL", "q", queue.getNowait().id(), "DEAD", "STEP", "step");
    held = queue.getNowait();
    admin.repeat("hourly", HOUR, "x");
    admin.alterGroup("weighted", WEIGHTED);
    server.journal().clear();
  }

  private String state() {
    QueueInfo info = admin.info();
    return List.of(
            info.options(),
            info.ready(),
            info.delayed(),
            info.leased(),
            info.dead(),
            info.totalPut(),
            info.totalDone(),
            info.totalFailed(),
            info.paused(),
            info.groupsPaused(),
            info.groupsAltered(),
            admin.repeats().size())
        .toString();
  }

  @Test
  void aLostFetchUsesAnAttempt() throws Exception {
    queue.put("x");
    Fault cut = server.faults().on("Q.GET").once().cutAfter();
    CompletableFuture<Integer> deliveries = new CompletableFuture<>();
    try (Worker worker =
        Worker.builder(queue, job -> deliveries.complete(job.deliveries())).start()) {
      server.awaitWaiting(1);
      assertThat(cut.hits()).isOne();
      server.clock.advance(HOUR);
      assertThat(deliveries.get()).isEqualTo(2);
    }
  }

  @Test
  void aFullServerCannotTellWhetherALostPutHasRun() {
    server.faults().on("Q.PUT").once().cutAfter();
    server.faults().on("Q.PUT").error("OOM full");
    assertThatThrownBy(() -> queue.put("x")).isInstanceOf(QueueConnectionException.class);
  }

  @Test
  void aJoinWhoseReplyIsLostDoesNotReportUnfinishedJobs() throws Exception {
    queue.create(OPTIONS);
    server.faults().on("Q.JOIN").optional().cutAfter();
    assertThat(queue.join(Duration.ofMillis(10))).isTrue();
  }
}
