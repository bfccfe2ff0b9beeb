package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.Codec;
import io.miniredis.client.Declaration;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueDefinition;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.QueueOrder;
import io.miniredis.client.RepeatOptions;
import io.miniredis.client.TestServer;
import io.miniredis.client.Worker;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A declared queue comes back when the server loses it, and is otherwise left alone. */
@Timeout(60)
class DeclarationTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Consumer<QueueDefinition<String>> OLD =
      version(3, "@app/kept", "@app/dropped");

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static Consumer<QueueDefinition<String>> version(int maxDeliveries, String... schedules) {
    return definition -> {
      definition.options(
          QueueOptions.defaults().withMaxDeliveries(maxDeliveries).withOrder(QueueOrder.PRIORITY));
      for (String name : schedules) {
        definition.repeat(name, HOUR, "v" + maxDeliveries, RepeatOptions.defaults());
      }
      definition.ownSchedules("@app/");
    };
  }

  private String stored() {
    try {
      return queue.admin().info().options().maxDeliveries()
          + " "
          + queue.admin().repeats().stream()
              .map(each -> each.name() + "=" + each.payload())
              .toList();
    } catch (NoSuchQueueException absent) {
      return "absent";
    }
  }

  private void awaitOldVersion() {
    Await.until("the declaration", () -> stored().equals("3 [@app/dropped=v3, @app/kept=v3]"));
  }

  @Test
  void aWorkerRestoresItsQueueAfterAFlushAndRunsItsSchedule() throws Exception {
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    queue.declare(OLD);
    try (Worker worker = Worker.builder(queue, job -> handled.add(job.payload())).start()) {
      server.awaitWaiting(1);
      server.empty();
      awaitOldVersion();
      server.clock.advance(HOUR);
      assertThat(handled.take()).isEqualTo("v3");
    }
  }

  @Test
  @Tag("slow")
  void aQueueThatAPutHasRecreatedGetsItsOptionsWithoutAWorker() throws Exception {
    queue.declare(OLD).applied().get();
    server.empty();
    server.call("Q.PUT", "q", "a");
    awaitOldVersion();
  }

  @Test
  void aPutWithAPriorityRestoresItsQueueFirst() throws Exception {
    queue.declare(OLD).applied().get();
    server.empty();
    assertThat(queue.put("a", PutOptions.defaults().withPriority(1))).isNotEmpty();
  }

  @Test
  void anOldInstanceUndoesNeitherADeploymentNorAnOperatorsChange() throws Exception {
    Declaration old = queue.declare(OLD);
    old.applied().get();
    queue.admin().repeat("of-another-program", HOUR, "x");
    Declaration deployed = queue.declare(version(5, "@app/kept"));
    deployed.applied().get();
    ((DefaultDeclaration) old).reconcile().get();
    assertThat(stored()).isEqualTo("5 [@app/kept=v5, of-another-program=x]");

    server.call("Q.ALTER", "q", "MAXDELIVERIES", 9);
    ((DefaultDeclaration) old).reconcile().get();
    ((DefaultDeclaration) deployed).reconcile().get();
    assertThat(stored()).startsWith("9 ");
  }

  @Test
  void aRefusedScheduleIsReportedAndDoesNotMakeTheOptionsApplyAgain() throws Exception {
    Declaration wrong =
        queue.declare(
            version(3)
                .andThen(it -> it.repeatByCron("x", "no cron", "", RepeatOptions.defaults())));
    assertThatThrownBy(wrong.applied()::join).hasCauseInstanceOf(QueueCommandException.class);

    server.call("Q.ALTER", "q", "MAXDELIVERIES", 9);
    ((DefaultDeclaration) wrong).reconcile().get();
    assertThat(wrong.failure().orElseThrow()).hasMessageContaining("CRON");
    assertThat(stored()).isEqualTo("9 []");
  }

  @Test
  void aFullServerDoesNotKeepAWorkerFromItsJobs() throws Exception {
    queue.put("a");
    server.faults().on("Q.CREATE", "Q.REPEAT").error("OOM command not allowed");
    Declaration declaration = queue.declare(OLD);
    try (Worker worker = Worker.builder(queue, job -> {}).start()) {
      queue.join();
    }
    assertThat(declaration.failure()).isEmpty();

    server.faults().clear();
    ((DefaultDeclaration) declaration).reconcile().get();
    awaitOldVersion();
  }

  @Test
  void aProgramStartsBeforeItsServer() throws Exception {
    try (TcpProxy network = new TcpProxy(1);
        MiniRedisQueues early = MiniRedisQueues.builder(network.uri()).lazyConnect(true).build()) {
      Queue<String> its = early.queue("q", Codec.string());
      its.declare(OLD);
      try (Worker worker = Worker.builder(its, job -> {}).start()) {
        CompletableFuture<String> put = its.async().put("a");
        assertThat(FrameworkSupport.of(its).hasConnected()).isFalse();
        assertThat(worker.fetchFailure()).isPresent();

        network.target(server.port());
        put.get();
        queue.join();
        awaitOldVersion();
        assertThat(FrameworkSupport.of(its).hasConnected()).isTrue();
        Await.until("a healthy worker", () -> worker.fetchFailure().isEmpty());
      }
    }
  }

  @Test
  void aWrongPasswordFailsEvenALazyStart() {
    server.call("CONFIG", "SET", "requirepass", "right");
    assertThatThrownBy(() ->
            MiniRedisQueues.builder("redis://wrong@127.0.0.1:" + server.port())
                .lazyConnect(true)
                .build())
        .isInstanceOf(QueueConnectionException.class)
        .hasMessageContaining("WRONGPASS");
  }
}
