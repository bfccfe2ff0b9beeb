package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the inspection and administration of queues. */
@Timeout(120)
class QueueAdminTest {
  private TestServer server;
  private MiniRedisQueues queues;
  private Queue<String> queue;
  private QueueAdmin<String> admin;

  @BeforeEach
  void start() {
    server = new TestServer();
    queues = server.connect();
    queue = queues.queue("q", Codec.string());
    admin = queue.admin();
  }

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  @Test
  void everyOptionIsSetAndRead() {
    QueueOptions options =
        QueueOptions.defaults()
            .withMaxSize(7)
            .withOrder(QueueOrder.LIFO)
            .withLease(Duration.ofSeconds(5))
            .withMaxDeliveries(3)
            .withDeadLetter("dead")
            .withDedup(Duration.ofMinutes(1))
            .withBackoff(Duration.ofMillis(100), 1.5, Duration.ofSeconds(9))
            .withResults(Duration.ofMinutes(2))
            .withHistoryBytes(2000)
            .withJitter(7)
            .withTimeLimit(Duration.ofMinutes(3))
            .withMaxLeased(4)
            .withDeadAge(Duration.ofMinutes(4))
            .withMaxDead(5)
            .withIdle(Duration.ofMinutes(6));
    queue.create(options);
    assertSameOptions(admin.info().options(), options);
  }

  @Test
  void optionsThatWereNotSetAreThoseOfANewQueue() {
    queue.create(QueueOptions.defaults());
    assertSameOptions(admin.info().options(), QueueOptions.defaults());
  }

  private static void assertSameOptions(QueueOptions actual, QueueOptions expected) {
    assertThat(actual)
        .returns(expected.maxSize(), QueueOptions::maxSize)
        .returns(expected.order(), QueueOptions::order)
        .returns(expected.lease(), QueueOptions::lease)
        .returns(expected.maxDeliveries(), QueueOptions::maxDeliveries)
        .returns(expected.deadLetter(), QueueOptions::deadLetter)
        .returns(expected.dedup(), QueueOptions::dedup)
        .returns(expected.backoff(), QueueOptions::backoff)
        .returns(expected.backoffFactor(), QueueOptions::backoffFactor)
        .returns(expected.backoffMax(), QueueOptions::backoffMax)
        .returns(expected.results(), QueueOptions::results)
        .returns(expected.historyBytes(), QueueOptions::historyBytes)
        .returns(expected.jitter(), QueueOptions::jitter)
        .returns(expected.timeLimit(), QueueOptions::timeLimit)
        .returns(expected.maxLeased(), QueueOptions::maxLeased)
        .returns(expected.deadAge(), QueueOptions::deadAge)
        .returns(expected.maxDead(), QueueOptions::maxDead)
        .returns(expected.idle(), QueueOptions::idle);
  }

  @Test
  void aDeploymentCreatesTheQueueOrChangesItsOptions() {
    queue.createOrAlter(QueueOptions.defaults().withMaxDeliveries(5));
    queue.createOrAlter(QueueOptions.defaults().withMaxDeliveries(8).withMaxSize(100));
    assertThat(admin.info().options())
        .returns(8, QueueOptions::maxDeliveries)
        .returns(100L, QueueOptions::maxSize);
    assertThatThrownBy(() -> queue.create(QueueOptions.defaults().withMaxDeliveries(5)))
        .isInstanceOf(QueueCommandException.class)
        .hasMessageContaining("MAXDELIVERIES 8, not 5");
  }

  @Test
  void infoHasCountsAndTotals() throws Exception {
    queue.putAll(List.of("a", "b"));
    queue.put("c", PutOptions.defaults().withDelay(Duration.ofMinutes(1)));
    queue.get();
    server.clock.advance(Duration.ofMillis(250));
    QueueInfo info = admin.info();
    assertThat(info)
        .extracting(
            QueueInfo::ready,
            QueueInfo::delayed,
            QueueInfo::leased,
            QueueInfo::dead,
            QueueInfo::unfinished,
            QueueInfo::totalPut,
            QueueInfo::totalDelivered,
            QueueInfo::totalDone)
        .containsExactly(1L, 1L, 1L, 0L, 3L, 3L, 1L, 0L);
    assertThat(info.nextAge()).contains(Duration.ofMillis(250));
    assertThat(info.paused()).isFalse();
    assertThat(queue.size()).isEqualTo(2);
  }

  @Test
  void aMissingQueueHasNoInfoAndNoSize() {
    assertThatThrownBy(admin::info).isInstanceOf(NoSuchQueueException.class);
    assertThat(queue.size()).isZero();
  }

