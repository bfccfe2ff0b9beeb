package io.miniredis.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.commands.ProtocolCommand;

/**
 * A backlog of 1 GB survives a failover, and is copied to a new member, a replica and a backup.
 * Each server has the heap of a container with 256 MiB. The short form runs one scenario with a few
 * MB, which a small {@code maxmemory} sends to disk.
 */
@Tag("slow")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BacklogCopiesTest {
  private static final int ALL_JOBS = 1_000_000;
  private static final int JOBS = Math.max(6_000, Sample.count(Sample.count(ALL_JOBS)));
  private static final boolean IS_SHORT = JOBS < ALL_JOBS;
  private static final int JOB_BYTES = 1024;
  private static final int BATCH = 250;
  private static final ProtocolCommand PUT = () -> bytes("Q.PUT");
  private static final ProtocolCommand GET = () -> bytes("Q.GET");
  private static final ProtocolCommand DONE = () -> bytes("Q.DONE");

  /** The short form needs a small log too, so that a new member copies a snapshot. */
  private static final List<String> SETTINGS =
      IS_SHORT
          ? List.of("--maxmemory", "4mb", "--cluster-snapshot-log-size", "1mb")
          : List.of("--auto-aof-rewrite-percentage", "100");

  @TempDir Path home;
  private final List<LaunchedServer> started = new ArrayList<>();
  private final Map<LaunchedServer, Integer> busPorts = new HashMap<>();
  private int jobsPut;
  private long phaseStart = System.nanoTime();

  static Stream<Named<ThrowingConsumer<BacklogCopiesTest>>> scenarios() {
    return Sample.of(
        Stream.of(
            named("a replica and a backup", BacklogCopiesTest::replicaAndBackup),
            named("a failover and a new member", BacklogCopiesTest::failoverAndNewMember)));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void eachCopyHasEveryJobOnceAndInOrder(ThrowingConsumer<BacklogCopiesTest> scenario)
      throws Throwable {
    LaunchedServer.install(home);
    scenario.accept(this);
    started.forEach(LaunchedServer::assertHealthy);
  }

  @AfterEach
  void kill() {
    started.forEach(LaunchedServer::close);
  }

  private void replicaAndBackup() throws IOException {
    LaunchedServer master = start(server("master"));
    put(master, JOBS);
    report("put");

    LaunchedServer replica = start(server("replica"), "--replicaof", "127.0.0.1", master.port());
    replica.await("synchronize", () -> info(replica, "master_link_status").equals("up"));
    put(master, BATCH);
    long offset = Long.parseLong(info(master, "master_repl_offset"));
    replica.await("catch up", () -> Long.parseLong(info(replica, "slave_repl_offset")) >= offset);
    assertThat(info(master, "sync_full")).isEqualTo("1");
    report("copied to a replica");

    String digest = digestOfBacklog(master);
    assertThat(digestOfBacklog(replica)).isEqualTo(digest);
    report("compared");

    String backup = master.send("BACKUP", "CREATE");
    assertThat(backup).doesNotStartWith("-");
    Path offsite = Files.move(Path.of(backup), home.resolve("offsite"));
    master.close();
    report("backed up");

    assertThat(replica.send("REPLICAOF", "NO", "ONE")).isEqualTo("+OK");
    drain(replica);
    replica.close();
    report("drained from the replica");

    LaunchedServer restored = server("restored");
    restored.restore(offsite, SETTINGS);
    report("restored");
    assertThat(start(restored).send("PING")).isEqualTo("+PONG");
    report("loaded");
    assertThat(digestOfBacklog(restored)).isEqualTo(digest);
    drain(restored);
    report("compared, and drained from the restored server");
  }

  private void failoverAndNewMember() throws IOException {
    List<LaunchedServer> group = new ArrayList<>(List.of(server("a"), server("b"), server("c")));
    group.forEach(member -> startMember(member, group));
    LaunchedServer first = awaitLeader(group);
    first.await("accept a backlog", () -> !info(first, "queue_disk_limit").equals("0"));
    report("have a group");
    put(first, JOBS);
    report("put");

    first.close();
    group.remove(first);
    LaunchedServer second = awaitLeader(group);
    put(second, BATCH);
    report("failed over");

    assertThat(second.send("CLUSTER", "FORGET", "127.0.0.1:" + first.port())).isEqualTo("+OK");
    LaunchedServer added = server("added");
    group.add(added);
    startMember(added, group);
    awaitState(added, "not-added");
    repeatWhile(
        "-TRYAGAIN", second, "CLUSTER MEET 127.0.0.1 " + added.port() + " " + busPort(added));
    awaitState(added, "ok");
    report("copied to a new member");

    verify(second);
    group.forEach(BacklogCopiesTest::assertOnDisk);
    report("compared");

    assertThat(added.send("CLUSTER", "FAILOVER")).isEqualTo("+OK");
    added.await("take over", () -> leads(added));
    drain(added);
    verify(added);
    report("drained from the new member");
  }

  private LaunchedServer server(String name) throws IOException {
    Path directory = Files.createDirectory(home.resolve(name));
    // In the short form, the optimizing compiler would cost more CPU time than it saves.
    return IS_SHORT
        ? LaunchedServer.forBacklog(home, directory, "-XX:TieredStopAtLevel=1")
        : LaunchedServer.forBacklog(home, directory);
  }

  private LaunchedServer start(LaunchedServer server, Object... settings) {
    started.add(server.start(SETTINGS, settings));
    return server;
  }

  /** The long election timeout keeps a busy machine from deposing a leader. */
  private void startMember(LaunchedServer member, List<LaunchedServer> group) {
    String nodes =
        group.stream()
            .map(each -> "127.0.0.1:" + each.port() + "@" + busPort(each))
            .collect(joining(","));
    start(member, "--cluster-nodes", nodes, "--cluster-election-timeout", 3000);
  }

  private int busPort(LaunchedServer member) {
    return busPorts.computeIfAbsent(member, _ -> FreePorts.next());
  }

  private static LaunchedServer awaitLeader(List<LaunchedServer> group) {
    group.getFirst().await("find a leader", () -> group.stream().anyMatch(each -> leads(each)));
    group.forEach(member -> awaitState(member, "ok"));
    return group.stream().filter(BacklogCopiesTest::leads).findFirst().orElseThrow();
  }

  private static boolean leads(LaunchedServer member) {
    return member.send("INFO", "cluster").contains("cluster_raft_leader:1");
  }

  private static void awaitState(LaunchedServer member, String state) {
    String line = "(?s).*state=" + state + " [^\n,]*myself=yes.*";
    member.await("become " + state, () -> member.send("CLUSTER", "MEMBERS").matches(line));
  }

  /** Compares the members' digests. A member that is writing a snapshot cannot take part. */
  private static void verify(LaunchedServer leader) {
    repeatWhile("The check is incomplete", leader, "CLUSTER VERIFY");
    assertThat(leader.log()).doesNotContain("Consistency check failed");
  }

  /** Sends a command until it replies OK. Any other error than the expected one fails the test. */
  private static void repeatWhile(String error, LaunchedServer server, String command) {
    server.await(
        "complete " + command,
        () -> {
          String reply = server.send(command.split(" ", -1));
          assertThat(reply).containsAnyOf("+OK", error);
          return reply.equals("+OK");
        });
  }

  private static String digestOfBacklog(LaunchedServer server) {
    assertOnDisk(server);
    String digest = server.send("DEBUG", "DIGEST");
    assertThat(digest).matches("\\+\\p{XDigit}{40}");
    return digest;
  }

  private static void assertOnDisk(LaunchedServer server) {
    assertThat(Integer.parseInt(info(server, "queue_disk_jobs"))).isGreaterThan(JOBS / 2);
  }

  private static String info(LaunchedServer server, String field) {
    return server.send("INFO").split("\n" + field + ":", 2)[1].lines().findFirst().orElseThrow();
  }

  private void put(LaunchedServer server, int jobs) {
    try (Jedis jedis = server.connect();
        Pipeline puts = jedis.pipelined()) {
      for (int left = jobs; left > 0; left -= BATCH) {
        for (int i = 0; i < Math.min(left, BATCH); i++) {
          puts.sendCommand(PUT, bytes("q"), payload(jobsPut++));
        }
        assertThat(puts.syncAndReturnAll()).hasOnlyElementsOfType(byte[].class);
      }
    }
  }

  private void drain(LaunchedServer server) {
    try (Jedis jedis = server.connect()) {
      for (int next = 0; next < jobsPut; ) {
        List<?> jobs =
            (List<?>) jedis.sendCommand(GET, "q", "COUNT", "" + BATCH, "LEASE", "600000", "NOWAIT");
        assertThat(jobs).as("the jobs from %d on", next).isNotEmpty();
        try (Pipeline answers = jedis.pipelined()) {
          for (Object job : jobs) {
            List<?> fields = (List<?>) job;
            assertThat((byte[]) fields.get(2)).as("job %d", next).isEqualTo(payload(next++));
            answers.sendCommand(DONE, bytes("q"), (byte[]) fields.get(1));
          }
          assertThat(answers.syncAndReturnAll()).containsOnly(1L);
        }
      }
    }
    assertThat(server.send("Q.LEN", "q")).isEqualTo(":0");
  }

  private static byte[] payload(int job) {
    byte[] payload = new byte[JOB_BYTES];
    new Random(job).nextBytes(payload);
    return payload;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void report(String phase) {
    long now = System.nanoTime();
    System.out.printf("%d jobs %s: %d ms%n", JOBS, phase, (now - phaseStart) / 1_000_000);
    phaseStart = now;
  }
}
