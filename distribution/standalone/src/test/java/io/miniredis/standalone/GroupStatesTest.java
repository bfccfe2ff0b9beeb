package io.miniredis.standalone;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a replication group through its states. In each, it compares what a read and a write do on
 * a member with everything that the member reports.
 */
@Tag("slow")
class GroupStatesTest {
  /** A state of a member, with what its clients get and what it reports. */
  private enum State {
    STARTING(
        "waits, waits, waits", "slave down, fail, no leader", "waits", "no master", "no leader"),
    ELECTING(
        "waits, waits, waits", "slave down, fail, no leader", "waits", "no master", "no leader"),
    NO_QUORUM(
        "no quorum, no quorum, no quorum",
        "slave down, fail, no leader",
        "closed",
        "no master",
        "no leader"),
    LEADING("ok, ok, ok", "master, ok, leader", "is the master", "ready", ""),
    FOLLOWING("ok, READONLY, ok", "slave up, ok, leader", "is offered", "ready", ""),
    CATCHING_UP(
        "LOADING, READONLY, ok", "slave down, fail, leader", "is down", "catching up", "loading"),
    WITH_ALARM("alarm, READONLY, ok", "slave down, fail, leader", "is down", "alarm", "alarm"),
    LOADING_AS_LEADER(
        "LOADING, LOADING, LOADING",
        "master, fail, leader",
        "is the master",
        "starting",
        "loading"),
    BEHIND_LOADING_LEADER(
        "LOADING, READONLY, LOADING",
        "slave down, fail, leader",
        "is down",
        "catching up",
        "loading");

    final Observation expected;

    State(String commands, String info, String sentinel, String readiness, String banners) {
      String health = readiness.equals("alarm") ? "alarm" : "ok";
      expected = new Observation(commands, info, sentinel, readiness, "live, " + health, banners);
    }
  }

  /**
   * @param commands the outcomes of a read, of a write, and of a write through {@code leader-port}
   * @param info the role in ROLE and INFO, the group's state in INFO and the metrics, and whether
   *     both show a leader
   * @param sentinel what the member's Sentinel port says of the member
   * @param readiness the answer of {@code /ready}
   * @param health the answers of {@code /live} and of the image's health check
   * @param banners the kinds of the console's banners
   */
  private record Observation(
      String commands,
      String info,
      String sentinel,
      String readiness,
      String health,
      String banners) {}

  private static final String NO_QUORUM = "has no quorum";
  private static final long ENOUGH_HEAP = 64 << 20;

  @TempDir Path directory;
  private final List<Member> members = Stream.generate(Member::new).limit(3).toList();

  @AfterEach
  void stopAll() {
    members.forEach(Member::finishLoad);
    members.forEach(Member::stop);
  }

  @Test
  @Timeout(600)
  void everyReportAgreesWithWhatAReadAndAWriteDo() throws IOException {
    Member first = members.get(0);
    assertWhileCommandsWait(first, State.STARTING, first::restart);
    members.subList(1, 3).forEach(Member::restart);
    Member leader = awaitLeader();
    Member follower = othersThan(leader).get(0);
    assertState(leader, State.LEADING);
    assertState(follower, State.FOLLOWING);
    fillSnapshots(leader);

    follower.stop();
    Directories.delete(follower.directory());
    follower.restartWithEndlessLoad();
    assertState(follower, State.CATCHING_UP);
    Await.patiently("the leader agrees", () -> leader.sentinelOn(follower).equals("is down"));
    follower.finishLoad();
    assertState(follower, State.FOLLOWING);
    Await.patiently("the leader agrees", () -> leader.sentinelOn(follower).equals("is offered"));

    follower.restart(0, HeapLimits.MIN_BYTES);
    assertState(follower, State.WITH_ALARM);
    follower.restart();
    assertThat(TestLogs.takeErrors()).isNotEmpty().allMatch(line -> line.contains("Alarm"));
    assertState(follower, State.FOLLOWING);
    assertThat(TestLogs.takeWarnings()).noneMatch(line -> line.contains("is down"));

    assertWhileCommandsWait(follower, State.ELECTING, () -> leaveAlone(follower));
    assertState(follower, State.NO_QUORUM);
    Await.until("it logs the loss", () -> ("" + TestLogs.takeWarnings()).contains("no majority"));

    members.forEach(Member::restartWithEndlessLoad);
    Member loading = awaitLeader();
    othersThan(loading).forEach(Member::finishLoad);
    assertState(othersThan(loading).get(0), State.BEHIND_LOADING_LEADER);
    assertState(loading, State.LOADING_AS_LEADER);

    assertThat(repliesUntilItServes(loading)).allMatch(reply -> reply.matches("-LOADING.*|\\+OK"));
    assertState(loading, State.LEADING);
    assertState(othersThan(loading).get(0), State.FOLLOWING);
  }

