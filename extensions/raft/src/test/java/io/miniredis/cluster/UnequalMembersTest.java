package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what docs/guides/members.md and high-availability.md promise about members that have their
 * own heaps and clocks.
 */
@Tag("slow")
class UnequalMembersTest {
  private static final long MIB = 1 << 20;
  private static final long HOUR = 3_600_000;
  private static final String VALUE = "x".repeat(96 << 10);

  @TempDir Path directory;
  private final List<NodeAddress> members = Stream.generate(Addresses::next).limit(4).toList();
  private final List<MachineClock> clocks = Stream.generate(MachineClock::new).limit(4).toList();
  private final Map<Integer, MiniRedis> running = new TreeMap<>();

  /** A clock whose time of day can be set, as that of a machine. */
  private static final class MachineClock implements Clock {
    volatile long ahead;

    @Override
    public long millis() {
      return Clock.system().millis() + ahead;
    }

    @Override
    public long nanos() {
      return Clock.system().nanos();
    }
  }

  @AfterEach
  void stopAll() {
    running.values().parallelStream().forEach(MiniRedis::close);
  }

  @Test
  void theSmallestMemberLimitsTheGroupUnlessTheDataIsTooLargeForIt() throws IOException {
    start(0, 32);
    start(1, 32);
    start(2, 8);
    promote(0);

    assertThat(fill(0))
        .startsWith("-OOM")
        .contains("of " + 6 * MIB + " bytes", "smallest member, " + members.get(2).endpoint());
    assertThat(send(0, "SETRANGE", "large", "" + 10 * MIB, "x")).startsWith("-OOM");
    assertThat(send(2, "DBSIZE")).isEqualTo(send(0, "DBSIZE"));

    stop(2);
    promote(1);
    assertThat(fill(1)).as("its limit outlasts it, and a failover").startsWith("-OOM");
    assertThat(field(1, "jvm_heap_limit")).isEqualTo(6 * MIB);
    assertThat(send(1, "DEL", "key0")).isEqualTo(":1");

    assertThat(send(1, "CONFIG", "SET", "maxmemory", "100mb", "maxmemory-policy", "allkeys-lru"))
        .isEqualTo("+OK");
    assertThat(fill(1)).as("a cache evicts instead").isEqualTo("+OK");
    assertThat(field(1, "used_memory")).isLessThan(7 * MIB);
    long evicted = field(1, "evicted_keys");

    start(3, 4);
    NodeAddress added = members.get(3);
    assertThat(send(1, "CLUSTER", "MEET", added.host(), "" + added.port(), "" + added.busPort()))
        .contains("cannot be added", "jvm_heap_limit is " + 3 * MIB);

    start(2, 4);
    awaitAlarm(2, "insufficient-memory");
    patiently( // it may still be trying to load a snapshot
        "it refuses to lead",
        () -> send(2, "CLUSTER", "FAILOVER").matches(".*insufficient-memory.*heapLimit.*"));
    assertThat(field(1, "cluster_memory_limit")).isEqualTo(6 * MIB);
    assertThat(field(1, "evicted_keys")).isEqualTo(evicted);

    long snapshots = field(2, "cluster_raft_snapshots_saved");
    patiently(
        "the leader's snapshots compact its log",
        () -> fill(1).equals("+OK") && field(2, "cluster_raft_snapshots_saved") > snapshots);

    stop(0);
    assertThat(send(1, "FLUSHALL")).as("it still counts for the majority").isEqualTo("+OK");
    assertThat(send(1, "SET", "after", "all")).isEqualTo("+OK");
    patiently("it rejoins", () -> send(2, "GET", "after").equals("all"));
    patiently("its limit counts", () -> field(1, "cluster_memory_limit") == 3 * MIB);
  }

