package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.faults.Fault;
import io.miniredis.testkit.TestClient;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The special cases of {@link MiniRedis#execute}. */
@Timeout(60)
class ExecuteTest {
  @Test
  void shutdownEndsTheServerAndReturns() {
    try (MiniRedis redis = MiniRedis.start()) {
      assertThat(redis.execute("SHUTDOWN").isNil()).isTrue();
      assertThat(redis.isRunning()).isFalse();
    }
  }

  @Test
  void aClientOfTheSameEventLoopIsKilled() {
    try (MiniRedis redis = MiniRedis.builder().config("io-threads", "1").start();
        TestClient client = new TestClient(redis.host(), redis.port())) {
      String id = client.send("CLIENT", "ID").substring(1);
      assertThat(redis.execute("CLIENT", "KILL", "ID", id).number()).isEqualTo(1);
      assertThat(client.read()).isEqualTo("closed");
    }
  }

  @Test
  void faultsDoNotAffectEmbeddedCommands() {
    try (MiniRedis redis = MiniRedis.start();
        TestClient client = new TestClient(redis.host(), redis.port());
        Fault fault = redis.faults().on("INCR").once().cutAfter()) {
      assertThat(redis.execute("INCR", "n").number()).isEqualTo(1);
      assertThat(fault.hits()).isZero();
      assertThat(client.send("INCR", "n")).isEqualTo("closed");
    }
  }

  @Test
  void digitsAreANumber() {
    try (MiniRedis redis = MiniRedis.start()) {
      redis.execute("SET", "counter", "-12");
      assertThat(redis.execute("GET", "counter").number()).isEqualTo(-12);
    }
  }

  @Test
  void binaryArgumentsAreUnchanged() {
    byte[] bytes = {0, (byte) 0xff, '\r', '\n'};
    try (MiniRedis redis = MiniRedis.start()) {
      redis.execute("SET".getBytes(UTF_8), "k".getBytes(UTF_8), bytes);
      assertThat(redis.execute("GET", "k").bytes()).isEqualTo(bytes);
    }
  }

  @Test
  void everyDatabaseIsAccessible() {
    try (MiniRedis redis = MiniRedis.start();
        TestClient client = new TestClient(redis.host(), redis.port())) {
      redis.execute(3, "SET", "k", "v");
      assertThat(redis.execute("EXISTS", "k").number()).isZero();
      assertThat(redis.execute(3, "GET", "k").text()).isEqualTo("v");
      client.send("SELECT", "3");
      assertThat(client.send("GET", "k")).isEqualTo("v");
      assertThatThrownBy(() -> redis.execute(16, "GET", "k"))
          .isInstanceOf(IndexOutOfBoundsException.class);
    }
  }

  @Test
  void aCommandAboutTheConnectionIsRefused() {
    try (MiniRedis redis = MiniRedis.start()) {
      for (String line :
          """
          select 1, MULTI, EXEC, WATCH k, SUBSCRIBE a, PSUBSCRIBE a b, MONITOR, AUTH u p, HELLO 3, \
          RESET, QUIT, READONLY, ASKING, client setname n, CLIENT REPLY OFF, CLIENT TRACKING ON, \
          CLIENT NO-TOUCH ON, CLIENT ID, SCRIPT DEBUG YES, HIMPORT PREPARE s f, PSYNC ? -1\
          """
              .split(", ", -1)) {
        assertThatThrownBy(() -> redis.execute(line.split(" ")), line)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("execute(1, ");
      }
      assertThat(redis.execute("CLIENT", "LIST").text()).isEmpty();
    }
  }

  @Test
  void aClusterRefusesACommandOnAllKeysThatOneMasterWouldAnswer() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(2).start()) {
      for (String line : "KEYS *,DBSIZE,SCAN 0,RANDOMKEY,FLUSHALL,FLUSHDB".split(",", -1)) {
        assertThatThrownBy(() -> cluster.execute(line.split(" ")), line)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("each of masters()");
      }
      assertThat(cluster.execute("DEL", "a").number()).isZero();
      assertThat(cluster.execute("PING").text()).isEqualTo("PONG");
    }
  }

  @Test
  void aListIsNoText() {
    try (MiniRedis redis = MiniRedis.start()) {
      assertThatThrownBy(() -> redis.execute("LRANGE", "none", "0", "-1").text())
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void onlyIllegalStateExceptionIsThrownDuringShutdown() {
    for (int i = 0; i < 20; i++) {
      MiniRedis redis = MiniRedis.start();
      FutureTask<Void> calls =
          new FutureTask<>(() -> {
            while (true) {
              redis.execute("PING");
            }
          });
      Thread.ofPlatform().daemon().start(calls);
      redis.execute("PING");
      redis.close();
      assertThatThrownBy(calls::get)
          .extracting(Throwable::getCause)
          .asString()
          .containsAnyOf("the server is closed", "the command would block");
    }
  }
}
