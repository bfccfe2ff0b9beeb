package io.miniredis.client;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Job groups with real workers: fairness, a limit for each key, strict order and pauses. */
@Timeout(120)
class JobGroupsTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final QueueAdmin<String> admin = queue.admin();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static PutOptions in(String group) {
    return PutOptions.defaults().withGroup(group);
  }

  @Test
  void aLoneTenantUsesAllWorkersAndDoesNotHoldUpThoseThatArriveLater() throws Exception {
    int workers = 20;
    queue.create(QueueOptions.defaults().withGroupLeased(0));
    for (int i = 0; i < 10; i++) {
      queue.putAll(Collections.nCopies(10_000, "big"), in("big"));
    }
    Collection<Job<String>> delivered = new ConcurrentLinkedQueue<>();
    CountDownLatch allBusy = new CountDownLatch(workers);
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch othersDone = new CountDownLatch(50 * 10);
    Handler<String> handler =
        job -> {
          delivered.add(job);
          allBusy.countDown();
          arrived.await();
          if (job.payload().equals("small")) {
            othersDone.countDown();
          }
        };
    try (Worker worker = Worker.builder(queue, handler).concurrency(workers).start()) {
      allBusy.await();
      for (int tenant = 0; tenant < 50; tenant++) {
        queue.putAll(Collections.nCopies(10, "small"), in("tenant-" + tenant));
      }
      arrived.countDown();
      othersDone.await();
    }
    List<String> inOrder =
        delivered.stream().sorted(Comparator.comparing(Job::deliveryId)).map(Job::payload).toList();
    int deliveries = inOrder.lastIndexOf("small") + 1 - workers;
    System.out.println("50 small tenants finished within " + deliveries + " deliveries");
    assertThat(deliveries).isBetween(500, 700);
  }

  @Test
  @Tag("slow")
  void noKeyExceedsItsLimitThroughFailovers() throws Exception {
    int jobs = 120;
    Collection<Long> leasedOfAKey = new ConcurrentLinkedQueue<>();
    CountDownLatch failedOver = new CountDownLatch(1);
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
        MiniRedisQueues replicated = MiniRedisQueues.connect(group.uri())) {
      Queue<String> calls = replicated.queue("calls", Codec.string());
      calls.create(
          QueueOptions.defaults()
              .withGroupLeased(3)
              .withLease(Duration.ofSeconds(1))
              .withBackoff(Duration.ZERO));
      calls.putAll(Collections.nCopies(jobs / 2, ""), in("a"));
      calls.putAll(Collections.nCopies(jobs / 2, ""), in("b"));
      Handler<String> handler =
          job -> {
            failedOver.await();
            leasedOfAKey.addAll(leased(calls).values());
            if (job.id().endsWith("7") && job.deliveries() == 1) {
              throw new IllegalStateException("once");
            }
          };
      try (Worker worker = Worker.builder(calls, handler).concurrency(20).start()) {
        Await.until("both are full", () -> leased(calls).equals(Map.of("a", 3L, "b", 3L)));
        group.failover();
        failedOver.countDown();
        Await.until("a part is done", () -> calls.admin().info().totalDone() >= jobs / 6);
        group.failover();
        calls.join();
      }
      assertThat(calls.admin().info().totalDone()).isEqualTo(jobs);
    }
    assertThat(Collections.max(leasedOfAKey)).isEqualTo(3);
  }

  /** Counts the leased jobs themselves, and does not trust the counters of the groups. */
  private static Map<String, Long> leased(Queue<String> queue) {
    return queue.admin().peek(JobState.LEASED, 0, 100).stream()
        .collect(groupingBy(job -> job.group().orElseThrow(), counting()));
  }

  @Test
  void aDeadJobHoldsAStrictGroupAfterItsHookUntilItIsRetried() throws Exception {
    queue.create(QueueOptions.defaults().withGroupDead(GroupDead.HOLD).withDeadLetter("letters"));
    String created = queue.put("created", in("order").withMaxDeliveries(1));
    String paid = queue.put("paid", in("order"));
    CompletableFuture<Optional<String>> hook = new CompletableFuture<>();
    Handler<String> failing =
        job -> {
          throw new IllegalStateException("no such customer");
        };
    try (Worker worker =
        Worker.builder(queue, failing).onDead((job, error) -> hook.complete(job.group())).start()) {
      assertThat(hook.get()).contains("order");
    }
    assertThat(admin.info().groupsHeld()).isOne();
    assertThat(admin.info().waitsFor()).contains(WaitReason.GROUP);
    assertThat(admin.info().nextGroup()).contains("order");
    assertThat(admin.group("order").waitsFor()).contains(WaitReason.DEAD);
    assertThat(admin.job(paid).orElseThrow().blockedBy()).contains(created);
    admin.retry(created);
    assertThat(queue.get().payload()).isEqualTo("created");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void aHandlerPausesItsGroupAndTheOthersGoOn(int limit) throws Exception {
    queue.create(QueueOptions.defaults().withGroupLeased(limit).withMaxDeliveries(1));
    queue.putAll(List.of("a1", "a2", "a3"), in("a"));
    Collection<String> called = new ConcurrentLinkedQueue<>();
    Handler<String> handler =
        job -> {
          called.add(job.payload());
          if (job.group().equals(Optional.of("a"))) {
            throw RetryLaterException.pauseGroup(HOUR, "429");
          }
        };
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).start()) {
      Await.until("the pause", () -> admin.group("a").paused());
      called.clear();
      queue.put("b1", in("b"));
      queue.put("plain");
      Await.until("the others", () -> admin.info().totalDone() == 2);
    }
    assertThat(called).containsSubsequence("b1", "plain").doesNotContain("a3");
    assertThat(admin.group("a").resumesIn()).contains(HOUR);
    assertThat(admin.info().paused()).isFalse();
    server.clock.advance(HOUR);
    assertThat(queue.get().group()).contains("a");
    assertThat(admin.info().dead()).isZero();
  }

  @Test
  void groupsAndTheirJobsAreListedInPages() throws Exception {
    List<String> names = IntStream.range(0, 1500).mapToObj(i -> "tenant-" + i).toList();
    server.call(
        "EVAL",
        "for i = 0, 1499 do redis.call('Q.PUT', KEYS[1], 'p', 'GROUP', 'tenant-' .. i) end",
        1,
        "q");
    List<String> ids = queue.putAll(Collections.nCopies(1500, "p"), in("tenant-0"));
    assertThat(admin.groups().map(GroupInfo::name).sorted())
        .isEqualTo(names.stream().sorted().toList());
    assertThat(admin.jobsOfGroup("tenant-0")).hasSize(1501).contains("1", ids.get(1499));
    admin.pauseGroup("tenant-0");
    assertThat(admin.info().groupsPaused()).isOne();
    assertThat(admin.purgeGroup("tenant-0", JobState.DEAD)).isZero();
    assertThat(admin.purgeGroup("tenant-0")).isEqualTo(1501);
    admin.resumeGroup("tenant-0");
    assertThat(admin.info().groups()).isEqualTo(1499);
  }
}
