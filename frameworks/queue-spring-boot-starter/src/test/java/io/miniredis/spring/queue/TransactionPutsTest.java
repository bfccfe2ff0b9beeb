package io.miniredis.spring.queue;

import static io.miniredis.spring.queue.Shop.afterCommit;
import static io.miniredis.spring.queue.Shop.listen;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Named.named;

import io.miniredis.client.Codec;
import io.miniredis.client.JobInfo;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.JobState;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Put;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueFullException;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.SendResult;
import io.miniredis.server.MiniRedis;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(120)
class TransactionPutsTest {
  private static final PutOptions PLAIN = PutOptions.defaults();
  private static final Runnable NOTHING = () -> {};

  private static MiniRedis server;
  private static AnnotationConfigApplicationContext context;
  private static QueueTemplate jobs;

  /** Runs inside the commit, where JPA flushes and calls its entity listeners. */
  private Runnable flush = NOTHING;

  private final DataSourceTransactionManager manager =
      new DataSourceTransactionManager(
          new DriverManagerDataSource("jdbc:h2:mem:puts;DB_CLOSE_DELAY=-1")) {
        @Override
        protected void doCommit(DefaultTransactionStatus status) {
          flush.run();
          super.doCommit(status);
        }
      };

  @BeforeAll
  static void start() {
    server = MiniRedis.builder().port(0).start();
    context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of("spring.data.redis.url=" + server.uri()).applyTo(context);
    context.register(QueueAutoConfiguration.class);
    context.refresh();
    jobs = context.getBean(QueueTemplate.class);
  }

  @AfterAll
  static void stop() {
    context.close();
    server.close();
  }

  @BeforeEach
  void empty() {
    server.faults().clear();
    server.execute("FLUSHALL");
    queue().create(QueueOptions.defaults());
  }

  private static Queue<String> queue() {
    return jobs.queue("q", String.class);
  }

  private static List<JobInfo<String>> ready() {
    return queue().admin().peek(JobState.READY, 0, 100);
  }

  private static List<String> sent() {
    return ready().stream().map(JobInfo::payload).toList();
  }

  private static void put(String payload) {
    jobs.put("q", payload);
  }

  private void run(Propagation propagation, Consumer<TransactionStatus> work) {
    TransactionTemplate template = new TransactionTemplate(manager);
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(work);
  }

  private void commit(Propagation propagation, Runnable work) {
    run(propagation, status -> work.run());
  }

  private void commit(Runnable work) {
    commit(Propagation.REQUIRED, work);
  }

  private void rollBack(Propagation propagation, Runnable work) {
    run(
        propagation,
        status -> {
          work.run();
          status.setRollbackOnly();
        });
  }

