package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.LiveHeap;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Many servers can start and stop in one JVM without leaks. */
@Tag("slow")
class StartAndStopTest {
  private static final int SERVERS = Sample.count(1000);
  private static final int WARM_UP = 100;
  private static final long HEAP_ALLOWED = 4 << 20; // for the JVM's own fluctuation

  /** For a thorough run: {@code -Dmini-redis.rounds=200}. */
  private static final int ROUNDS = Integer.getInteger("mini-redis.rounds", 3);

  @TempDir static Path directory;

  private static MiniRedis start(String transport) {
    return MiniRedis.builder()
        .port(0)
        .config("transport", transport)
        .config("io-threads", "2")
        .start();
  }

  private final Set<Thread> before = Thread.getAllStackTraces().keySet(); // threads of other tests

  private long serverThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread) && thread.getName().startsWith("mini-redis"))
        .count();
  }

  /** A closed server has done all its work, but its threads may take a moment to end. */
  private void awaitThreads(long expected) {
    Await.until(expected + " threads are left", () -> serverThreads() == expected);
  }

  private static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }

  @Test
  void manyServersDoNotLeak() {
    startAndStop("auto", WARM_UP); // loads classes and fills pools
    awaitThreads(0);
    long files = openFiles();
    long heap = LiveHeap.bytes();
    long direct = NetworkServer.directMemory();
    startAndStop("auto", SERVERS);
    awaitThreads(0);
    assertThat(openFiles()).isLessThanOrEqualTo(files + 2); // tolerates files of the JVM
    assertThat(LiveHeap.bytes()).isLessThan(heap + HEAP_ALLOWED);
    assertThat(NetworkServer.directMemory()).isLessThanOrEqualTo(direct);
  }

  /** One round of each documented way. A way passes its servers on while they run. */
  static Stream<Named<Way>> ways() {
    int[] ports = IntStream.generate(FreePorts::next).limit(6).toArray();
    int[] three = Arrays.copyOf(ports, 3);
    return Stream.of(
        way(
            "try-with-resources",
            use -> {
              try (MiniRedis server = MiniRedis.start()) {
                use.accept(server);
              }
            }),
        way(
            "start and stop on a fixed port",
            use -> {
              MiniRedis server = MiniRedis.builder().port(ports[0]).tls().journal().start();
              use.accept(server);
              server.stop();
            }),
        way(
            "outages, and stop during one",
            use -> {
              MiniRedis server = MiniRedis.start();
              server.takeDown();
              server.bringUp(MiniRedis.Data.DISCARD);
              use.accept(server);
              server.takeDown();
              server.stop();
            }),
        way(
            "SHUTDOWN",
            use -> {
              MiniRedis server = MiniRedis.start();
              use.accept(server);
              server.execute("SHUTDOWN");
            }),
        way(
            "files",
            use -> {
              try (MiniRedis server =
                  MiniRedis.builder()
                      .config("dir", directory.toString())
                      .config("appendonly yes")
                      .start()) {
                use.accept(server);
              }
            }),
        way(
            "a replica",
            use -> {
              try (MiniRedis master = MiniRedis.start();
                  MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
                use.accept(master);
                use.accept(replica);
              }
            }),
        way(
            "a cluster with an outage",
            use -> {
              try (EmbeddedCluster cluster = MiniRedis.cluster(2).replicas(1).start()) {
                cluster.nodes().forEach(use);
                cluster.node(0).takeDown();
                cluster.node(0).bringUp();
                use.accept(cluster.node(0));
              }
            }),
        way(
            "a cluster on fixed ports",
            use -> {
              EmbeddedCluster cluster = MiniRedis.cluster(3).ports(three).start();
              cluster.nodes().forEach(use);
              cluster.stop();
            }),
        way(
            "a group on fixed ports, stopped during an outage",
            use -> {
              EmbeddedReplicationGroup group =
                  MiniRedis.replicationGroup(3)
                      .ports(three)
                      .sentinelPorts(ports[3], ports[4], ports[5])
                      .start();
              group.nodes().forEach(use);
              group.leader().takeDown();
              group.stop();
            }),
        way(
            "a group with a port that is taken",
            use -> {
              try (MiniRedis other = MiniRedis.start()) {
                use.accept(other);
                assertThatThrownBy(
                        MiniRedis.replicationGroup(4).ports(ports[0], 0, other.port(), 0)::start)
                    .isInstanceOf(UncheckedIOException.class);
              }
            }));
  }

  private static Named<Way> way(String name, Way way) {
    return Named.of(name, way);
  }

  interface Way {
    void run(Consumer<MiniRedis> use);
  }

  @ParameterizedTest
  @MethodSource("ways")
  void noWayLeavesAnythingBehind(Way way, TestInfo test) {
    List<WeakReference<Engine>> engines = new ArrayList<>();
    Consumer<MiniRedis> use =
        server -> {
          engines.add(new WeakReference<>(EngineAccess.of(server)));
          try (TestClient client = new TestClient(server.host(), server.port())) {
            assertThat(client.send("SET", "k", "v")).matches("\\+OK|-(MOVED|READONLY) .*");
          }
        };
    way.run(use); // loads classes
    awaitThreads(0);
    long files = openFiles();
    long heap = LiveHeap.bytes();

    IntStream.range(0, ROUNDS).forEach(round -> way.run(use));

    awaitThreads(0);
    assertThat(openFiles()).isLessThanOrEqualTo(files + 2);
    long growth = LiveHeap.bytes() - heap;
    assertThat(growth).isLessThan(HEAP_ALLOWED);
    assertThat(engines).allMatch(engine -> engine.refersTo(null), "collected");
    System.out.printf(
        Locale.ROOT,
        "%s, %d rounds: %d more descriptors, %d KiB more heap%n",
        test.getDisplayName(),
        ROUNDS,
        openFiles() - files,
        growth >> 10);
  }

  @Test
  void serversWithNioDoNotLeak() {
    startAndStop("nio", 3);
    awaitThreads(0);
    long files = openFiles();
    startAndStop("nio", WARM_UP);
    awaitThreads(0);
    assertThat(openFiles()).isLessThanOrEqualTo(files + 2);
  }

  private static void startAndStop(String transport, int times) {
    for (int i = 0; i < times; i++) {
      try (MiniRedis server = start(transport);
          TestClient client = new TestClient("127.0.0.1", server.port())) {
        assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
        if (i % 3 == 0) {
          client.send("EVAL", "return 1", "0");
          server.clock().advance(Duration.ofDays(1));
          server.reset();
        }
        if (i % 2 == 0) {
          server.close(); // with a connected client
          assertThat(client.read()).isEqualTo("closed");
        }
      }
    }
  }

  @Test
  void concurrentServersAreIndependent() {
    List<MiniRedis> servers = new ArrayList<>();
    try {
      for (int i = 0; i < 20; i++) {
        servers.add(start("auto"));
        try (TestClient client = new TestClient("127.0.0.1", servers.getLast().port())) {
          assertThat(client.send("INCR", "n")).isEqualTo(":1");
        }
      }
    } finally {
      servers.forEach(MiniRedis::close);
    }
    awaitThreads(0);
  }

  @Test
  void aFailedStartDoesNotLeak() {
    try (MiniRedis first = start("auto");
        TestClient client = new TestClient("127.0.0.1", first.port())) {
      assertThat(client.send("PING")).isEqualTo("+PONG");
      long threads = serverThreads(); // of the first server
      long files = openFiles();
      for (int i = 0; i < 20; i++) {
        assertThatThrownBy(() -> MiniRedis.builder().port(first.port()).start())
            .isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> MiniRedis.builder().load(Path.of("nothing")).start())
            .isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> MiniRedis.builder().config("aclfile", "nothing").start())
            .isInstanceOf(ConfigException.class);
        assertThatThrownBy(() -> MiniRedis.builder().config("user", "x", "+nothing").start())
            .isInstanceOf(ConfigException.class);
      }
      awaitThreads(threads);
      assertThat(openFiles()).isLessThanOrEqualTo(files + 2);
    }
  }
}
