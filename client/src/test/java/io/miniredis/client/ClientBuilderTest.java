package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import java.net.PasswordAuthentication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ClientBuilderTest {
  private static void assertAJobFlows(MiniRedisQueues client) throws InterruptedException {
    Queue<String> queue = client.queue("q", Codec.string());
    queue.put("a");
    assertThat(queue.get().payload()).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"timout=5s", "timeout=5sec", "timeout=PT5S", "db=1&ssl=true", "password=SECRET"})
  void aParameterThatWouldBeIgnoredIsRefused(String query) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MiniRedisQueues.builder("redis://host?" + query))
        .withMessageContaining("parameter")
        .withMessageNotContaining("SECRET");
  }

  @Test
  void aNewConnectionGetsTheCurrentCredentials() throws Exception {
    AtomicReference<String> password = new AtomicReference<>("old");
    try (MiniRedis server = MiniRedis.builder().config("requirepass old").start();
        MiniRedisQueues client =
            MiniRedisQueues.builder(server.uri() + "?timeout=20s&clientName=shop")
                .credentials(() -> new PasswordAuthentication(null, password.get().toCharArray()))
                .build()) {
      assertAJobFlows(client);
      server.execute("CONFIG", "SET", "requirepass", "new");
      password.set("new");
      server.faults().cutConnections();
      assertAJobFlows(client);
    }
  }

  @Test
  void aFailureToGetTheCredentialsIsReported() {
    MiniRedisQueues.Builder builder =
        MiniRedisQueues.builder("redis://127.0.0.1:1")
            .credentials(() -> {
              throw new IllegalStateException("the vault is sealed");
            });
    assertThatThrownBy(builder::build)
        .isInstanceOf(QueueConnectionException.class)
        .hasMessageEndingWith("cannot get the credentials: the vault is sealed");
  }

  @Test
  void sentinelsHaveTheirOwnCredentials() throws Exception {
    try (EmbeddedReplicationGroup group =
        MiniRedis.replicationGroup(1).config("requirepass other").sentinelPassword("w").start()) {
      group.leader().execute("ACL SETUSER app on >a ~* +@all".split(" "));
      MiniRedisQueues.Builder builder =
          MiniRedisQueues.builder(group.sentinelUri()).credentials("app", "a");

      assertThatThrownBy(builder.sentinelCredentials(null, "a")::build)
          .hasMessageContaining("WRONGPASS");
      try (MiniRedisQueues client = builder.sentinelCredentials(null, "w").build()) {
        assertAJobFlows(client);
      }
    }
  }

  @Test
  @Tag("slow")
  void mutualTlsNeedsBothCertificates(@TempDir Path folder) throws Exception {
    KeyStore store = newKeyStore(folder);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "secret".toCharArray());
    Path authority =
        Files.writeString(
            folder.resolve("ca.pem"),
            "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder().encodeToString(store.getCertificate("app").getEncoded())
                + "\n-----END CERTIFICATE-----\n");
    try (MiniRedis server =
        MiniRedis.builder()
            .tls()
            .config("tls-auth-clients yes")
            .config("tls-ca-cert-file", authority.toString())
            .start()) {
      MiniRedisQueues.Builder builder = MiniRedisQueues.builder(server.tlsUri()).lazyConnect(true);

      assertThatThrownBy(builder::build).hasMessageContaining("certification path");
      // The server's alert may be lost when it closes the connection, so the message varies.
      builder.lazyConnect(false).trustManager(server.trustManagerFactory());
      assertThatThrownBy(builder::build).isInstanceOf(QueueConnectionException.class);
      try (MiniRedisQueues client = builder.keyManager(keys).build()) {
        assertAJobFlows(client);
      }
    }
  }

  private static KeyStore newKeyStore(Path folder) throws Exception {
    Launcher.of(Launcher.JDK.resolve("bin").resolve("keytool"))
        .arguments("-genkeypair", "-alias", "app", "-keyalg", "EC", "-dname", "CN=app")
        .arguments("-keystore", "app.p12", "-storepass", "secret")
        .directory(folder)
        .run();
    return KeyStore.getInstance(folder.resolve("app.p12").toFile(), "secret".toCharArray());
  }
}
