package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.LiveHeap;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many servers can start and stop in one JVM without leaks. */
@Tag("slow")
class StartAndStopTest {
  private static final int SERVERS = 1000;
  private static final int WARM_UP = 100;
  private static final long HEAP_ALLOWED = 4 << 20; // for the JVM's own fluctuation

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
  void aThousandServersDoNotLeak() {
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
