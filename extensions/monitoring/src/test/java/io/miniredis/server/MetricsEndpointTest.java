package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP endpoint of a whole server. */
@Tag("slow")
class MetricsEndpointTest {
  private static final String CANARY = "canary-password";

  /** A line of the text format: a comment, or a name, perhaps labels, and a number. */
  private static final Pattern LINE =
      Pattern.compile(
          "# (HELP|TYPE) [a-z0-9_]+ .+"
              + "|[a-z0-9_]+(\\{[a-z_]+=\"[^\"\\n]*\"(,[a-z_]+=\"[^\"\\n]*\")*})? [-+0-9.EINaNf]+");

  private final HttpClient http = HttpClient.newHttpClient();
  private final int port = FreePorts.next();
  private MiniRedis server;
  private TestClient client;

  @BeforeEach
  void start() {
    server =
        MiniRedis.builder()
            .port(0)
            .config("io-threads", "2")
            .config("maxmemory", "100mb")
            .config("requirepass", CANARY)
            .config("metrics-port", Integer.toString(port))
            .start();
    client = new TestClient("127.0.0.1", server.port());
    assertThat(client.send("AUTH", CANARY)).isEqualTo("+OK");
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private HttpResponse<String> get(String path) {
    try {
      URI uri = URI.create("http://127.0.0.1:" + port + path);
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private List<String> metrics() {
    return get("/metrics").body().lines().toList();
  }

  @Test
  void isHealthyAndReady() {
    assertThat(get("/health").statusCode()).isEqualTo(200);
    assertThat(get("/ready").statusCode()).isEqualTo(200);
    assertThat(get("/").statusCode()).isEqualTo(404);
  }

  @Test
  void everyLineIsInTheTextFormat() {
    client.send("GET", "k");
    HttpResponse<String> reply = get("/metrics");
    assertThat(reply.headers().firstValue("Content-Type"))
        .hasValue("text/plain; version=0.0.4; charset=utf-8");
    assertThat(reply.body().lines()).isNotEmpty().allMatch(LINE.asMatchPredicate());
  }

  @Test
  void jobGroupsThatComeAndGoShowNoNamesAndAddNoSeries() {
    Set<String> series = new TreeSet<>();
    for (int round = 0; round < 4; round++) {
      client.send("DEL", "orders");
      for (int i = 0; i < 7; i++) {
        client.send("Q.PUT", "orders", "x", "GROUP", "customer" + round + i + "@example.com");
      }
      awaitMetric("miniredis_queue_group_jobs{db=\"0\",queue=\"orders\",group=\"5\"} 1");
      List<String> lines = metrics();
      assertThat(lines).noneMatch(line -> line.contains("example.com"));
      lines.stream()
          .filter(line -> line.startsWith("miniredis_queue_group_"))
          .forEach(line -> series.add(line.substring(0, line.lastIndexOf(' '))));
    }
    assertThat(series).hasSize(10);
  }

  @Test
  void oneSettingShowsTheNamesOfJobGroups() {
    String series = "miniredis_queue_group_jobs{db=\"0\",queue=\"orders\",group=";
    client.send("Q.PUT", "orders", "x", "GROUP", "acme");
    assertThat(client.send("INFO", "queues")).containsPattern("queue0_oldest0:.*,group=acme");

    assertThat(client.send("CONFIG", "SET", "metrics-job-group-names", "yes")).isEqualTo("+OK");
    awaitMetric(series + "\"acme\"} 1");
    client.send("CONFIG", "SET", "metrics-job-group-names", "no");
    assertThat(metrics()).contains(series + "\"1\"} 1").noneMatch(line -> line.contains("acme"));
  }

  /** The rules of {@code promtool check metrics}. */
  @Test
  void everyNameFollowsTheConventionsOfPrometheus() {
    client.send("Q.PUT", "q", "job");
    client.send("GET");
    List<String> lines = metrics();
    assertThat(lines).anyMatch(line -> line.startsWith("process_cpu_seconds_total "));
    assertThat(lines.stream().filter(line -> line.startsWith("# TYPE ")))
        .allSatisfy(line -> {
          String name = line.split(" ", -1)[2];
          assertThat(name)
              .matches("[a-z0-9_]+")
              .doesNotMatch(".*_(count|sum|bucket)")
              .doesNotMatch(".*_(s|ms|us|ns|sec|b|kb|mb|gb|m|h|d)(_.*)?")
              .doesNotMatch(".*_((milli|micro|nano|kilo|mega)[a-z]+|minutes|hours|days)(_.*)?")
              .doesNotMatch(".*_(counter|gauge|summary|histogram)(_.*)?");
          assertThat(name.endsWith("_total")).as(line).isEqualTo(line.endsWith(" counter"));
          assertThat(lines).anyMatch(help -> help.startsWith("# HELP " + name + " "));
        });
  }

  @Test
  void commandsAreCountedByName() {
    client.send("SET", "k", "v");
    client.send("GET", "k");
    client.send("GET", "absent");
    client.send("LPUSH", "k", "x");
    client.send("GET");
    client.send("CONFIG", "GET", "port");
    assertThat(metrics())
        .contains(
            "miniredis_command_duration_seconds_count{command=\"get\"} 2",
            "miniredis_command_duration_seconds_count{command=\"config|get\"} 1",
            "miniredis_commands_failed_total{command=\"lpush\"} 1.0",
            "miniredis_commands_rejected_total{command=\"get\"} 1.0",
            "miniredis_error_replies_total{code=\"WRONGTYPE\"} 1.0",
            "miniredis_keyspace_lookups_total{result=\"hit\"} 1.0",
            "miniredis_keyspace_lookups_total{result=\"miss\"} 1.0")
        .anyMatch(
            line -> line.matches(".*_seconds\\{command=\"get\",quantile=\"0.999\"} (?!0\\.0$).+"))
        .anyMatch(line -> line.matches(".*_seconds_sum\\{command=\"set\"} .*"));
  }

  @Test
  void commandsWithoutCallsAndNamesThatClientsMakeUpAreNotThere() {
    client.send("NOSUCHCOMMAND", "x");
    assertThat(metrics())
        .noneMatch(line -> line.contains("command=\"zadd\""))
        .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("nosuchcommand"));
  }

  @Test
  void keysClientsAndMemoryAreThere() {
    client.send("SET", "a", "1");
    client.send("SET", "b", "2", "EX", "100");
    client.send("SELECT", "3");
    client.send("SET", "c", "3");
    client.send("SUBSCRIBE", "channel");
    assertThat(metrics())
        .contains(
            "miniredis_keys{db=\"0\"} 2.0",
            "miniredis_keys{db=\"3\"} 1.0",
            "miniredis_keys_expiring{db=\"0\"} 1.0",
            "miniredis_connections 1.0",
            "miniredis_connections_received_total 1.0",
            "miniredis_clients_blocked 0.0",
            "miniredis_pubsub_clients 1.0",
            "miniredis_pubsub_topics{kind=\"channel\"} 1.0",
            "miniredis_memory_limit_bytes 1.048576E8",
            "miniredis_event_loops 2.0",
            "miniredis_evicted_keys_total 0.0",
            "miniredis_expired_keys_total 0.0")
        .anyMatch(line -> line.matches("miniredis_memory_used_bytes [1-9].*"))
        .anyMatch(line -> line.matches("miniredis_network_input_bytes_total [1-9].*"))
        .anyMatch(line -> line.matches("miniredis_network_output_bytes_total [1-9].*"));
  }

  @Test
  void aFailedSnapshotAndItsRepairAreThere(@TempDir Path directory) throws IOException {
    server.close();
    server =
        MiniRedis.builder()
            .port(0)
            .config("dir", directory.toString())
            .config("save", "3600 1")
            .config("metrics-port", Integer.toString(port))
            .start();
    try (TestClient own = new TestClient("127.0.0.1", server.port())) {
      own.send("SET", "k", "v");
      assertThat(metrics())
          .contains(
              "miniredis_rdb_last_bgsave_status 1.0", "miniredis_rdb_changes_since_last_save 1.0")
          .anyMatch(line -> line.matches("miniredis_disk_free_bytes [1-9].*"));

      Path obstacle = Files.createDirectory(directory.resolve("dump.rdb"));
      own.send("BGSAVE");
      awaitMetric("miniredis_rdb_last_bgsave_status 0.0");
      Await.until("it is logged", () -> !TestLogs.takeErrors().isEmpty());

      Files.delete(obstacle);
      Await.until("it has saved", () -> own.send("SAVE").equals("+OK"));
      awaitMetric("miniredis_rdb_last_bgsave_status 1.0");
    } finally {
      server.close();
    }
  }

  @Test
  void aReplicaShowsItsLinkToTheMaster() {
    assertThat(metrics()).noneMatch(line -> line.matches(".*(master_link_up|disk_free).*"));
    try (MiniRedis master =
        MiniRedis.builder().port(0).config("repl-diskless-sync-delay", "0").start()) {
      client.send("REPLICAOF", "127.0.0.1", Integer.toString(master.port()));
      awaitMetric("miniredis_master_link_up 1.0");
    }
    awaitMetric("miniredis_master_link_up 0.0");
  }

  private void awaitMetric(String line) {
    Await.patiently(line, () -> metrics().contains(line));
  }

  @Test
  void theJvmIsThere() {
    Await.patiently(
        "a pause of the collector is counted",
        () -> {
          System.gc();
          return metrics().stream().anyMatch(l -> l.startsWith("jvm_gc_pause_seconds_count"));
        });
    assertThat(metrics())
        .anyMatch(line -> line.startsWith("jvm_memory_used_bytes{area=\"heap\""))
        .anyMatch(line -> line.startsWith("jvm_buffer_memory_used_bytes{id=\"direct\"}"))
        .anyMatch(line -> line.matches("miniredis_network_direct_memory_bytes [1-9].*"))
        .anyMatch(line -> line.startsWith("jvm_threads_live_threads "));
  }

  @Test
  void theLagOfEveryEventLoopIsMeasured() {
    Await.until(
        "both loops were probed",
        () ->
            metrics().stream()
                    .filter(l -> l.matches("miniredis_event_loop_lag_seconds_count\\{.*} [1-9].*"))
                    .count()
                == 2);
  }

  @Test
  void countersStartAnewAfterResetstat() {
    client.send("GET", "k");
    client.send("CONFIG", "RESETSTAT");
    assertThat(metrics())
        .noneMatch(line -> line.contains("command=\"get\""))
        .contains("miniredis_keyspace_lookups_total{result=\"miss\"} 0.0");
  }

  @Test
  void noPasswordIsShown() {
    client.send("AUTH", CANARY + "-wrong");
    client.send("ACL", "SETUSER", "u", "on", ">" + CANARY);
    client.send(CANARY);
    assertThat(get("/metrics").body()).contains("authentications_failed").doesNotContain(CANARY);
    assertThat(get("/health").body() + get("/ready").body() + get("/" + CANARY).body())
        .doesNotContain(CANARY);
  }

  /** As under a script that spins: the endpoint must not wait for any lock. */
  @Test
  void figuresArriveWhileCommandsHoldTheKeys() {
    client.send("SET", "k", "v");
    EngineInvariants.whileLocked(
        EngineAccess.of(server),
        () -> assertThat(metrics()).contains("miniredis_keys{db=\"0\"} 1.0"));
  }

  @Test
  void nothingListensAfterTheServerHasEnded() throws IOException {
    server.close();
    try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(free.getLocalPort()).isEqualTo(port);
    }
  }

  @Test
  void stallsAreCountedByCause() {
    var events = EngineAccess.of(server).slowCommandRecorder().latencies();
    events.add("gc-pause", 1, 200);
    events.add("gc-pause", 1, 50);
    assertThat(metrics())
        .contains(
            "miniredis_stalls_total{cause=\"gc-pause\"} 2.0",
            "miniredis_stall_seconds_total{cause=\"gc-pause\"} 0.25");
  }
}