  @Test
  void peekAndJobShowAllFieldsAndRemoveNothing() throws Exception {
    String id = queue.put("a");
    queue.put("b");
    queue.fail(queue.get(), FailOptions.defaults().withoutRetry().withError("no good"));
    JobInfo<String> dead = admin.job(id).orElseThrow();
    assertThat(dead)
        .extracting(
            JobInfo::id,
            JobInfo::state,
            JobInfo::payload,
            JobInfo::deliveries,
            JobInfo::priority,
            JobInfo::putAt,
            JobInfo::dueIn,
            JobInfo::error)
        .containsExactly(
            id,
            JobState.DEAD,
            "a",
            1,
            0L,
            Instant.ofEpochMilli(server.clock.millis()),
            Optional.empty(),
            Optional.of("no good"));
    assertThat(admin.peek(JobState.DEAD, 0, 10)).extracting(JobInfo::id).containsExactly(id);
    assertThat(admin.peek(JobState.READY, 0, 10)).extracting(JobInfo::payload).containsExactly("b");
    assertThat(admin.peek(JobState.READY, 1, 10)).isEmpty();
    assertThat(admin.job("unknown")).isEmpty();
  }

  @Test
  void aJobThatCannotBeReadIsListedAmongTheOthers() throws Exception {
    queue.putAll(List.of("1", "no number", "3"));
    for (Job<String> job : queue.getBatch(3)) {
      queue.fail(job, FailOptions.defaults().withoutRetry());
    }
    Codec<Integer> numbers =
        new Codec<>() {
          @Override
          public byte[] encode(Integer payload) throws Exception {
            return Codec.string().encode(payload.toString());
          }

          @Override
          public Integer decode(byte[] bytes) throws Exception {
            return Integer.valueOf(Codec.string().decode(bytes));
          }
        };
    List<JobInfo<Integer>> dead = queues.queue("q", numbers).admin().peek(JobState.DEAD, 0, 10);
    assertThat(dead).hasSize(3);
    assertThat(dead.get(2).payload()).isEqualTo(3);
    assertThatThrownBy(dead.get(1)::payload).isInstanceOf(QueueCodecException.class);
    assertThat(dead.get(1).bytes()).asString().isEqualTo("no number");
  }

  @Test
  void aPausedQueueDeliversNoJobs() throws Exception {
    queue.put("a");
    admin.pause();
    assertThatThrownBy(queue::getNowait).isInstanceOf(QueueEmptyException.class);
    CompletableFuture<Job<String>> get = queue.async().get();
    server.awaitWaiting(1);
    assertThat(admin.info()).extracting(QueueInfo::paused, QueueInfo::waitingGets).contains(1L);
    admin.resume();
    assertThat(get.get(60, TimeUnit.SECONDS).payload()).isEqualTo("a");
  }

  @Test
  void deadJobsCanBeRetried() throws Exception {
    queue.putAll(List.of("a", "b", "c"));
    for (Job<String> job : queue.getBatch(3)) {
      queue.fail(job, FailOptions.defaults().withoutRetry());
    }
    assertThat(admin.retry(admin.peek(JobState.DEAD, 1, 1).get(0).id())).isTrue();
    assertThat(queue.get()).extracting(Job::payload, Job::deliveries).containsExactly("b", 1);
    assertThat(admin.retry("unknown")).isFalse();
    assertThat(admin.retryAll()).isEqualTo(2);
    assertThat(queue.size()).isEqualTo(2);
  }

  @Test
  void jobsCanBePurgedByState() throws Exception {
    queue.putAll(List.of("a", "b", "c"));
    Job<String> job = queue.get();
    assertThat(admin.purge()).isEqualTo(2);
    assertThat(admin.purge(JobState.LEASED)).isEqualTo(1);
    assertThatThrownBy(() -> queue.taskDone(job)).isInstanceOf(NotLeasedException.class);
    assertThat(admin.purge(JobState.DEAD)).isZero();
  }

  @Test
  void theOutcomeOfADeadJobHasItsError() throws Exception {
    String id = queue.put("a");
    CompletableFuture<Outcome<byte[]>> result =
        queue.async().result(id, Codec.bytes(), Duration.ofSeconds(20));
    server.awaitWaiting(1);
    queue.fail(queue.get(), FailOptions.defaults().withoutRetry().withError("no good"));
    assertThat(result.get().state()).isEqualTo(Outcome.State.DEAD);
    assertThat(result.get().error()).contains("no good");
  }

  @Test
  void aResultCanBeAwaitedBeforeAndAfterItsJobIsDone() throws Exception {
    String id = queue.put("a");
    CompletableFuture<Outcome<byte[]>> early =
        queue.async().result(id, Codec.bytes(), Duration.ofSeconds(20));
    server.awaitWaiting(1);
    queue.taskDone(queue.get(), new byte[] {7}, Codec.bytes());
    assertThat(early.get(60, TimeUnit.SECONDS).orElseThrow()).isEqualTo(new byte[] {7});
    assertThat(queue.result(id, Codec.bytes(), Duration.ofSeconds(20)).orElseThrow())
        .isEqualTo(new byte[] {7});
    assertThat(queue.result(queue.put("b"), Codec.bytes(), Duration.ofMillis(1)).state())
        .isEqualTo(Outcome.State.TIMEOUT);
    server.awaitWaiting(0);
  }

