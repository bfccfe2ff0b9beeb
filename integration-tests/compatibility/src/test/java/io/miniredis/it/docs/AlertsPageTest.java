package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks docs/reference/alerts.md, its rules and its dashboard with promtool and against real
 * members.
 */
@Tag("external")
class AlertsPageTest {
  private static final DocPage PAGE = DocPage.of("reference/alerts.md");
  private static final Path FILES = DocPage.ROOT.resolve("distribution/standalone/monitoring");
  private static final Pattern SELECTOR = Pattern.compile("(miniredis_\\w+)(?:\\{([^}]*)})?");

  @TempDir Path directory;

  @Test
  void theRulesPassTheirUnitTests() {
    Programs.require("promtool");

    assertThat(Launcher.of("bash", "-ec", PAGE.block("Setup")).directory(FILES).run())
        .contains("SUCCESS");
  }

  @Test
  void everyAlertHasAUnitTestAndARunbook() throws IOException {
    String rules = read("alerts.yml");
    List<String> alerts = find("- alert: (\\w+)", rules);

    assertThat(find("alertname: (\\w+)\n +exp_alerts", read("alerts.test.yml")))
        .isNotEmpty()
        .isEqualTo(alerts);
    assertThat(
            find("### (\\w+)", Files.readString(DocPage.ROOT.resolve("docs/reference/alerts.md"))))
        .isEqualTo(alerts);
    assertThat(find("runbook: https://\\S+/docs/reference/alerts.md#(\\w+)", rules))
        .isEqualTo(alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
  }

  @Test
  void prometheusAcceptsTheConfigurationAndTheQueriesOfTheDashboard() throws IOException {
    List<Map<String, String>> queries =
        queries().stream()
            .map(
                query -> Map.of("record", "panel", "expr", query.replace("$__rate_interval", "1m")))
            .toList();
    new ObjectMapper()
        .writeValue(
            directory.resolve("panels.json").toFile(),
            Map.of("groups", List.of(Map.of("name", "panels", "rules", queries))));
    Files.copy(FILES.resolve("alerts.yml"), directory.resolve("alerts.yml"));
    Files.writeString(directory.resolve("prometheus.yml"), PAGE.blocks("Setup", "yaml").get(0));

    assertThat(promtool("check config prometheus.yml").run()).contains("rules found");
    assertThat(promtool("check rules --lint=none panels.json").run())
        .contains(queries.size() + " rules found");
  }

  @Test
  void aLeaderExportsAllThatTheFilesNameAndHandsOverWhenItsDiskHangs() throws IOException {
    try (PageShell shell = new PageShell(directory)) {
      shell.run(
          """
          export MINI_REDIS_CLUSTER_ELECTION_TIMEOUT=1000
          start() {
            mkdir $1
            bin/mini-redis --port $1 --dir $1 --metrics-port $2 \\
              --cluster-nodes 127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002 &
          }
          start 7000 7100; start 7001 7101; start 7002 7102\
          """);
      int port = shell.port(7100);
      shell.await("redis-cli -p 7000 INFO cluster", "cluster_failure_tolerance:1");
      shell.await("redis-cli -p 7000 CLUSTER FAILOVER; redis-cli -p 7000 INCRBY a 41", "41");
      shell.run("redis-cli -p 7000 NO-SUCH-COMMAND");
      shell.run("redis-cli -p 7000 Q.PUT mail job GROUP tenant");

      String ofLeader = get(port, "/metrics");
      promtool("check metrics").input(ofLeader.substring("200 ".length())).run();
      String metrics = ofLeader + metricsOfAReplica();
      assertThat(selectors()).isNotEmpty();
      assertThat(selectors().stream().filter(it -> !exports(metrics, it)).map(MatchResult::group))
          .as("the series that are not exported")
          .isEmpty();

      // Opening a named pipe for writing waits for a reader.
      shell.run("mkfifo pipe; mv pipe 7000/raft/probe");
      shell.run("redis-cli -e -p 7000 CONFIG SET cluster-disk-timeout 500");
      Await.patiently("it is unhealthy", () -> get(port, "/health").startsWith("503 alarm disk"));
      assertThat(get(port, "/ready")).startsWith("503");
      assertThat(get(port, "/live")).startsWith("200");
      assertThat(get(port, "/metrics")).contains("alarm{alarm=\"disk-stalled\"} 1");
      shell.await("redis-cli -p 7001 INCR a; redis-cli -p 7002 INCR a", "42");
      shell.await("redis-cli -p 7001 CLUSTER MEMBERS", ":7000 role=follower state=disk-stalled");
      shell.await("redis-cli -p 7001 INFO cluster", "cluster_failure_tolerance:0");

      shell.kill(7001);
      shell.kill(7002);
      shell.run("rm -r 7001 7002; start 7001 7101; start 7002 7102");
      shell.await("redis-cli -p 7002 CLUSTER MEMBERS", ":7001 role=- state=no-leader");
      assertThat(get(shell.port(7102), "/metrics"))
          .contains("_replicas_connected 0", "_members_healthy 0", "_failure_tolerance 0");
    }
  }

  private String metricsOfAReplica() {
    int port = FreePorts.next();
    try (MiniRedisProcess replica =
        MiniRedisProcess.start(
            "--metrics-port",
            Integer.toString(port),
            "--save",
            "3600 1",
            "--replicaof",
            "127.0.0.1 1")) {
      String metrics = get(port, "/metrics");
      promtool("check metrics").input(metrics.substring("200 ".length())).run();
      assertThat(replica.terminate()).isZero();
      return metrics;
    }
  }

  private static boolean exports(String metrics, MatchResult selector) {
    List<String> labels =
        find("(\\w+=\"[^\"]*\")", selector.group(2) == null ? "" : selector.group(2));
    return metrics
        .lines()
        .filter(line -> line.matches(selector.group(1) + "[ {].*"))
        .anyMatch(line -> labels.stream().allMatch(line::contains));
  }

  private static List<MatchResult> selectors() throws IOException {
    return Stream.concat(Stream.of(read("alerts.yml")), queries().stream())
        .flatMap(text -> SELECTOR.matcher(text).results())
        .toList();
  }

  private static List<String> queries() throws IOException {
    return new ObjectMapper().readTree(read("dashboard.json")).findValuesAsText("expr");
  }

  private Launcher promtool(String arguments) {
    return Launcher.of(Programs.require("promtool"), List.of(arguments.split(" ")))
        .directory(directory);
  }

  /** The status, a blank, and the body. */
  private static String get(int port, String path) {
    try {
      var http =
          (HttpURLConnection)
              URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
      int status = http.getResponseCode();
      try (var body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
        return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String read(String file) throws IOException {
    return Files.readString(FILES.resolve(file));
  }
}