  /** Writes more than the smallest heap holds, and waits until all snapshots have it. */
  private void fillSnapshots(Member leader) {
    assertThat(send(leader.address.port(), "SETRANGE", "large", "4000000", "x")).startsWith(":");
    for (Member each : members) {
      String before = each.field("cluster_raft_snapshots_saved");
      Await.patiently(
          "it has saved two more snapshots",
          () -> {
            send(leader.address.port(), "SET", "filler", "x".repeat(100_000));
            long saved = Long.parseLong(each.field("cluster_raft_snapshots_saved"));
            return saved > Long.parseLong(before) + 1;
          });
    }
  }

  /** Stops the leader and the third member, after which the survivor waits for an election. */
  private void leaveAlone(Member survivor) {
    othersThan(survivor).stream().filter(each -> each.server == null).forEach(Member::restart);
    assertState(survivor, State.FOLLOWING);
    Member leader = awaitLeader();
    send(survivor.address.port(), "CONFIG", "SET", "replica-priority", "0");
    othersThan(survivor).stream().filter(each -> each != leader).forEach(Member::stop);
    leader.stop();
    Await.patiently("it notices", () -> survivor.field("cluster_has_leader").equals("0"));
  }

  /** Writes without a pause while the leader's load ends. */
  private static List<String> repliesUntilItServes(Member leader) {
    List<String> replies = new ArrayList<>();
    try (TestClient client = new TestClient(leader.address.port())) {
      replies.add(client.send("SET", "key", "value"));
      leader.config.put(Settings.KEY_LOAD_DELAY, 0);
      while (replies.get(replies.size() - 1).startsWith("-LOADING")) {
        replies.add(client.send("SET", "key", "value"));
      }
    }
    return replies;
  }

  private Member awaitLeader() {
    AtomicReference<@Nullable Member> found = new AtomicReference<>();
    Await.patiently(
        "Raft has elected a leader",
        () -> {
          members.stream()
              .filter(each -> each.field("cluster_raft_leader").equals("1"))
              .forEach(found::set);
          return found.get() != null;
        });
    return requireNonNull(found.get());
  }

  private List<Member> othersThan(Member one) {
    return members.stream().filter(each -> each != one).toList();
  }

  /** Asserts a state that lasts. Heartbeats may take a moment to spread it. */
  private static void assertState(Member member, State state) {
    AtomicReference<@Nullable Observation> last = new AtomicReference<>();
    try {
      Await.until(
          "it is " + state,
          () -> {
            last.set(member.observe());
            return state.expected.equals(last.get());
          });
    } catch (AssertionError e) {
      assertThat(last.get()).as("%s", state).isEqualTo(state.expected);
      throw e;
    }
  }

  /**
   * Asserts a state that ends when commands stop waiting for a leader. If a slow machine has missed
   * it, it is entered again.
   */
  private static void assertWhileCommandsWait(Member member, State state, Runnable enter) {
    for (int attempt = 0; attempt < 10; attempt++) {
      enter.run();
      Observation seen = member.observe();
      if (seen.commands.startsWith("waits")) {
        assertThat(seen).as("%s", state).isEqualTo(state.expected);
        return;
      }
    }
    throw new AssertionError("a read never waited in the state " + state);
  }

  /** Returns the reply, or an empty text while nothing listens. */
  private static String send(int port, String... words) {
    try (TestClient client = new TestClient(port)) {
      return client.send(words);
    } catch (UncheckedIOException e) {
      return "";
    }
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    return matcher.find() ? matcher.group(1) : "";
  }

  private final class Member {
    final NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
    final int leaderPort = FreePorts.next();
    final int sentinelPort = FreePorts.next();
    final int metricsPort = FreePorts.next();
    final int consolePort = FreePorts.next();
    volatile int healthPort;
    Config config = new Config();
    @Nullable CompletableFuture<Server> server;

    Path directory() {
      return directory.resolve(address.id());
    }

    void restart() {
      restart(0, ENOUGH_HEAP);
      requireNonNull(server).join();
    }

    void restartWithEndlessLoad() {
      restart(Integer.MAX_VALUE, ENOUGH_HEAP);
    }