  @Test
  void aWrongClockExpiresNothing() throws IOException {
    for (int member = 0; member < 3; member++) {
      start(member, 32);
    }
    promote(0);
    assertThat(send(0, "SET", "lock", "A", "PX", "600000")).isEqualTo("+OK");
    assertThat(send(0, "Q.PUT", "jobs", "later", "ID", "a", "DELAY", "" + HOUR)).isEqualTo("a");

    clocks.get(0).ahead = 2 * HOUR;
    assertThat(send(0, "GET", "lock")).isEqualTo("A");
    assertThat(field(0, "cluster_clock_offset_ms")).isBetween(HOUR, 3 * HOUR);
    patiently("others see it", () -> field(1, "cluster_max_clock_difference_ms") > HOUR);
    assertThat(send(1, "GET", "lock")).isEqualTo("A");

    stop(0);
    start(0, 32);
    assertThat(send(0, "GET", "lock")).as("the first read after a start").isEqualTo("A");

    promote(1);
    assertThat(send(2, "CONFIG", "SET", "cluster-replica-no-failover", "yes")).isEqualTo("+OK");
    stop(1);
    patiently("it leads", () -> leads(0));
    assertThat(send(0, "GET", "lock")).isEqualTo("A");
    assertThat(send(0, "Q.INFO", "jobs")).contains("ready :0 delayed :1");
    assertThat(send(0, "SET", "second", "B", "EX", "600")).isEqualTo("+OK");
    assertThat(Long.parseLong(send(2, "TTL", "second").substring(1))).isBetween(500L, 602L);

    stop(2);
    stop(0);
    start(0, 32);
    start(1, 32);
    patiently("one of the two leads", () -> leads(0) || leads(1));
    assertThat(send(0, "GET", "lock")).as("the earlier clock prevails").isEqualTo("A");
    assertThat(send(1, "GET", "lock")).isEqualTo("A");

    clocks.get(0).ahead = 0;
    patiently("the clock is right", () -> Math.abs(field(0, "cluster_clock_offset_ms")) < 1000);
    clocks.forEach(clock -> clock.ahead = HOUR);
    patiently("a majority may set the time", () -> send(0, "EXISTS", "lock").equals(":0"));
  }

  private void start(int member, long heapMib) throws IOException {
    NodeAddress address = members.get(member);
    List<NodeAddress> nodes = members.subList(0, Math.max(3, member + 1));
    running.put(
        member,
        MiniRedis.builder()
            .port(address.port())
            .clock(clocks.get(member))
            .heapLimit(heapMib * MIB)
            .config("io-threads", "1")
            .config("dir", Files.createDirectories(directory.resolve(address.id())).toString())
            .config("cluster-nodes", nodes.stream().map(Object::toString).collect(joining(",")))
            .config("cluster-snapshot-log-size", "1mb")
            // the tests choose the leader, so a stall of the machine must not cause an election
            .config("cluster-election-timeout", "3000")
            .config("cluster-ping-interval", "100")
            .start());
  }

  private void stop(int member) {
    running.remove(member).close();
  }

  private void promote(int member) {
    patiently(
        "the member leads",
        () -> leads(member) || sendUnlessClosed(member, "CLUSTER", "FAILOVER").equals("+OK"));
  }

  private boolean leads(int member) {
    return sendUnlessClosed(member, "SET", "probe", "1").equals("+OK");
  }

  private void awaitAlarm(int member, String alarm) {
    patiently("the alarm " + alarm, () -> send(member, "DBSIZE").contains(alarm));
  }

  /** Writes 8 MiB, and returns the last reply, or the first error. */
  private String fill(int member) {
    try (TestClient client = new TestClient(members.get(member).port())) {
      String reply = "+OK";
      for (int i = 0; i < 8 * MIB / VALUE.length() && reply.equals("+OK"); i++) {
        reply = client.send("SET", "key" + i, VALUE);
      }
      return reply;
    }
  }

  private long field(int member, String name) {
    return send(member, "INFO", "memory", "stats", "cluster")
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  private String send(int member, String... words) {
    try (TestClient client = new TestClient(members.get(member).port())) {
      return client.send(words);
    }
  }

  private String sendUnlessClosed(int member, String... words) {
    try {
      return send(member, words);
    } catch (UncheckedIOException e) { // a leader closes its connections when it hands over
      return "closed";
    }
  }
}
