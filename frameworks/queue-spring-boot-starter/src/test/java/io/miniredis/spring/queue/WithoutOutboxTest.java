package io.miniredis.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.PutOptions;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.QueueOrder;
import io.miniredis.client.Worker;
import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.event.TransactionPhase;

/** An outage or a full queue neither keeps the pool's connections nor loses committed work. */
@Timeout(120)
class WithoutOutboxTest {
  private static final String IMPATIENT = "mini-redis.queue.failover-timeout=300ms";
  private static final byte[] KB_8 = new byte[8 << 10];

  private static Shop shop(Deployment server) {
    String url =
        "jdbc:h2:mem:" + UUID.randomUUID() + ";INIT=CREATE TABLE IF NOT EXISTS orders (id INT)";
    return new Shop(url, server).with("mini-redis.queue.outbox.enabled=false");
  }

  private static void order(Shop shop) {
    shop.commit(() -> {
      shop.database.update("INSERT INTO orders VALUES (1)");
      shop.jobs.put("q", "a");
    });
  }

  private static boolean tryOrder(Shop shop) {
    try {
      order(shop);
      return true;
    } catch (QueueConnectionException unreachable) {
      return false;
    }
  }

  private static long size(Deployment server) {
    return server.execute("Q.LEN", "q").number();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void whileTheServerIsDownEvenTheFirstTransactionRollsBack(boolean isBean) {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop unstarted = shop(server).with(IMPATIENT)) {
      Shop shop = isBean ? unstarted.start() : unstarted.startWithoutManagerBean();
      server.takeDown();
      assertThatThrownBy(() -> order(shop))
          .isInstanceOf(QueueConnectionException.class)
          .hasMessageContaining("queue q has been unreachable");
      assertThatThrownBy(() -> shop.commit(() -> shop.jobs.send("q", "job", "name", 1)))
          .isInstanceOf(QueueConnectionException.class);
      assertThat(shop.count("orders")).isZero();

      server.bringUp();
      Await.until("an order is accepted", () -> tryOrder(shop));
      assertThat(size(server)).isOne();
    }
  }