    void restart(int loadDelay, long heap) {
      stop();
      config = new Config();
      config.put(Settings.PORT, address.port());
      config.put(Settings.LEADER_PORT, leaderPort);
      config.put(Settings.SENTINEL_PORT, sentinelPort);
      config.put(Settings.METRICS_PORT, metricsPort);
      config.put(Settings.CONSOLE_PORT, consolePort);
      config.put(
          Settings.CLUSTER_NODES,
          List.of(members.stream().map(each -> "" + each.address).collect(joining(","))));
      config.put(Settings.CLUSTER_SNAPSHOT_LOG_SIZE, 1L);
      config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 2000); // a busy machine deposes no leader
      config.put(Settings.CLUSTER_NODE_TIMEOUT, 4000L); // the longest wait for a leader
      config.put(Settings.CLUSTER_PING_INTERVAL, 100L);
      config.put(Settings.KEY_LOAD_DELAY, loadDelay);
      try {
        config.put(Settings.DIR, Files.createDirectories(directory()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      StartOptions options =
          StartOptions.of(config)
              .heapLimits(HeapLimits.ofEmbedded(heap))
              .healthChecks(port -> healthPort = port);
      server =
          CompletableFuture.supplyAsync(() -> Server.start(options), t -> new Thread(t).start());
      CompletableFuture<Server> starting = server;
      Await.patiently("it listens", () -> starting.isDone() || !field("cluster_members").isEmpty());
    }

    /** The server reads its settings from this very object. */
    void finishLoad() {
      config.put(Settings.KEY_LOAD_DELAY, 0);
    }

    void stop() {
      if (server != null) {
        server.join().close();
        server = null;
      }
    }

    String field(String name) {
      return find(name + ":(\\w+)", send(address.port(), "INFO", "cluster"));
    }

    /** Sends the commands first, and looks for their replies last, since they may have to wait. */
    Observation observe() {
      try (TestClient read = begin(address.port(), "EXISTS key");
          TestClient write = begin(address.port(), "SET key value");
          TestClient relayed = begin(leaderPort, "SET key value");
          TestClient sentinel = begin(sentinelPort, "SENTINEL MASTER mymaster")) {
        String info = info();
        String readiness = readiness();
        String health = health();
        String banners = banners();
        String master = replyOf(sentinel);
        if (master.startsWith("[")) {
          master = master.contains(" port " + address.port()) ? "is the master" : sentinelOn(this);
        }
        List<String> outcomes = Stream.of(relayed, write, read).map(this::outcome).toList();
        String commands = outcomes.get(2) + ", " + outcomes.get(1) + ", " + outcomes.get(0);
        return new Observation(commands, info, master, readiness, health, banners);
      }
    }

    private TestClient begin(int port, String command) {
      TestClient client = new TestClient(port).timeout(Duration.ofMillis(100));
      client.write(command.split(" "));
      return client;
    }

    private String replyOf(TestClient client) {
      try {
        return client.read();
      } catch (UncheckedIOException timeout) {
        return "waits";
      }
    }

    private String outcome(TestClient client) {
      String reply = replyOf(client);
      if (reply.contains(NO_QUORUM) || reply.contains("alarm")) {
        return reply.contains(NO_QUORUM) ? "no quorum" : "alarm";
      }
      return reply.matches("[+:].*") ? "ok" : find("(\\w+)", reply);
    }

    private String info() {
      String info = send(address.port(), "INFO", "replication", "cluster");
      String role = send(address.port(), "ROLE");
      String metrics = get("/metrics");
      String inRole = role.contains(" connected ") ? "slave up" : "slave down";
      return String.join(
          ", ",
          agreed(
              (find("role:(\\w+)", info) + " " + find("master_link_status:(\\w+)", info)).trim(),
              role.startsWith("[master") ? "master" : inRole),
          agreed(
              find("replication_group_state:(\\w+)", info),
              metrics.contains("\nminiredis_cluster_up 1") ? "ok" : "fail"),
          agreed(
              info.contains("cluster_has_leader:1") ? "leader" : "no leader",
              metrics.contains("\nminiredis_cluster_has_leader 1") ? "leader" : "no leader"));
    }

    private String agreed(String one, String other) {
      return one.equals(other) ? one : one + " but also " + other;
    }

    /** Returns how this member's SENTINEL REPLICAS lists a member. */
    String sentinelOn(Member replica) {
      String entry =
          find(
              "(name " + replica.address.endpoint() + " [^]]*)",
              send(sentinelPort, "SENTINEL", "REPLICAS", "mymaster"));
      return agreed(
          entry.contains(" flags slave ") ? "is offered" : "is down",
          entry.contains(" master-link-status ok ") ? "is offered" : "is down");
    }

    private String readiness() {
      String response = get("/ready");
      return response.contains(" 200 OK")
          ? "ready"
          : find("(?s)\r\n\r\n.*?(alarm|starting|catching up|no master)", response);
    }

    private String health() {
      try (TestClient check = new TestClient(healthPort)) {
        String reply = check.read();
        return (get("/live").contains(" 200 OK") ? "live, " : "dead, ")
            + (reply.equals("+OK") ? "ok" : find("(\\w+)", reply));
      }
    }

    private String banners() {
      String token = find("\"token\":\"([^\"]+)\"", post("sign-in", ""));
      return Pattern.compile("\"kind\":\"(no-leader|loading|alarm)\"")
          .matcher(post("health", "X-Console-Token: " + token + "\r\n"))
          .results()
          .map(kind -> kind.group(1).replace('-', ' '))
          .distinct()
          .collect(joining(", "));
    }

    private String get(String path) {
      return http(metricsPort, "GET " + path + " HTTP/1.0\r\n\r\n");
    }

    private String post(String name, String headers) {
      return http(
          consolePort,
          ("POST /api/" + name + " HTTP/1.0\r\nHost: localhost\r\n" + headers)
              + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}");
    }

    private String http(int port, String request) {
      try (TestClient http = new TestClient(port)) {
        http.writeRaw(request);
        return http.readToEnd();
      }
    }
  }
}
