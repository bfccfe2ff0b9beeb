package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relative paths in settings start from {@code dir}, as Redis's working directory. */
class RelativePathsTest {
  @TempDir private Path directory;

  @Test
  void relativePathsStartFromDir() throws IOException {
    TestCertificates.Issued own = new TestCertificates(directory).issue("server");
    Path users =
        Files.writeString(directory.resolve("users.acl"), "user default on nopass +@all\n");
    try (MiniRedis server =
            MiniRedis.builder()
                .config("dir", directory.toString())
                .config("save", "")
                .config("aclfile", "users.acl")
                .config("unixsocket", "redis.sock")
                .config("tls-cert-file", directory.relativize(own.cert()).toString())
                .config("tls-key-file", directory.relativize(own.key()).toString())
                .config("tls-auth-clients", "no")
                .tlsPort(0)
                .start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(directory.resolve("redis.sock")).exists();
      assertThat(client.send("ACL", "SETUSER", "ann", "on")).isEqualTo("+OK");
      assertThat(client.send("ACL", "SAVE")).isEqualTo("+OK");
      assertThat(users).content().contains("user ann on");
    }
  }

  @Test
  void absoluteAndEmptyPathsStayUnchanged() {
    Config config = new Config();
    config.put(Settings.DIR, directory);
    assertThat(config.path(Settings.LOGFILE)).isEmpty();
    config.put(Settings.LOGFILE, "/var/log/redis.log");
    assertThat(config.path(Settings.LOGFILE)).isEqualTo("/var/log/redis.log");
    config.put(Settings.LOGFILE, "redis.log");
    assertThat(config.path(Settings.LOGFILE)).isEqualTo(directory + "/redis.log");
  }
}