  @Test
  @Tag("slow")
  void soItDoesWhileTheServerIsSilent() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).with(IMPATIENT).start()) {
      server.faults().on("Q.PUT").delay(Duration.ofHours(1));
      assertThat(tryOrder(shop)).isFalse();
      assertThat(shop.count("orders")).isZero();
    }
  }

  @Test
  @Tag("slow")
  void aFailoverIsInvisibleAndAGroupWithoutAQuorumIsNot() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
        Shop shop = shop(group).start();
        Shop impatient = shop(group).with(IMPATIENT).start()) {
      order(shop);
      group.leader().takeDown();
      order(shop);
      assertThat(size(group)).isEqualTo(2);

      group.leader().takeDown();
      assertThat(tryOrder(impatient)).isFalse();
    }
  }

  @Test
  @Tag("slow")
  void aPutThatIsMadeAfterTheCommitWaitsForTheServer() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).with("mini-redis.queue.failover-timeout=1ms").start()) {
      List<Consumer<Runnable>> callbacks =
          List.of(
              Shop::afterCommit,
              work -> Shop.listen(TransactionPhase.AFTER_COMMIT, work),
              work -> Shop.listen(TransactionPhase.AFTER_COMMIT, () -> shop.commit(work)));
      for (Consumer<Runnable> callback : callbacks) {
        server.takeDown();
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(server::bringUp);
        String[] id = {""};
        shop.commit(() -> callback.accept(() -> id[0] = shop.jobs.put("q", "a")));
        assertThat(shop.jobs.queue("q", String.class).admin().job(id[0])).isPresent();
      }
    }
  }

  @Test
  void committedWorkPassesTheSizeOfItsQueue() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).start()) {
      server.execute("Q.CREATE", "q", "MAXSIZE", "1");
      shop.jobs.put("q", "fills it");
      CompletableFuture<String> waiting = shop.jobs.queue("q", String.class).async().put("waits");
      Await.until("a producer waits", () -> server.blockedClients() == 1);

      shop.commit(() -> {
        shop.jobs.put("q", "a");
        shop.jobs.queue("q", String.class).putAllNowait(List.of("b", "c"), PutOptions.defaults());
        Shop.afterCommit(() -> shop.jobs.put("q", "d"));
        Shop.listen(TransactionPhase.AFTER_COMMIT, () -> shop.jobs.put("q", "e"));
      });

      assertThat(size(server)).isEqualTo(6);
      assertThat(waiting).isNotDone();
    }
  }

  @Test
  void itPassesTheSizeOfItsGroupToo() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).start()) {
      server.execute("Q.CREATE", "q", "GROUPSIZE", "1");
      Runnable put = () -> shop.jobs.put("q", "a", PutOptions.defaults().withGroup("g"));
      put.run();

      shop.commit(() -> {
        put.run();
        Shop.afterCommit(put);
        Shop.listen(TransactionPhase.AFTER_COMMIT, put);
      });

      assertThat(size(server)).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "REPLICAOF 127.0.0.1 1,              REPLICAOF NO ONE,                   READONLY",
    "CONFIG SET min-replicas-to-write 1, CONFIG SET min-replicas-to-write 0, NOREPLICAS",
    "CONFIG SET maxmemory 1,             CONFIG SET maxmemory 0,             OOM"
  })
  @Tag("slow")
  void whileTheServerTakesNoWritesATransactionRollsBack(String cause, String cure, String error) {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).with(IMPATIENT).start()) {
      Await.until("the client is connected", () -> tryOrder(shop));
      server.execute(cause.split(" "));
      assertThatThrownBy(() -> order(shop))
          .isInstanceOf(QueueConnectionException.class)
          .hasMessageContaining(error);
      assertThat(shop.count("orders")).isOne();

      server.execute(cure.split(" "));
      Await.until("an order is accepted", () -> tryOrder(shop));
      assertThat(size(server)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"MISCONF the disk is full", "LOADING the data", "BUSY with a script"})
  @Tag("slow")
  void aRefusalThatEndsWithinTheTimeoutIsInvisible(String error) {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).start();
        Shop impatient = shop(server).with(IMPATIENT).start()) {
      server.faults().on("Q.PUT").times(3).error(error);
      order(shop);
      assertThat(size(server)).isOne();

      server.faults().on("Q.PUT").error(error);
      assertThat(tryOrder(impatient)).isFalse();
    }
  }

  @Test
  void aFinalRefusalRollsBackAtOnceAndAProbeWritesNothing() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).start()) {
      shop.rollBack(() -> shop.jobs.put("q", "a"));
      assertThat(server.execute("DBSIZE").number()).isZero();

      server.execute("SET", "q", "no queue");
      assertThatThrownBy(() -> order(shop)).hasMessageContaining("WRONGTYPE");
      assertThat(shop.count("orders")).isZero();
    }
  }

  @Test
  void aPriorityRollsBackUnlessTheQueueHasPriorities() {
    try (MiniRedis server = MiniRedis.builder().start();
        Shop shop = shop(server).start()) {
      Runnable urgentOrder =
          () -> {
            shop.database.update("INSERT INTO orders VALUES (1)");
            shop.jobs.put("q", "a", PutOptions.defaults().withPriority(5));
          };
      assertThatThrownBy(() -> shop.commit(urgentOrder)).hasMessageContaining("ORDER PRIORITY");
      assertThat(shop.count("orders")).isZero();

      QueueOptions priorities = QueueOptions.defaults().withOrder(QueueOrder.PRIORITY);
      try (var declared =
          shop.jobs.queue("q", String.class).declare(it -> it.options(priorities))) {
        shop.commit(urgentOrder);
        server.execute("DEL", "q"); // as after a restart without persistence
        shop.commit(urgentOrder);
        assertThat(size(server)).isOne();
      }
    }
  }

  @Test
  @Tag("slow")
  void aFullServerRollsBackProducersButNotTheHandlersThatDrainIt() throws Exception {
    try (MiniRedis server = MiniRedis.builder().config("maxmemory 8mb").start();
        Shop shop = shop(server).with(IMPATIENT).start()) {
      assertThatThrownBy(() -> IntStream.range(0, 9999).forEach(i -> shop.jobs.put("in", KB_8)))
          .hasMessageContaining("OOM");
      assertThat(tryOrder(shop)).as("a short queue beside the backlog").isTrue();
      String used =
          server.execute("INFO", "memory").text().replaceAll("(?s).*used_memory:(\\d+).*", "$1");
      server.execute("CONFIG", "SET", "maxmemory", Long.toString(Long.parseLong(used) - 100_000));
      assertThat(tryOrder(shop)).isFalse();

      CompletableFuture<Boolean> handled = new CompletableFuture<>();
      var worker =
          Worker.builder(
              shop.jobs.queue("in", byte[].class), job -> handled.complete(tryOrder(shop)));
      try (var started = worker.concurrency(1).prefetch(0).start()) {
        assertThat(handled.get()).isTrue();
      }
    }
  }

  @Test
  @Tag("slow")
  void aServerWithoutRoomForALargePutRollsBackOnlyThat() {
    try (MiniRedis server = MiniRedis.builder().config("maxmemory 8mb").start();
        Shop shop = shop(server).with(IMPATIENT).start()) {
      Await.until("the client is connected", () -> tryOrder(shop));
      Runnable large = () -> shop.commit(() -> shop.jobs.put("q", new byte[3 << 20]));

      assertThatThrownBy(() -> IntStream.range(0, 9).forEach(i -> large.run()))
          .isInstanceOf(QueueConnectionException.class);
    }
  }

  @Test
  @Tag("slow")
  void aUserWhoMayOnlyPutNoticesASilentServerToo() {
    try (MiniRedis server = MiniRedis.builder().start();
        TcpProxy network = new TcpProxy(server.port())) {
      server.execute("ACL", "SETUSER", "shop", "on", ">pw", "~q", "+@connection", "+q.put");
      try (Shop shop =
          shop(server)
              .with("mini-redis.queue.failover-timeout=1s")
              .with("spring.data.redis.url=redis://shop:pw@127.0.0.1:" + network.port())
              .start()) {
        Await.until("an order is accepted", () -> tryOrder(shop));

        network.hold();
        assertThat(tryOrder(shop)).isFalse();
        assertThat(shop.count("orders")).isOne();
        network.resume();
      }
    }
  }
}
