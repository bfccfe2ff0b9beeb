package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** To which certificates a replica sends {@code masterauth} by default. */
@Tag("slow")
class MasterCertificateTest {
  @TempDir private Path directory;

  @Test
  void anotherServiceOfTheAuthorityGetsNoPassword() {
    TestCertificates authority = new TestCertificates(directory);
    try (MiniRedis billing = server(authority, "billing").password("secret").start();
        MiniRedis replica = replicaOf(billing, authority)) {
      List<String> warnings = new ArrayList<>();
      Await.until("the replica warns", () -> warnings.addAll(TestLogs.takeWarnings()));
      assertThat(warnings.toString()).contains("is for [billing]", "tls-expected-peer-name");
      assertThat(info(billing, "commandstats")).doesNotContain("cmdstat_auth");

      replica.execute("CONFIG", "SET", "tls-expected-peer-name", "billing");
      awaitLink(replica);
    }
  }

  @Test
  void aMasterWithTheReplicasOwnNameMayHaveAnyAddress() {
    TestCertificates authority = new TestCertificates(directory);
    try (MiniRedis master = server(authority, "redis").password("secret").start();
        MiniRedis replica = replicaOf(master, authority)) {
      awaitLink(replica);
      assertThat(info(master, "replication")).contains("connected_slaves:1");
    }
  }

  private static MiniRedis.Builder server(TestCertificates authority, String name) {
    Issued own = authority.issueOnlyFor(name);
    return MiniRedis.builder()
        .config("tls-cert-file", own.cert().toString())
        .config("tls-key-file", own.key().toString())
        .config("tls-ca-cert-file", authority.authorityFile().toString())
        .config("repl-diskless-sync-delay", "0")
        .tls();
  }

  private static MiniRedis replicaOf(MiniRedis master, TestCertificates authority) {
    return server(authority, "redis")
        .config("replicaof", "127.0.0.1", Integer.toString(master.tlsPort()))
        .config("tls-replication", "yes")
        .config("masterauth", "secret")
        .start();
  }

  private static void awaitLink(MiniRedis replica) {
    Await.until("the link is up", () -> info(replica, "replication").contains("link_status:up"));
  }

  private static String info(MiniRedis server, String section) {
    return String.valueOf(server.execute("INFO", section));
  }
}
