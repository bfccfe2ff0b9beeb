package io.miniredis.standalone;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code /ready} reports on a member of a replication group while it builds an index. */
@Tag("slow")
class SearchReadinessTest {
  private static final String READY = "ready";
  private static final String REBUILDING = "rebuilding search indexes";
  // Too many keys to index without a background thread.
  private static final String FILL = "for i = 1, 3000 do redis.call('HSET', i, 'year', i) end";

  @TempDir Path directory;
  private final List<Member> members = Stream.generate(Member::new).limit(3).toList();

  @AfterEach
  void stopAll() {
    members.forEach(Member::stop);
  }

  @Test
  @Timeout(600)
  void onlyAFollowerWaitsAndOnlyForTheIndexesThatItStartedWith() throws IOException {
    for (Member each : members) {
      each.start();
    }
    members.forEach(each -> each.awaitReadiness(READY));
    Member leader =
        members.stream()
            .filter(each -> each.send("ROLE").contains("master"))
            .findAny()
            .orElseThrow();
    Member follower = members.get((members.indexOf(leader) + 1) % 3);
    leader.send("EVAL", FILL, "0");
    assertThat(leader.send("FT.CREATE first SCHEMA year NUMERIC".split(" "))).isEqualTo("+OK");

    // An empty member finds the index in the log.
    follower.stop();
    Directories.delete(follower.directory());
    follower.startWithStalledBuilds();
    assertThat(follower.get("/live")).isEqualTo("alive");
    follower.builds.countDown();
    follower.awaitReadiness(READY);
    assertThat(follower.send("FT.SEARCH first * LIMIT 0 0".split(" "))).isEqualTo("[:3000]");

    // A later index does not count.
    follower.builds = new CountDownLatch(1);
    leader.send("FT.CREATE later SCHEMA year NUMERIC".split(" "));
    assertThat(follower.send("FT.INFO", "later")).contains("indexing :1");
    assertThat(follower.get("/ready")).isEqualTo(READY);

    // It finds the indexes in its snapshot, and does not wait for them while it leads.
    leader.send("CONFIG", "SET", "cluster-snapshot-log-size", "1");
    Await.patiently(
        "it has a snapshot", () -> !follower.send("INFO", "cluster").contains("snapshots_saved:0"));
    follower.stop();
    follower.startWithStalledBuilds();
    assertThat(follower.send("CLUSTER", "FAILOVER")).isEqualTo("+OK");
    follower.awaitReadiness(READY);
    leader.awaitReadiness(READY);
    assertThat(leader.send("CLUSTER", "FAILOVER")).isEqualTo("+OK");
    follower.awaitReadiness(REBUILDING);

    // A failure ends the wait.
    follower.isOutOfMemory = true;
    follower.builds.countDown();
    follower.awaitReadiness(READY);
    follower.stop();
    assertThat(TestLogs.takeErrors()).allMatch(line -> line.contains("could not be updated"));

    // So does the removal of the last unfinished index.
    follower.startWithStalledBuilds();
    leader.send("FT.DROPINDEX", "first");
    assertThat(follower.send("FT._LIST")).doesNotContain("first");
    assertThat(follower.get("/ready")).isEqualTo(REBUILDING);
    leader.send("FLUSHALL");
    follower.awaitReadiness(READY);
  }

  /** A member, which is also its own clock: a build reads that for each key, without a lock. */
  private final class Member implements Clock {
    final NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
    final int metricsPort = FreePorts.next();
    volatile CountDownLatch builds = new CountDownLatch(0);
    volatile boolean isOutOfMemory;
    @Nullable Server server;

    @Override
    public long millis() {
      return System.currentTimeMillis();
    }

    @Override
    public long nanos() {
      if (Thread.currentThread().getName().startsWith("mini-redis-index-")) {
        Await.latch(builds);
        if (isOutOfMemory) {
          throw new OutOfMemoryError("injected");
        }
      }
      return System.nanoTime();
    }

    Path directory() {
      return directory.resolve(address.id());
    }

    void start() throws IOException {
      Config config = new Config();
      config.put(Settings.PORT, address.port());
      config.put(Settings.METRICS_PORT, metricsPort);
      config.put(
          Settings.CLUSTER_NODES,
          List.of(members.stream().map(each -> "" + each.address).collect(joining(","))));
      config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 2000); // a busy machine deposes no leader
      config.put(Settings.DIR, Files.createDirectories(directory()));
      StartOptions options = StartOptions.of(config);
      options.changeEnvironment(environment -> environment.withClock(this));
      server = Server.start(options);
    }

    void startWithStalledBuilds() throws IOException {
      builds = new CountDownLatch(1);
      isOutOfMemory = false;
      start();
      Await.patiently("it has caught up", () -> get("/ready").matches(READY + "|" + REBUILDING));
      assertThat(send("FT.INFO", "first")).contains("indexing :1");
      assertThat(get("/ready")).isEqualTo(REBUILDING);
      assertThat(send("INFO", "cluster")).contains("cluster_raft_caught_up:0");
    }

    void stop() {
      builds.countDown();
      if (server != null) {
        server.close();
        server = null;
      }
    }

    void awaitReadiness(String answer) {
      Await.patiently("/ready says " + answer, () -> get("/ready").equals(answer));
    }

    String send(String... words) {
      try (TestClient client = new TestClient(address.port()).timeout(Duration.ofMinutes(1))) {
        return client.send(words);
      }
    }

    String get(String path) {
      try (TestClient http = new TestClient(metricsPort)) {
        http.writeRaw("GET " + path + " HTTP/1.0\r\n\r\n");
        return http.readToEnd().split("\r\n\r\n", 2)[1].strip();
      }
    }
  }
}
