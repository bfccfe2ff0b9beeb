package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FakeMaster;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings of the whole server that concern its connections to other servers. */
class LinkSettingsTest extends ReplicationTestBase {
  @Test
  @Tag("external")
  void aReplicaAndMigrateConnectFromTheSourceAddress() {
    TestRequirements.loopbackAliases();
    MiniRedis master = server();
    replicaOf(master, "bind-source-addr 127.0.0.2");
    assertThat(run(master, "CLIENT LIST")).contains(" addr=127.0.0.2:");

    run(
        server("bind-source-addr 127.0.0.3"),
        "SET k v",
        "MIGRATE 127.0.0.1 " + master.port() + " k 0 60000");
    assertThat(run(master, "CLIENT LIST")).contains(" addr=127.0.0.3:");
  }

  @Test
  void aForeignSourceAddressIsNamedAndNotReplacedByAnother() {
    MiniRedis master = server();
    MiniRedis replica =
        server("bind-source-addr 192.0.2.1", "replicaof 127.0.0.1 " + master.port());
    assertThat(awaitWarnings())
        .anyMatch(line -> line.contains("cannot connect from bind-source-addr 192.0.2.1"));
    assertThat(info(master, "connected_slaves")).isEqualTo("0");
    assertThat(run(replica, "CONFIG SET bind-source-addr 1.2.3")).endsWith("must be an IP address");

    run(replica, "CONFIG SET bind-source-addr 127.0.0.1");
    awaitInfo(replica, "master_link_status", "up");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theErrorOfAReplicatedCommandHidesUserDataOnRequest(boolean hides) throws IOException {
    byte[] empty = ("REDIS0009\u00ff" + "\0".repeat(8)).getBytes(StandardCharsets.ISO_8859_1);
    FakeMaster master =
        closing(FakeMaster.of(empty, TestClient.encode("XCLAIM", "alice", "g", "c", "0", "1-1")));
    server(
        "hide-user-data-from-log " + (hides ? "yes" : "no"),
        "replicaof 127.0.0.1 " + master.port());

    StringBuilder log = new StringBuilder();
    Await.until(
        "the error is logged", () -> log.append(TestLogs.takeWarnings()).indexOf("NOGROUP") >= 0);
    assertThat(log.indexOf("alice") < 0).as("%s", log).isEqualTo(hides);
  }
}