  private static <T> T call(Callable<T> work) {
    try {
      return work.call();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static Stream<Named<Callable<List<String>>>> puts() {
    List<String> batch = List.of("a", "b");
    return Stream.of(
        named("template", () -> List.of(jobs.put("q", "a"))),
        named("own id", () -> List.of(jobs.put("q", "a", PLAIN.withId("own")))),
        named("replace", () -> List.of(jobs.put("q", "a", PLAIN.withReplace("own")))),
        named("put", () -> List.of(queue().put("a"))),
        named("timeout", () -> List.of(queue().put("a", PLAIN, Duration.ofDays(1)))),
        named("putNowait", () -> List.of(queue().putNowait("a"))),
        named("putAll", () -> queue().putAll(batch)),
        named("putAllNowait", () -> queue().putAllNowait(batch, PLAIN)),
        named("async", () -> List.of(queue().async().put("a").join())),
        named("async batch", () -> queue().async().putAll(batch).join()),
        named(
            "client",
            () ->
                List.of(
                    context.getBean(MiniRedisQueues.class).queue("q", Codec.string()).put("a"))));
  }

  @ParameterizedTest
  @MethodSource("puts")
  void aPutReturnsItsIdAtOnceAndIsSentOnlyByACommit(Callable<List<String>> put) {
    rollBack(Propagation.REQUIRED, () -> call(put));
    List<String> ids = new ArrayList<>();
    commit(() -> {
      ids.addAll(call(put));
      assertThat(sent()).isEmpty();
    });
    assertThat(ready()).extracting(JobInfo::id).isNotEmpty().isEqualTo(ids);
  }

  @ParameterizedTest
  @MethodSource("puts")
  void aPutWhoseReplyIsLostIsRepeatedWithoutADouble(Callable<List<String>> put) {
    server.faults().on("Q.PUT", "Q.MPUT").once().cutAfter();
    List<String> ids = call(put);
    assertThat(ready()).extracting(JobInfo::id).isNotEmpty().isEqualTo(ids);
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUIRES_NEW", "NOT_SUPPORTED"})
  void aPutOutsideTheOuterTransactionOutlivesItsRollback(Propagation propagation) {
    rollBack(
        Propagation.REQUIRED,
        () -> {
          put("before");
          commit(propagation, () -> put("inner"));
          put("after");
        });
    assertThat(sent()).containsExactly("inner");
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUIRES_NEW", "NESTED"})
  void anInnerRollbackDropsOnlyItsOwnPuts(Propagation propagation) {
    commit(() -> {
      rollBack(propagation, () -> put("dropped as the first"));
      put("before");
      rollBack(propagation, () -> put("dropped"));
      commit(Propagation.NESTED, () -> put("nested"));
    });
    assertThat(sent()).containsExactly("before", "nested");
  }

  @Test
  void aTransactionDoesNotGuessWhetherAnIdIsFree() {
    commit(() ->
        assertThatThrownBy(() -> queue().putIfAbsent("own", "a", PLAIN))
            .hasMessageContaining("no answer before the commit"));
    assertThat(ready()).isEmpty();
  }

  @Test
  void aBatchKeepsItsCostsButOneWithIdsNeedsItsAnswerAtOnce() {
    List<String> payloads = List.of("a", "b");
    PutOptions named = PLAIN.withIds(List.of("x", "y"));
    commit(() -> {
      queue().putAllNowait(payloads, PLAIN.withCosts(List.of(20, 30)));
      assertThatThrownBy(() -> queue().putAllNowait(payloads, named))
          .hasMessageContaining("no answer before the commit");
      assertThat(queue().putAllNowait(payloads, named.withImmediate())).containsExactly("x", "y");
    });
    assertThat(ready()).extracting(job -> job.cost().orElse(1)).containsExactly(1, 1, 20, 30);
  }

  @Test
  void aValueIsSentAfterTheCommitAndAfterThePutOfItsJob() {
    commit(() -> assertThat(jobs.send("q", jobs.put("q", "job"), "kept", 1)).isEmpty());
    String id = ready().get(0).id();
    rollBack(Propagation.REQUIRED, () -> jobs.send("q", id, "dropped", 2));

    assertThat(queue().admin().job(id).orElseThrow().sent()).containsExactly("kept");
    assertThat(jobs.send("q", id, "kept", 3)).contains(SendResult.ALREADY_SENT);
    assertThatThrownBy(() -> commit(() -> jobs.send("q", "gone", "late", 4)))
        .isInstanceOf(PutAfterCommitException.class)
        .hasMessageContaining("the value late for job gone of queue q")
        .hasMessageContaining("NO_SUCH_JOB");
  }

  @Test
  void theCallerMayReuseItsArrayBeforeTheCommit() {
    byte[] buffer = {'a'};
    commit(() -> {
      jobs.put("q", buffer);
      buffer[0] = 'b';
      jobs.queue("q", byte[].class).putAllNowait(List.of(buffer), PLAIN);
      buffer[0] = 'c';
    });

    assertThat(sent()).containsExactly("a", "b");
  }

  @Test
  void aScopeWithoutATransactionSendsAtOnce() {
    rollBack(Propagation.SUPPORTS, () -> put("a"));
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void aPutFromAnyCallbackOfACommitIsSent() {
    List<Consumer<Runnable>> callbacks =
        List.of(
            Shop::afterCommit,
            work -> flush = work,
            work -> listen(TransactionPhase.BEFORE_COMMIT, work),
            work -> listen(TransactionPhase.AFTER_COMMIT, work),
            work -> listen(TransactionPhase.AFTER_COMPLETION, work),
            work -> afterCommit(() -> commit(work)),
            work -> listen(TransactionPhase.AFTER_COMMIT, () -> commit(work)),
            work ->
                listen(
                    TransactionPhase.AFTER_COMMIT, () -> commit(Propagation.REQUIRES_NEW, work)));
    for (Consumer<Runnable> callback : callbacks) {
      commit(() -> callback.accept(() -> put("alone")));
      commit(() -> {
        callback.accept(() -> put("second"));
        put("first");
      });
      flush = NOTHING;
      assertThat(sent()).containsExactly("alone", "first", "second");
      queue().admin().purge();
    }
  }

  @Test
  void aPutFromAListenerOfARollbackIsSent() {
    rollBack(
        Propagation.REQUIRED,
        () -> {
          listen(TransactionPhase.AFTER_ROLLBACK, () -> put("a"));
          listen(
              TransactionPhase.AFTER_ROLLBACK,
              () -> commit(Propagation.REQUIRES_NEW, () -> put("b")));
          put("dropped");
        });
    assertThat(sent()).containsExactly("a", "b");
  }

  @Test
  void theFailureOfAnotherCallbackLosesNoPut() {
    Runnable work =
        () -> {
          afterCommit(() -> {
            throw new IllegalStateException("other");
          });
          put("a");
        };
    assertThatThrownBy(() -> commit(work)).hasMessage("other");
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void aPutThatFailsAfterTheCommitIsThrownAndLoggedAndStopsNothingElse() {
    List<String> events = new ArrayList<>();
    Runnable work =
        () -> {
          jobs.put("text", "a", PLAIN.withId("lost"));
          flush = () -> server.execute("SET", "text", "no queue"); // after the last probe
          jobs.put("q", "b", PLAIN.withGroup("g"));
          afterCommit(() -> events.add("a later callback"));
        };
    List<Put> failed = new ArrayList<>();

    String log =
        Logs.of(() ->
            failed.addAll(
                catchThrowableOfType(PutAfterCommitException.class, () -> commit(work)).puts()));

    assertThat(log).contains("ERROR", "has committed", "lost of queue text", "WRONGTYPE");
    assertThat(sent()).containsExactly("b");
    assertThat(events).hasSize(1);
    server.execute("DEL", "text");
    assertThat(failed).flatMap(put -> put.send().join()).containsExactly("lost");
  }

  @Test
  void aFailureThatCannotReachTheCallerIsLogged() {
    server.faults().on("Q.PUT").error("ERR broken");
    assertThat(Logs.of(() -> commit(() -> afterCommit(() -> put("a")))))
        .contains("ERROR", "of queue q", "broken");
  }

  @Test
  void aCommitWithAnUnknownOutcomeSendsNothingAndSaysSo() {
    flush =
        () -> {
          throw new TransactionSystemException("the connection is lost");
        };
    Runnable work = () -> jobs.put("q", "a", PLAIN.withId("unsure"));
    assertThat(Logs.of(() -> assertThatThrownBy(() -> commit(work)).hasMessageContaining("lost")))
        .contains("ERROR", "unknown whether", "unsure of queue q");
    assertThat(sent()).isEmpty();
  }

  @Test
  void aPutWithoutATransactionDoesNotWaitForEverAtAFullQueue() {
    queue().createOrAlter(QueueOptions.defaults().withMaxSize(1));
    put("a");
    assertThatThrownBy(() -> jobs.put("q", "b", PLAIN.withRetryFor(Duration.ofMillis(200))))
        .isInstanceOf(QueueFullException.class);
    assertThat(sent()).containsExactly("a");

    queue().admin().purge();
    assertThat(sent()).as("a put that has failed never runs").isEmpty();
    assertThat(server.blockedClients()).isZero();
  }

  @Test
  void anInterruptLosesNoPutOfACommit() {
    commit(() -> {
      put("a");
      afterCommit(Thread.currentThread()::interrupt);
    });
    assertThat(Thread.interrupted()).isTrue();
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void aPutThatTheServerWouldRefuseFailsBeforeTheCommit() {
    commit(() -> {
      assertThatThrownBy(() -> jobs.put("q", "a", PLAIN.withId("17"))).hasMessageContaining("17");
      assertThatThrownBy(() -> jobs.put("q", "a", PLAIN.withTtl(Duration.ofSeconds(-1))))
          .hasMessageContaining("ttl");
      assertThatThrownBy(() -> jobs.put("q", "a", PLAIN.withGroup("g".repeat(513))))
          .hasMessageContaining("512 bytes");
      PutOptions stale = PLAIN.withDelay(Duration.ofHours(1)).withTtl(Duration.ofHours(1));
      assertThatThrownBy(() -> jobs.put("q", "a", stale)).hasMessageContaining("ttl");
      jobs.put("q", "fits", PLAIN.withHeader("h", "x".repeat(16_379)));
      assertThatThrownBy(() -> jobs.put("q", "a", PLAIN.withHeader("h", "x".repeat(16_380))))
          .hasMessageContaining("headers");
      assertThatThrownBy(() -> jobs.put("q", new Object())).hasMessageContaining("encode");
    });
  }

  @Test
  void soDoesOneWithATimeThatTheServerWouldRefuse() {
    Duration hour = Duration.ofHours(1);
    Duration century = Duration.ofDays(36_525);
    Duration tooLong = century.plusMillis(1);
    PutOptions inTwoHours = PLAIN.withReadyAt(Instant.now().plus(hour.multipliedBy(2)));
    List<PutOptions> refused =
        List.of(
            PLAIN.withReadyAt(Instant.parse("9999-12-31T00:00:00Z")),
            PLAIN.withReadyAt(Instant.MAX),
            PLAIN.withDelay(tooLong),
            PLAIN.withTtl(tooLong),
            PLAIN.withTimeLimit(tooLong),
            PLAIN.withDebounce("doc", hour, tooLong),
            PLAIN.withDebounce("doc", hour, hour).withDelay(hour.multipliedBy(2)),
            inTwoHours.withTtl(hour));
    commit(() -> {
      for (PutOptions options : refused) {
        assertThatThrownBy(() -> jobs.put("q", "a", options))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("to 100 years");
      }
      jobs.put("q", "a", PLAIN.withDelay(century));
      jobs.put("q", "a", inTwoHours.withTtl(century));
      jobs.put("q", "past", PLAIN.withReadyAt(Instant.EPOCH).withTtl(hour));
    });
    assertThat(sent()).containsExactly("past");
  }

  @Test
  void anImmediatePutIgnoresTheTransaction() {
    rollBack(
        Propagation.REQUIRED,
        () -> {
          jobs.put("q", "a", PLAIN.withImmediate());
          assertThat(sent()).containsExactly("a");
        });
  }

  @Test
  void thePropertyMakesAllPutsImmediate() {
    application()
        .withPropertyValues("mini-redis.queue.immediate=true")
        .run(other ->
            rollBack(Propagation.REQUIRED, () -> other.getBean(QueueTemplate.class).put("q", "a")));
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void theApplicationsOwnClientTakesPartToo() {
    application()
        .withBean(
            MiniRedisQueues.class, () -> MiniRedisQueues.connect(String.valueOf(server.uri())))
        .run(other -> {
          Queue<String> own = other.getBean(MiniRedisQueues.class).queue("q", Codec.string());
          rollBack(Propagation.REQUIRED, () -> own.putNowait("dropped"));
          commit(() -> own.putNowait("a"));
        });
    assertThat(sent()).containsExactly("a");
  }

  private static ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration.class))
        .withPropertyValues("spring.data.redis.url=" + server.uri());
  }

  static class TenantListener {
    final ThreadLocal<String> tenant = new ThreadLocal<>();

    @QueueListener("tenants")
    String greet(String greeting) {
      return greeting + " " + tenant.get();
    }
  }

  @Test
  void interceptorsSeeTheCallersContextAndLeaveTransactionsInEffect() {
    TenantListener listener = new TenantListener();
    ThreadLocal<String> tenant = listener.tenant;
    PutInterceptor save =
        put -> put.withOptions(put.options().withHeader("tenant", tenant.get())).send();
    JobInterceptor restore =
        (job, chain) -> {
          tenant.set(job.headers().get("tenant") + job.headers().get("suffix"));
          chain.proceed();
        };
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration.class))
        .withPropertyValues("spring.data.redis.url=" + server.uri())
        .withBean(TenantListener.class, () -> listener)
        .withBean(PutInterceptor.class, () -> save)
        .withBean(JobInterceptor.class, () -> restore)
        .run(application -> {
          application
              .getBean(MiniRedisQueues.class)
              .interceptPuts(
                  put -> put.withOptions(put.options().withHeader("suffix", "!")).send());
          QueueTemplate template = application.getBean(QueueTemplate.class);
          tenant.set("acme");
          run(
              Propagation.REQUIRED,
              status -> {
                template.put("q", "rolled back");
                status.setRollbackOnly();
              });
          commit(() -> {
            template.put("tenants", "hello", PLAIN.withId("greeting"));
            tenant.set("another at the commit");
          });

          assertThat(sent()).isEmpty();
          Queue<String> queue = template.queue("tenants", String.class);
          assertThat(queue.result("greeting", Codec.bytes(), Duration.ofMinutes(1)).orElseThrow())
              .asString(StandardCharsets.UTF_8)
              .isEqualTo("hello acme!");
        });
  }
}
