package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The options of single job groups, costs, and batches with an ID for each job. */
@Timeout(120)
class TenantsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final PutOptions PLAIN = PutOptions.defaults();
  private static final PutOptions ACME = PLAIN.withGroup("acme");
  private static final QueueOptions UNORDERED = QueueOptions.defaults().withGroupLeased(0);

  private final TestServer server = TestServer.withJournal();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final Queue<String> parts = queues.queue("parts", Codec.string());
  private final QueueAdmin<String> admin = queue.admin();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static List<Integer> costsIn(Queue<String> queue) {
    return queue.admin().peek(JobState.READY, 0, 100).stream()
        .map(job -> job.cost().orElse(1))
        .toList();
  }

  @Test
  void theOptionsOfAGroupAreChangedListedAndReset() {
    GroupOptions weighted = GroupOptions.defaults().withWeight(4);
    assertThatThrownBy(() -> admin.alterGroup("acme", weighted))
        .isInstanceOf(NoSuchQueueException.class);
    queue.putNowait("a", PLAIN.withGroup("plain"));
    GroupOptions all =
        weighted.withGroupLeased(0).withGroupActive(5).withGroupSize(6).withGroupRate(7);

    admin.alterGroup("acme", all);
    admin.alterGroup("acme", GroupOptions.defaults().withWeight(2));
    assertThatThrownBy(() -> admin.alterGroup("acme", all.withGroupSize(1).withWeight(0)))
        .hasMessageContaining("WEIGHT");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> admin.alterGroup("acme", GroupOptions.defaults()))
        .withMessageContaining("resetGroup");
    queue.declare(definition -> definition.options(UNORDERED)).applied().join();

    assertThat(admin.group("acme").options()).isEqualTo(all.withWeight(2));
    assertThat(admin.alteredGroups().map(GroupInfo::name)).containsExactly("acme");
    assertThat(admin.info().groupsAltered()).isOne();
    admin.resetGroup("acme");
    assertThat(admin.groups().map(GroupInfo::options)).containsExactly(GroupOptions.defaults());
  }

  @Test
  void aGroupThatIsFullOfRetriesSaysSoAndAWakeSparesDelayedPuts() throws Exception {
    queue.create(UNORDERED.withBackoff(HOUR).withGroupActive(2));
    admin.alterGroup("acme", GroupOptions.defaults().withGroupSize(2));
    queue.put("later", ACME.withDelay(HOUR));
    queue.putAll(List.of("a", "b"), ACME);
    queue.put("without a group");
    queue.getBatchNowait(3).forEach(queue::fail);

    assertThat(admin.group("acme"))
        .extracting(GroupInfo::delayed, GroupInfo::retrying, GroupInfo::full, GroupInfo::active)
        .containsExactly(3L, 2L, true, Optional.of(2L));
    assertThatThrownBy(() -> queue.putNowait("c", ACME)).isInstanceOf(QueueFullException.class);
    assertThat(admin.wakeAll()).isEqualTo(3);
    assertThat(admin.peek(JobState.DELAYED, 0, 9)).map(JobInfo::payload).containsExactly("later");
  }

  @Test
  void theSizeThatAnotherClientGaveAnOrderedGroupRefusesOnePutAtATime() throws Exception {
    server.call("Q.CREATE", "q");
    server.call("Q.ALTERGROUP", "q", "acme", "GROUPSIZE", 1);
    List<String> payloads = IntStream.range(0, 10).mapToObj(i -> "job-" + i).toList();
    payloads.forEach(payload -> queue.async().put(payload, ACME));
    server.awaitWaiting(1);

    server.journal().assertNever("Q.PUT q job-2");
    for (String payload : payloads) {
      assertThat(queue.atMostOnce().get().payload()).isEqualTo(payload);
    }
  }

  @Test
  void aBatchHasAnIdAndACostForEachJobAndFailsIfAnIdIsTaken() throws Exception {
    PutOptions options = ACME.withIds(List.of("a", "b")).withCosts(List.of(30, 1));
    assertThat(queue.putAll(List.of("x", "y"), options)).containsExactly("a", "b");
    queue.putAll(List.of("x"), ACME.withCosts(List.of(9)).withCost(5));

    assertThatThrownBy(() -> queue.putAll(List.of("x", "y"), PLAIN.withIds(List.of("c", "b"))))
        .isInstanceOf(IdTakenException.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> queue.putAll(List.of("x"), options))
        .withMessage("1 jobs need as many IDs, had 2");
    assertThatIllegalArgumentException().isThrownBy(() -> queue.put("x", options));
    assertThatIllegalArgumentException().isThrownBy(() -> PLAIN.withCosts(List.of(1, 0)));
    assertThat(costsIn(queue)).containsExactly(30, 1, 5);
  }

  @Test
  void aJobSaysThatItsCostHoldsItBack() throws Exception {
    QueueOptions options = QueueOptions.defaults().withCostRate(100, HOUR);
    queue.create(options.withRate(0, Duration.ofSeconds(1)));
    queue.put("first", PLAIN.withCost(60));
    String second = queue.put("second", PLAIN.withCost(60));

    assertThat(queue.getBatchNowait(2)).hasSize(1);
    assertThat(admin.job(second).orElseThrow().waitsFor()).contains(WaitReason.COST);
    assertThat(admin.info().options())
        .extracting(QueueOptions::costRate, QueueOptions::rateWindow)
        .containsExactly(100L, HOUR);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> options.withRate(10, Duration.ofSeconds(1)))
        .withMessageContaining("need the same window");
  }

  @Test
  void childrenHaveTheirCostsAndTheirParentIsFollowedAsTheyEnd() throws Exception {
    Queue<String> others = queues.queue("others", Codec.string());
    Children<Void> children =
        Children.concat(
            List.of(
                Children.of(parts, List.of("a", "b", "c")),
                Children.of(others, List.of()),
                Children.of(others, List.of("d"))));
    assertThatIllegalArgumentException().isThrownBy(() -> children.withCosts(List.of(1)));
    String id = queue.put("parent", PLAIN.withCost(99));
    Handler<String> handler =
        job -> job.steps().gather("all", children.withCosts(List.of(10, 1, 30, 40)));
    try (Worker worker = Worker.builder(queue, handler).start()) {
      Await.until("the gather", () -> admin.info().suspended() == 1);
    }
    assertThat(costsIn(parts)).containsExactly(10, 1, 30);
    assertThat(costsIn(others)).containsExactly(40);

    BlockingQueue<Integer> percents = new LinkedBlockingQueue<>();
    CompletableFuture<JobInfo<String>> followed = follow(id, percents);
    for (int percent = 25; percent < 100; percent += 25) {
      parts.taskDone(parts.get());
      assertThat(percents.take()).isEqualTo(percent);
    }
    assertThat(admin.job(id).orElseThrow())
        .extracting(JobInfo::children, JobInfo::childrenUnfinished, JobInfo::childrenFailed)
        .containsExactly(4L, 1L, 0L);
    others.taskDone(others.get());
    server.awaitWaiting(1); // it does not poll while the parent waits for its worker
    try (Worker worker = Worker.builder(queue, handler).start()) {
      assertThat(followed.get().state()).isEqualTo(JobState.DONE);
    }
  }

  private CompletableFuture<JobInfo<String>> follow(String id, BlockingQueue<Integer> percents) {
    CompletableFuture<JobInfo<String>> followed = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        followed.complete(queue.follow(id, progress -> percents.add(progress.percent())));
      } catch (InterruptedException | RuntimeException e) {
        followed.completeExceptionally(e);
      }
    });
    return followed;
  }
}
