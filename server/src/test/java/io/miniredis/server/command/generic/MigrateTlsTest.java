package io.miniredis.server.command.generic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MIGRATE with {@code tls-cluster}. */
class MigrateTlsTest {
  @TempDir private Path directory;

  private TestServer server(TestCertificates authority, Issued own, String... more) {
    String[] settings = new String[more.length + 4];
    settings[0] = "tls-cert-file " + own.cert();
    settings[1] = "tls-key-file " + own.key();
    settings[2] = "tls-ca-cert-file " + authority.authorityFile();
    settings[3] = "tls-port free";
    System.arraycopy(more, 0, settings, 4, more.length);
    return new TestServer(settings).start();
  }

  @Test
  void keysGoOverTlsWithTheCertificateForClients() {
    TestCertificates authority = new TestCertificates(directory);
    Issued outgoing = authority.issue("outgoing");
    String large = "x".repeat(200_000);
    try (TestServer from =
            server(
                authority,
                authority.issue("from"),
                "tls-cluster yes",
                "tls-client-cert-file " + outgoing.cert(),
                "tls-client-key-file " + outgoing.key());
        TestServer to =
            server(authority, authority.issue("to"), "tls-auth-clients-user CN", "requirepass x")) {
      TestClient there = to.client();
      there.send("AUTH", "x");
      there.send("ACL", "SETUSER", "outgoing", "on", "nopass", "~*", "+@all");
      TestClient client = from.client();
      client.send("SET", "large", large);
      client.send("SET", "small", "s", "PX", "5000");
      String port = Integer.toString(to.tlsPort());
      assertThat(
              client.send(
                  "MIGRATE", "127.0.0.1", port, "", "0", "20000", "KEYS", "large", "no", "small"))
          .isEqualTo("+OK");
      assertThat(client.send("DBSIZE")).isEqualTo(":0");
      assertThat(there.send("GET", "large")).isEqualTo(large);
      assertThat(there.send("PTTL", "small")).isEqualTo(":5000");
    }
  }

  @Test
  void aServerWithAnUnexpectedNameGetsNothingNotEvenOverACachedConnection() {
    TestCertificates authority = new TestCertificates(directory);
    try (TestServer from =
            server(
                authority,
                authority.issue("from"),
                "tls-cluster yes",
                "tls-expected-peer-name localhost");
        TestServer to = server(authority, authority.issue("to"), "tls-expected-peer-name other")) {
      TestClient client = from.client();
      String migrate = "MIGRATE 127.0.0.1 " + to.tlsPort() + " k 0 20000 REPLACE";
      assertThat(client.pipeline("SET k first", migrate)).containsOnly("+OK");

      client.pipeline("CONFIG SET tls-expected-peer-name db.example", "SET k second");
      assertThat(client.send(migrate.split(" "))).startsWith("-IOERR");
      assertThat(to.client().send("GET", "k")).isEqualTo("first");
      assertThat(TestLogs.takeWarnings().toString())
          .contains("is for [localhost], but tls-expected-peer-name is [db.example]");

      assertThat(client.send("CONFIG", "SET", "tls-expected-peer-name", " "))
          .contains("contains no usable name");
      assertThat(client.send("CONFIG", "SET", "tls-expected-peer-name", "a\tb"))
          .contains("must not contain whitespace");
      client.send("CONFIG", "SET", "tls-expected-peer-name", "");
      assertThat(client.send(migrate.split(" "))).isEqualTo("+OK");
    }
  }

  @Test
  void anotherServiceOfTheAuthorityGetsNothingUnlessItsNameIsExpected() {
    TestCertificates authority = new TestCertificates(directory);
    try (TestServer from = server(authority, authority.issueOnlyFor("redis"), "tls-cluster yes");
        TestServer to = server(authority, authority.issueOnlyFor("billing"))) {
      TestClient client = from.client();
      String[] migrate = ("MIGRATE 127.0.0.1 " + to.tlsPort() + " k 0 20000 COPY").split(" ");
      client.send("SET", "k", "v");
      assertThat(client.send(migrate))
          .startsWith("-IOERR")
          .contains("is for [billing], but not for 127.0.0.1", "tls-expected-peer-name");
      assertThat(to.client().send("DBSIZE")).isEqualTo(":0");

      client.send("CONFIG", "SET", "tls-expected-peer-name", "billing");
      assertThat(client.send(migrate)).isEqualTo("+OK");

      client.send("CONFIG", "SET", "tls-expected-peer-name", "");
      assertThat(client.send(migrate)).as("the cached connection").contains("is for [billing]");
      assertThat(TestLogs.takeWarnings()).hasSize(2);
    }
  }

  @Test
  void serversWithTheSameNameNeedNoSetting() {
    TestCertificates authority = new TestCertificates(directory);
    try (TestServer from = server(authority, authority.issueOnlyFor("redis"), "tls-cluster yes");
        TestServer to = server(authority, authority.issueOnlyFor("redis"))) {
      String migrate = "MIGRATE 127.0.0.1 " + to.tlsPort() + " k 0 20000";
      assertThat(from.client().pipeline("SET k v", migrate)).containsOnly("+OK");
    }
  }

  @Test
  void aServerThatIsNotTrustedGetsNothing() {
    TestCertificates authority = new TestCertificates(directory);
    TestCertificates others = new TestCertificates(directory);
    try (TestServer from = server(authority, authority.issue("from"), "tls-cluster yes");
        TestServer to = server(others, others.issue("to"))) {
      TestClient client = from.client();
      client.send("SET", "k", "v");
      String[] migrate = {
        "MIGRATE", "127.0.0.1", Integer.toString(to.tlsPort()), "k", "0", "20000"
      };
      assertThat(client.send(migrate)).startsWith("-IOERR error or timeout");
      migrate[2] = Integer.toString(to.port());
      assertThat(client.send(migrate)).startsWith("-IOERR error or timeout");
      assertThat(client.send("GET", "k")).isEqualTo("v");
      assertThat(to.client().send("DBSIZE")).isEqualTo(":0");
      TestLogs.takeWarnings();
    }
  }
}