  @Test
  void anUnknownJobIsDistinguishedFromAnUnfinishedOne() throws Exception {
    String id = queue.put("a");
    assertThat(queue.result(id, Codec.bytes(), Duration.ofMillis(1)).state())
        .isEqualTo(Outcome.State.TIMEOUT);
    queue.taskDone(queue.get());
    assertThat(queue.result(id, Codec.bytes(), Duration.ofSeconds(20)).orElseThrow()).isNull();
    assertThatThrownBy(
            () -> queue.result("unknown", Codec.bytes(), Duration.ofSeconds(20)).orElseThrow())
        .isInstanceOf(NoSuchJobException.class);
  }

  @Test
  void aRepeatedJobNeverRunsTwiceAtOnce() throws Exception {
    admin.repeat("tick", Duration.ofSeconds(10), "tock");
    assertThat(queue.size()).isZero();
    server.clock.advance(Duration.ofSeconds(10));
    Job<String> first = queue.get();
    assertThat(first.payload()).isEqualTo("tock");
    assertThat(admin.repeats())
        .singleElement()
        .extracting(
            RepeatInfo::name,
            RepeatInfo::every,
            RepeatInfo::cron,
            RepeatInfo::payload,
            RepeatInfo::next,
            RepeatInfo::pending)
        .containsExactly(
            "tick",
            Optional.of(Duration.ofSeconds(10)),
            Optional.empty(),
            "tock",
            Instant.ofEpochMilli(server.clock.millis()).plusSeconds(10),
            Optional.of(first.id()));
    queue.taskDone(first);
    server.clock.advance(Duration.ofSeconds(10));
    queue.taskDone(queue.get());
    assertThat(admin.unrepeat("tick")).isTrue();
    assertThat(admin.unrepeat("tick")).isFalse();
    server.clock.advance(Duration.ofSeconds(10));
    assertThat(queue.size()).isZero();
  }

  @Test
  void aRepeatingJobMayHaveACronSchedule() {
    admin.repeatByCron("daily", "0 4 * * *", "report");
    assertThat(admin.repeats())
        .singleElement()
        .extracting(RepeatInfo::cron, RepeatInfo::every)
        .containsExactly(Optional.of("0 4 * * *"), Optional.empty());
    assertThatThrownBy(() -> admin.repeatByCron("never", "every tuesday", "x"))
        .isInstanceOf(QueueCommandException.class);
  }

  @Test
  void aScheduleRunsMissedTimesUnlessItOptsOutWhateverRuleItHad() {
    Duration hour = Duration.ofHours(1);
    admin.repeat("tick", hour, "tock");
    RepeatInfo<String> first = admin.repeats().getFirst();
    assertThat(first.options().runMissed()).isTrue();
    server.clock.advance(Duration.ofMinutes(20));

    admin.repeat("tick", hour, "tock", RepeatOptions.defaults().withRunMissed(false));
    assertThat(admin.repeats().getFirst().options().runMissed()).isFalse();
    admin.repeat("tick", hour, "tock");
    assertThat(admin.repeats().getFirst().options().runMissed()).isTrue();
    assertThat(admin.repeats().getFirst().next()).isEqualTo(first.next());
  }

  @Test
  void cronFollowsATimeZoneAndSkipsMissedTimesOnRequest() {
    RepeatOptions berlin =
        RepeatOptions.defaults().withZone(ZoneId.of("Europe/Berlin")).withRunMissed(false);
    admin.repeatByCron("nightly", "0 4 * * *", "all", berlin);
    RepeatInfo<String> repeat = admin.repeats().get(0);
    assertThat(repeat.options()).isEqualTo(berlin);
    assertThat(repeat.next().atZone(berlin.zone()).getHour()).isEqualTo(4);
  }

  @Test
  void aDeadLetterShowsItsOriginAndGoesBack() throws Exception {
    queue.create(QueueOptions.defaults().withDeadLetter("dead"));
    queue.put("a", PutOptions.defaults().withId("order-7").withGroup("g"));
    queue.fail(queue.get(), FailOptions.defaults().withoutRetry());
    QueueAdmin<String> letters = queues.queue("dead", Codec.string()).admin();
    JobInfo<String> letter = letters.peek(JobState.READY, 0, 1).get(0);
    assertThat(letter.origin()).contains("q");
    assertThat(letters.retry(letter.id())).isTrue();
    assertThat(queue.get().payload()).isEqualTo("a");
  }

  /** The recipe for a rate limit of all workers together, from the queue's guide. */
  @Test
  void repeatedTokensNeverAccumulate() throws Exception {
    admin.repeat("t", Duration.ofMillis(100), "x");
    Queue<String> tokens = queue.atMostOnce();
    server.clock.advance(Duration.ofMillis(100));
    tokens.get();
    assertThatThrownBy(tokens::getNowait).isInstanceOf(QueueEmptyException.class);
    server.clock.advance(Duration.ofMillis(99));
    assertThatThrownBy(tokens::getNowait).isInstanceOf(QueueEmptyException.class);
    server.clock.advance(Duration.ofMillis(1));
    tokens.get();
    server.clock.advance(Duration.ofSeconds(10));
    tokens.get();
    assertThatThrownBy(tokens::getNowait).isInstanceOf(QueueEmptyException.class);
  }
}
