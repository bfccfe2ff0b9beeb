package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.guide.EmailProducer;
import io.miniredis.server.faults.Fault;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections that stay open and answer nothing. The client's deadlines run in real time. */
@Tag("slow")
@Timeout(90)
class SilentServerTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final TestServer server = TestServer.withJournal();
  private final TcpProxy leader = new TcpProxy(server.port());
  private final TcpProxy balancer = new TcpProxy(leader.port());
  private final MiniRedisQueues queues = MiniRedisQueues.connect(balancer.uri() + "?timeout=10m");
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    balancer.close();
    leader.close();
    server.close();
  }

  @Test
  void everyCallLeavesAFrozenLeaderBehindALoadBalancerAndHealthShowsIt() throws Exception {
    Queue<String> full = queues.queue("full", Codec.string());
    full.create(QueueOptions.defaults().withMaxSize(1));
    String id = full.put("a");
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    try (Worker worker = Worker.builder(queue, job -> handled.add(job.payload())).start();
        MiniRedisQueues direct = server.connect()) {
      CompletableFuture<?> waits =
          CompletableFuture.allOf(
              full.async().put("b"),
              full.async().result(id, Codec.bytes(), LONG).thenApply(Outcome::orElseThrow),
              full.async().follow(id, 0));
      server.awaitWaiting(4);
      leader.hold();
      Await.until("the failure", () -> worker.fetchFailure().isPresent());
      server.call("CLIENT", "KILL", "TYPE", "normal"); // as a new leader knows none of them

      balancer.target(server.port());
      queue.put("after");
      assertThat(handled.take()).isEqualTo("after");
      Queue<String> itsQueue = direct.queue("full", Codec.string());
      itsQueue.taskDone(itsQueue.get(), new byte[] {1}, Codec.bytes());
      waits.get();
      assertThat(itsQueue.admin().info().totalPut()).isEqualTo(2);
      Await.until("the recovery", () -> worker.fetchFailure().isEmpty());
    }
  }

  @Test
  void aLongRetryOfAllJobsHoldsUpNoOtherCallAndKeepsItsConnection() throws Exception {
    queue.put("a");
    Fault delayed = server.faults().on("Q.RETRY").once().delay(LONG);
    CompletableFuture<Long> retried = CompletableFuture.supplyAsync(queue.admin()::retryAll);
    Await.until("it is sent", () -> delayed.hits() == 1);

    queue.put("b");

    assertThat(retried)
        .failsWithin(Duration.ofMillis(3500))
        .withThrowableOfType(TimeoutException.class);
    server.clock.advance(LONG);
    assertThat(retried.get()).isZero();
  }

  @Test
  void aWaitOnOneSilentConnectionMovesToAnother() throws Exception {
    Fault swallowed = server.faults().on("Q.GET").once().dropCommand();
    queue.put("a");
    assertThat(queue.get().payload()).isEqualTo("a");
    assertThat(swallowed.hits()).isOne();
  }

  @Test
  void aWaitIsRenewedOnItsConnectionAlsoIfTheTestClockStandsStill() {
    try (Worker worker = Worker.builder(queue, job -> {}).start()) {
      server.awaitWaiting(1);
      int identified = server.journal().entries("CLIENT ID").size();
      Await.until("a second Q.GET", () -> server.journal().entries("Q.GET").size() == 2);
      server.journal().assertCount(identified, "CLIENT ID");
      assertThat(worker.fetchFailure()).isEmpty();
    }
  }

  @Test
  void theOutcomesOfAWorkerOutlastTheTimeoutOfItsClient() throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    queue.putAll(List.of("good", "bad"));
    CountDownLatch started = new CountDownLatch(2);
    CountDownLatch proceed = new CountDownLatch(1);
    Handler<String> handler =
        job -> {
          started.countDown();
          proceed.await();
          assertThat(job.payload()).isEqualTo("good");
        };
    try (TcpProxy network = new TcpProxy(server.port());
        MiniRedisQueues impatient =
            MiniRedisQueues.builder(network.uri() + "?timeout=1s").lazyConnect(true).build();
        Worker worker = Worker.builder(impatient.queue("q", Codec.string()), handler).start()) {
      started.await();
      network.target(1);
      network.cut();
      proceed.countDown();
      for (int timeouts = 0; timeouts < 2; timeouts++) {
        assertThatThrownBy(impatient.queue("q", Codec.string())::size)
            .isInstanceOf(QueueConnectionException.class);
      }
      assertThat(worker.fetchFailure()).isPresent();

      network.target(server.port());
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(queue.admin().info()).returns(1L, QueueInfo::totalDone).returns(1L, QueueInfo::dead);
  }

  @Test
  void aNameIsTriedOnAllItsAddresses(@TempDir Path folder) throws IOException {
    Path hosts = folder.resolve("hosts");
    Files.writeString(hosts, "127.0.0.2 queue.test\n127.0.0.3 queue.test\n127.0.0.1 queue.test\n");
    Launcher.java(
            "-Djdk.net.hosts.file=" + hosts,
            "-cp",
            System.getProperty("java.class.path"),
            EmailProducer.class.getName(),
            "redis://queue.test:" + balancer.port())
        .run();
    assertThat(server.call("Q.LEN", "emails")).isEqualTo(1L);
  }
}
