package io.miniredis.it.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.server.persistence.snapshot.RdbCheck;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Kills the server repeatedly: under load, during a rewrite of the append-only file, during a
 * snapshot, and while loading. With {@code appendfsync always} no acknowledged write may be lost,
 * transactions and scripts must be complete or absent, and the snapshot must be the old or the new
 * one. {@code -Dkills=N} sets the number of kills.
 */
@Tag("slow")
class CrashRecoveryTest {
  private static final int KILLS = Integer.getInteger("kills", Math.max(4, Sample.count(12)));
  private static final int CLIENTS = 4;
  private static final String SCRIPT =
      "redis.call('incr', KEYS[1]) redis.call('incr', KEYS[2]) return 1";

  private static final int BALLAST = 20_000; // makes writing and loading take a while
  private static final int PATIENCE_MILLIS = 30_000;
  private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The activity of the server when it is killed. */
  private enum Moment {
    LOAD,
    REWRITE,
    SNAPSHOT,
    NOTHING_ELSE
  }

  @TempDir Path directory;
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final List<Load> loads = new ArrayList<>();
  private final Map<Moment, Integer> kills = new EnumMap<>(Moment.class);
  private String fsyncPolicy = "always";
  private long acknowledged;
  private long snapshots;

  /**
   * The counters of one client: how many increments of each were sent, and how many acknowledged.
   */
  private static final class Load implements Runnable {
    private final int number;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile int port;

    Load(int number) {
      this.number = number;
    }

    String key(String name) {
      return "{" + number + "}" + name;
    }

    @Override
    public void run() {
      try (Jedis redis = new Jedis("127.0.0.1", port, PATIENCE_MILLIS)) {
        while (true) {
          sent.incrementAndGet();
          redis.incr(key("count"));
          try (Transaction transaction = redis.multi()) {
            transaction.incr(key("a"));
            Response<Long> b = transaction.incr(key("b"));
            transaction.exec();
            assertThat(b.get()).isPositive();
          }
          redis.eval(SCRIPT, 2, key("c"), key("d"));
          acknowledged.incrementAndGet();
        }
      } catch (JedisException killed) {
        Thread.currentThread().isInterrupted();
      }
    }
  }

  private MiniRedisProcess launch(int loadDelayMicros) {
    return MiniRedisProcess.launch(
        "--dir",
        directory.toString(),
        "--appendonly",
        "yes",
        "--appendfsync",
        fsyncPolicy,
        "--auto-aof-rewrite-percentage",
        "0",
        "--key-load-delay",
        Integer.toString(loadDelayMicros),
        "--save",
        "");
  }

  @Test
  void nothingAcknowledgedIsLost() throws Exception {
    fill();
    for (int kill = 0; kill < KILLS; kill++) {
      Moment moment = Moment.values()[random.nextInt(Moment.values().length)];
      if (moment == Moment.LOAD) {
        killWhileItLoads();
      } else {
        try (MiniRedisProcess server = launch(0).answering()) {
          check(server.port());
          killUnderLoad(server, moment);
        }
        checkSnapshot();
      }
      kills.merge(moment, 1, Integer::sum);
    }
    try (MiniRedisProcess server = launch(0).answering()) {
      check(server.port());
    }
    System.out.printf(
        Locale.ROOT,
        "%d kills %s: %d rounds of 3 writes acknowledged, lost 0; snapshots looked at: %d, damaged 0%n",
        KILLS,
        kills,
        acknowledged,
        snapshots);
    assertThat(acknowledged).isGreaterThan(KILLS / 2);
  }

  @Test
  void withoutFsyncAKilledProcessStillLosesNothing() throws Exception {
    fsyncPolicy = "no";
    fill();
    for (int kill = 0; kill <= KILLS / 4; kill++) {
      try (MiniRedisProcess server = launch(0).answering()) {
        check(server.port());
        killUnderLoad(server, Moment.NOTHING_ELSE);
      }
    }
    assertThat(acknowledged).isPositive();
  }

