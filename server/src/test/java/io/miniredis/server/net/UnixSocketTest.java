package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.UnixClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnixSocketTest {
  @TempDir private Path directory;

  private Path path() {
    return directory.resolve("redis.sock");
  }

  private TestServer server(String... settings) {
    String[] all = new String[settings.length + 1];
    all[0] = "unixsocket " + path();
    System.arraycopy(settings, 0, all, 1, settings.length);
    return new TestServer(all).start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nio", "auto"})
  void serversAnswerOnUnixSockets(String transport) throws IOException {
    try (TestServer server = server("transport " + transport, "unixsocketperm 700");
        UnixClient client = new UnixClient(path())) {
      assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
      assertThat(server.client().send("GET", "k")).isEqualTo("v");
      assertThat(client.send("CLIENT", "LIST"))
          .contains(" addr=" + path() + ":0 laddr=" + path() + ":0 ")
          .contains(" flags=U ");
      assertThat(server.client().send("CLIENT", "INFO")).contains(" flags=N ");
      assertThat(client.send("CONFIG", "SET", "unixsocket", "other"))
          .isEqualTo(
              "-ERR CONFIG SET failed (possibly related to argument 'unixsocket')"
                  + " - can't set immutable config");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path())))
          .isEqualTo("rwx------");
    }
    assertThat(path()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nio", "auto"})
  @Tag("slow")
  void largeRepliesAndPipelinesGoThrough(String transport) {
    String large = "x".repeat(3_000_000);
    try (TestServer server = server("transport " + transport);
        UnixClient client = new UnixClient(path())) {
      assertThat(server.port()).isPositive();
      assertThat(client.send("SET", "large", large)).isEqualTo("+OK");
      for (int i = 0; i < 5; i++) {
        client.write("GET", "large");
      }
      for (int i = 0; i < 5; i++) {
        assertThat(client.read()).isEqualTo(large);
      }
    }
  }

  @Test
  void aUnixSocketAloneIsEnough() {
    try (TestServer server = server("port 0");
        UnixClient client = new UnixClient(path())) {
      assertThat(server.port()).isZero();
      assertThat(client.send("PING")).isEqualTo("+PONG");
      assertThat(client.send("INFO", "server"))
          .contains("\r\ntcp_port:0\r\n")
          .contains("\r\nlistener0:name=unix,bind=" + path() + "\r\n")
          .doesNotContain("name=tcp");
    }
  }

  @Test
  void theSocketFileOfACrashedServerIsReplaced() throws IOException {
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(path()))
        .close(); // which keeps the file
    assertThat(path()).exists();
    try (TestServer server = server();
        UnixClient client = new UnixClient(path())) {
      assertThat(client.send("PING")).isEqualTo("+PONG");
      assertThat(server.client().send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void theSocketOfALivingServerStays() {
    try (TestServer first = server();
        UnixClient client = new UnixClient(path())) {
      assertRefused("another server is listening on it: stop that server, or choose another path");
      assertThat(client.send("PING")).isEqualTo("+PONG");
      assertThat(first.client().send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void aFileThatIsNoSocketStays() throws IOException {
    Files.writeString(path(), "precious");
    assertRefused("the file exists and is not a socket: choose another path");
    assertThat(path()).hasContent("precious");
  }

  @Test
  void anAbsentDirectoryIsReported() {
    directory = directory.resolve("missing");
    assertRefused("the directory " + directory + " does not exist: create it first");
  }

  @Test
  void anOverlongPathIsReported() {
    directory = directory.resolve("d".repeat(100));
    int bytes = path().toString().length();
    assertRefused(
        "the path has " + bytes + " bytes, the system's limit is 107: choose a shorter one");
  }

  private void assertRefused(String why) {
    assertThatThrownBy(
            () -> MiniRedis.builder().port(0).config("unixsocket", path().toString()).start())
        .isInstanceOf(UncheckedIOException.class)
        .cause()
        .hasMessage("cannot listen on unixsocket " + path() + ": " + why);
  }

  @Test
  @Tag("external")
  void theSocketGetsItsGroup() throws IOException {
    UnixSystem user = new UnixSystem();
    long usual = (Integer) Files.getAttribute(directory, "unix:gid");
    OptionalLong group =
        (user.getUid() == 0 ? LongStream.of(1, 2) : LongStream.of(user.getGroups()))
            .filter(id -> id != usual)
            .findAny();
    assumeTrue(group.isPresent(), "this user has only one group");
    try (TestServer server = server("unixsocketgroup " + group.getAsLong(), "unixsocketperm 660")) {
      assertThat(server.port()).isPositive();
      assertThat(Files.getAttribute(path(), "unix:gid")).isEqualTo((int) group.getAsLong());
    }
  }

  @Test
  void anUnknownGroupStopsTheStart() {
    assertThatThrownBy(() -> server("unixsocketgroup no-such-group"))
        .hasMessageContaining("the unixsocketgroup no-such-group does not exist");
    assertThat(path()).doesNotExist();
  }
}
