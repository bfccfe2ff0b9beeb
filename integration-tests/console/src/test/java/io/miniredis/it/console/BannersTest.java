package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** A banner says what is wrong with any node, on the console of any other, and ends with it. */
class BannersTest extends BrowserTestBase {
  @TempDir Path dir;

  private MiniRedis.Builder withSnapshotsOnly() {
    return MiniRedis.builder().console().config("dir", dir.toString()).config("appendonly", "no");
  }

  @Test
  void onAServer() throws IOException {
    server.close();
    server = withSnapshotsOnly().start();
    server.execute("CONFIG", "SET", "save", "");
    showsEachTrouble(server, server, "");

    server.execute("CONFIG", "SET", "save", "3600 1");
    browser.seesOnReturn(
        "The last snapshot could not be written Writes get MISCONF", "A crash would lose jobs");
    assertThat(browser.accessibilityViolations()).isEmpty();
    browser.photograph("disk");

    server.execute("CONFIG", "SET", "save", "");
    given("REPLICAOF 127.0.0.1 " + FreePorts.next());
    browser.seesOnReturn("This replica has no link to its master 127.0.0.1");
    browser.photograph("link");
  }

  @Test
  void aBackupThatFailsHasABannerUntilOneSucceeds() throws IOException {
    server.close();
    server = withSnapshotsOnly().start();
    open("keys");
    browser.sees("No keys yet");
    Files.createFile(dir.resolve("backups"));

    given("CONFIG SET backup-interval 3600");
    server.clock().advance(Duration.ofMinutes(61));
    browser.seesOnReturn("The last backup failed", "backup-dir");

    Files.delete(dir.resolve("backups"));
    server.execute("BACKUP", "CREATE");
    browser.seesNo("The last backup failed");
  }

  @Test
  void aBannerLeavesTheCommandLineInTheWindow() {
    server.close();
    server = withSnapshotsOnly().start();
    given("Q.PUT jobs one");

    open("terminal");
    browser.type("Command", "CONFIG GET *", Keys.ENTER);

    browser.sees("A crash would lose jobs", "maxmemory-policy");
    assertThat(browser.script("return document.documentElement.scrollHeight - innerHeight"))
        .isEqualTo(0L);
    browser.photograph("banner-above-terminal");
  }

  @Test
  void onAFollowerAboutItsLeader() throws IOException {
    try (EmbeddedReplicationGroup group =
        MiniRedis.replicationGroup(3).console().config("dir", dir.toString()).start()) {
      showsEachTrouble(group.replicas().get(0), group.leader(), " on 127.0.0.1:");
      browser.leave();
    }
  }

  @Test
  void onAClusterAboutAnotherShard() throws IOException {
    try (EmbeddedCluster cluster =
        MiniRedis.cluster(2).console().config("dir", dir.toString()).start()) {
      showsEachTrouble(cluster.masterOf("b"), cluster.masterOf("a"), " on 127.0.0.1:");
      browser.leave();
    }
  }

