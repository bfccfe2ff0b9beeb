package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests that answer "Why is it slow?". */
class ConsoleOverviewTest {
  private final MiniRedis server = MiniRedis.builder().console().start();
  private final ConsoleSession page = new ConsoleSession(server);
  private final TestClient shop = new TestClient(server.port());

  @BeforeEach
  void signIn() {
    shop.call("CLIENT", "SETNAME", "shop");
    page.signIn("{}");
  }

  @AfterEach
  void close() {
    shop.close();
    server.close();
  }

  @Test
  void theFirstVisitHasEarlierSamplesAndStallsWithoutAnySetting() {
    shop.call("SET", "k", "v");
    shop.call("EVAL", "local t = os.clock() while os.clock() - t < 0.05 do end", "0");
    long end = server.clock().millis() + 1000;
    Await.until("a second has passed", () -> server.clock().millis() > end);

    String overview = page.post("overview", "{}").body();

    assertThat(overview.split("sample_")).hasSizeGreaterThan(2);
    assertThat(overview)
        .contains("calls=2,", "clients=1,keys=1", "last_stall_command", "evicted_keys");
    assertThat(overview).doesNotContain("clients=2");
    assertThat(server.execute("LATENCY", "LATEST").list()).as("as in Redis").isEmpty();
    assertThat(server.execute("INFO", "everything").text()).doesNotContain("sample_");
  }

  @Test
  void theSlowLogIsWholeAndNamesTheClients() {
    shop.send("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "500");
    shop.pipeline(Collections.nCopies(200, "GET k").toArray(String[]::new));

    String log = page.post("slow-log", "{}").body();

    assertThat(log.split("\\[\"GET\",\"k\"]")).hasSize(201);
    assertThat(log).contains("\"shop\"", ":" + shop.localPort()).doesNotContain("HELLO");
  }

  @Test
  @Tag("slow")
  void theBusiestClientIsTheOneThatSendsMostNow() {
    try (TestClient batch = new TestClient(server.port())) {
      batch.call("CLIENT", "SETNAME", "batch");
      batch.pipeline(Collections.nCopies(20_000, "PING").toArray(String[]::new));

      var ranking = CompletableFuture.supplyAsync(() -> page.post("clients", "{'order':'rate'}"));
      Await.until("it is measured", () -> shop.send("PING").contains("PONG") && ranking.isDone());

      assertThat(ranking.join().body())
          .containsSubsequence("shop", "batch")
          .contains("\"rate\":\"0\"");
    }
  }

  @Test
  @Tag("slow")
  void theProbeFindsAServerThatAnswersHttpButRunsNoCommand() {
    assertThat(page.post("ping", "").body()).contains("false");

    shop.call("CLIENT", "PAUSE", "600000", "ALL");

    assertThat(page.post("ping", "").body()).isEqualTo("{\"isStalled\":true}");
  }

  @ParameterizedTest
  @CsvSource({"RPUSH list, Memory is full", "Q.PUT jobs, Waiting jobs have used their share"})
  void aFindingAppearsOnceTheSmallestWriteIsRefused(String write, String finding) {
    server.execute("CONFIG", "SET", "maxmemory", "2mb");
    String[] puts = Collections.nCopies(500, write + " " + "x".repeat(100)).toArray(String[]::new);
    try (TestClient producer = new TestClient(server.port())) {
      Await.until("a batch is refused", () -> producer.pipeline(puts).get(0).startsWith("-OOM"));
    }
    Await.until(
        "its buffers are free",
        () -> server.execute("INFO", "clients").text().contains("connected_clients:1\r"));

    assertThat(page.post("health", "{}").body()).contains(finding);
    server.execute("CONFIG", "SET", "maxmemory", "4mb");
    assertThat(page.post("health", "{}").body()).doesNotContain("Memory is", "Waiting jobs");
  }

  @Test
  void aBacklogOnDiskHasFiguresAndFindingsNearItsLimit(@TempDir Path directory) {
    try (MiniRedis durable =
        MiniRedis.builder()
            .console()
            .config("dir", directory.toString())
            .config("maxmemory", "4mb")
            .start()) {
      ConsoleSession itsPage = new ConsoleSession(durable);
      itsPage.signIn("{}");
      for (int i = 0; i < 320; i++) {
        durable.execute("Q.PUT", "jobs", "x".repeat(16 << 10));
      }
      assertThat(itsPage.post("overview", "{}").body()).contains("queue_disk_jobs");
      assertThat(itsPage.post("health", "{}").body()).doesNotContain("Waiting jobs");

      String field = durable.execute("INFO").text().split("queue_disk_bytes:", 2)[1];
      long bytes = Long.parseLong(field.lines().findFirst().orElseThrow());
      durable.execute("CONFIG", "SET", "queue-disk-limit", Long.toString(bytes * 6 / 5));
      assertThat(itsPage.post("health", "{}").body()).contains("% of their disk space");
      durable.execute("CONFIG", "SET", "queue-disk-limit", "1mb");
      assertThat(itsPage.post("health", "{}").body()).contains("have reached queue-disk-limit");
    }
  }

  @Test
  void clientsAreRankedAndFilteredWithoutTheViewsOwnConnections() {
    try (TestClient batch = new TestClient(server.port())) {
      batch.pipeline("CLIENT SETNAME batch", "PING", "PING");

      assertThat(page.post("clients", "{'order':'tot-cmds'}").body())
          .containsSubsequence("batch", "shop")
          .contains("\"total\":2", "tot-mem", "omem", "lib-name");
      assertThat(page.post("clients", "{'order':'tot-cmds','text':'SHOP'}").body())
          .contains("shop")
          .doesNotContain("batch");
    }
  }
}