  private void fill() throws Exception {
    System.out.println("seed " + seed);
    for (int i = 0; i < CLIENTS; i++) {
      loads.add(new Load(i));
    }
    try (MiniRedisProcess server = launch(0).answering();
        Jedis redis = new Jedis("127.0.0.1", server.port(), PATIENCE_MILLIS)) {
      redis.eval("for i = 1, " + BALLAST + " do redis.call('set', 'ballast' .. i, i) end");
      redis.bgrewriteaof();
      // key-load-delay slows only a base down, so the rewrite must be complete.
      Await.patiently(
          "the rewrite ends",
          () -> redis.info("persistence").contains("aof_rewrite_in_progress:0"));
    }
  }

  private void killWhileItLoads() throws Exception {
    try (MiniRedisProcess server = launch(100)) {
      awaitLoading(server);
      TimeUnit.MILLISECONDS.sleep(random.nextInt(500)); // at a random moment
      server.process().kill();
    }
  }

  private static void awaitLoading(MiniRedisProcess server) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (System.nanoTime() < deadline && server.process().isAlive()) {
      try (Socket socket = new Socket("127.0.0.1", server.port())) {
        socket.getOutputStream().write(PING);
        assertThat(socket.getInputStream().read()).as("-LOADING").isEqualTo('-');
        return;
      } catch (IOException notYet) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
    throw new AssertionError("it does not listen: " + server.log());
  }

  private void killUnderLoad(MiniRedisProcess server, Moment moment) throws Exception {
    long before = loads.getFirst().acknowledged.get();
    List<Thread> threads = new ArrayList<>();
    for (Load load : loads) {
      load.port = server.port();
      threads.add(Thread.ofPlatform().daemon().start(load));
    }
    Await.patiently("a write is acknowledged", () -> loads.getFirst().acknowledged.get() > before);
    TimeUnit.MILLISECONDS.sleep(20 + random.nextInt(300)); // at a random moment
    if (moment != Moment.NOTHING_ELSE) {
      try (Jedis redis = new Jedis("127.0.0.1", server.port(), PATIENCE_MILLIS)) {
        if (moment == Moment.REWRITE) {
          redis.bgrewriteaof();
        } else {
          redis.bgsave();
        }
      }
      TimeUnit.MILLISECONDS.sleep(random.nextInt(300));
    }
    server.process().kill();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void checkSnapshot() {
    Path snapshot = directory.resolve("dump.rdb");
    if (Files.exists(snapshot)) {
      List<String> messages = new ArrayList<>();
      assertThat(RdbCheck.check(snapshot, messages::add)).as("%s", messages).isTrue();
      snapshots++;
    }
  }

  private void check(int port) {
    acknowledged = 0;
    try (Jedis redis = new Jedis("127.0.0.1", port, PATIENCE_MILLIS)) {
      assertThat(redis.get("ballast" + BALLAST)).isEqualTo(Integer.toString(BALLAST));
      assertThat(redis.dbSize()).isGreaterThanOrEqualTo(BALLAST);
      for (Load load : loads) {
        long count = number(redis, load.key("count"));
        long a = number(redis, load.key("a"));
        long b = number(redis, load.key("b"));
        long c = number(redis, load.key("c"));
        long d = number(redis, load.key("d"));
        assertThat(a).as("MULTI is all or nothing").isEqualTo(b);
        assertThat(c).as("a script is all or nothing").isEqualTo(d);
        long least = load.acknowledged.get();
        assertThat(List.of(count, a, c))
            .allSatisfy(n -> assertThat(n).isBetween(least, load.sent.get()));
        acknowledged += least;
        assertThat(count).isGreaterThanOrEqualTo(a);
        assertThat(a).isGreaterThanOrEqualTo(c);
      }
    }
  }

  private static long number(Jedis redis, String key) {
    String text = redis.get(key);
    return text == null ? 0 : Long.parseLong(text);
  }
}