  /**
   * @param troubled the master of the key {@code a}
   * @param on how a banner begins to name its nodes
   */
  private void showsEachTrouble(MiniRedis console, MiniRedis troubled, String on)
      throws IOException {
    expectFailedRequests("422|503");
    String onTroubled = on.isEmpty() ? "" : on + troubled.port();
    browser.open(console.consoleUri() + "#/keys");
    browser.sees("No keys yet");
    assertThat(banners()).isEmpty();

    troubled.execute("CONFIG", "SET", "busy-reply-threshold", "10");
    try (TestClient client = new TestClient(troubled.port())) {
      client.write("EVAL", "while true do end", "0");
      browser.seesOnReturn("A script is blocking the server" + onTroubled);
      browser.open(console.consoleUri() + "#/overview");
      browser.sees(on.isEmpty() ? "BUSY Redis is busy" : troubled.port() + " leader busy");
      assertThat(browser.text()).doesNotContain("may not run");
      browser.photograph("busy");
      browser.click("Kill the script");
      assertThat(client.read()).contains("Script killed");
      browser.seesNo("blocking the server");
    }

    troubled.execute("Q.PUT", "a", "job");
    troubled.execute("CONFIG", "SET", "maxmemory", "1", "maxmemory-policy", "allkeys-lru");
    browser.seesOnReturn("Memory is full" + on, "raise maxmemory", "would lose all jobs" + on);
    browser.photograph("memory");
    troubled.execute("CONFIG", "SET", "maxmemory", "0");

    Files.createDirectories(dir.resolve("dump.rdb/in-the-way"));
    Files.createFile(dir.resolve("backups"));
    troubled.execute("BGSAVE");
    troubled.execute("CONFIG", "SET", "backup-interval", "3600");
    troubled.clock().advance(Duration.ofHours(3));
    Await.until(
        "the snapshot has failed",
        () -> troubled.execute("INFO", "persistence").text().contains("bgsave_status:err"));
    browser.seesOnReturn(
        "The last snapshot could not be written" + onTroubled,
        "There has been no backup for 3 hours" + on);
    assertThat(banners()).doesNotContain("Memory");
    browser.photograph("backup");
    browser.click("Dismiss");
    browser.seesNo("would lose all jobs");
  }

  @Test
  void aFunctionIsKilledButNoScriptThatHasWritten() {
    expectFailedRequests("422");
    given("CONFIG SET busy-reply-threshold 10");
    server.execute(
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function('spin', function() while true do end end)");
    open("live");
    try (TestClient client = new TestClient(server.port())) {
      client.write("FCALL", "spin", "0");
      browser.seesOnReturn("A function is blocking the server");
      browser.click("Kill the function");
      assertThat(client.read()).contains("killed");

      client.write("EVAL", "redis.call('SET', 'k', 1) while true do end", "0");
      browser.seesOnReturn("it cannot be killed", "SHUTDOWN NOSAVE");
      assertThat(banners()).doesNotContain("Kill the");
    }
  }

  private String banners() {
    return (String) browser.script("return document.querySelector('.banners').innerText");
  }

  @Test
  void theConsoleIsUpWhileTheDataLoads() {
    expectFailedRequests("422|503|ERR_CONNECTION");
    int port = FreePorts.next();
    int consolePort = FreePorts.next();
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(port)
            .config("console-port", "" + consolePort)
            .config("dir", dir.toString());
    try (MiniRedis first = builder.start()) {
      first.execute("SET", "saved-key", "1");
      first.execute("SAVE");
    }
    var starting =
        CompletableFuture.supplyAsync(builder.config("key-load-delay", "600000000")::start);
    Await.until("the console listens", () -> listens(consolePort));

    browser.open("http://127.0.0.1:" + consolePort + "/#/keys");
    browser.sees("Loading the data", "LOADING Redis is loading");
    browser.photograph("loading");
    try (TestClient client = new TestClient(port)) {
      client.call("CONFIG", "SET", "key-load-delay", "0");
    }

    try (MiniRedis started = starting.join()) {
      browser.click("Recount");
      browser.seesOnReturn("saved-key");
      browser.seesNo("Loading the data");
      browser.leave();
    }
  }

  private static boolean listens(int port) {
    try (var socket = new java.net.Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void theErrorPageOfAProxyIsNoOutage() {
    given("SET k old");
    open("keys?key=k");
    browser.click("Edit the value");
    browser.type("Value", "new");
    browser.script(
        """
        const direct = fetch;
        window.fetch = async (url, request) =>
          url === 'api/change' ? new Response('<html>', { status: 413 }) : direct(url, request);
        """);

    browser.click("Save");

    browser.sees("A proxy refused the request with HTTP status 413", "client_max_body_size");
    assertThat(browser.text()).doesNotContain("not responding");
  }
}
