package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.TestRequirements;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each wildcard of {@code bind} stands for one address family. */
@Tag("external")
class BindAddressesTest {
  @BeforeEach
  void requireAddresses() {
    TestRequirements.ipv6();
    TestRequirements.loopbackAliases();
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0,        127.0.0.1 127.0.0.2",
    "*,              127.0.0.1 127.0.0.2",
    "::,             ::1",
    "::*,            ::1",
    "* ::1,          127.0.0.1 127.0.0.2 ::1",
    "* -::*,         127.0.0.1 127.0.0.2 ::1",
    "127.0.0.1 -::*, 127.0.0.1 ::1",
    ":: 127.0.0.2,   127.0.0.2 ::1"
  })
  void onlyTheNamedAddressesAreServed(String bind, String hosts) {
    for (String transport : new String[] {"transport auto", "transport nio"}) {
      try (TestServer server = new TestServer("bind " + bind, transport).start()) {
        assertThat(answering(server.port(), "PING\r\n")).as(transport).isEqualTo(hosts);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"transport auto", "transport nio"})
  void configSetAddsAndRemovesAFamily(String transport) {
    try (TestServer server = new TestServer("bind * ::*", transport).start()) {
      TestClient client = server.client();
      assertThat(client.send("CONFIG", "SET", "bind", "::*")).isEqualTo("+OK");
      assertThat(answering(server.port(), "PING\r\n")).isEqualTo("::1");

      assertThat(client.send("CONFIG", "SET", "bind", "127.0.0.1 ::* 203.0.113.1"))
          .contains("Failed to bind");
      assertThat(TestLogs.takeWarnings().toString()).contains("has no such address");
      assertThat(answering(server.port(), "PING\r\n")).isEqualTo("::1");

      assertThat(client.send("CONFIG", "SET", "bind", "127.0.0.1 ::*")).isEqualTo("+OK");
      assertThat(answering(server.port(), "PING\r\n")).isEqualTo("127.0.0.1 ::1");

      assertThat(client.send("CONFIG", "SET", "bind", "*")).isEqualTo("+OK");
      assertThat(answering(server.port(), "PING\r\n")).isEqualTo("127.0.0.1 127.0.0.2");
    }
  }

  @ParameterizedTest
  @CsvSource({"*, ::1, nio", "*, ::1, epoll", "::*, 127.0.0.1, epoll"})
  void anotherProgramMayHaveThePortInTheOtherFamily(String bind, String other, String transport)
      throws IOException {
    TestRequirements.epoll(transport.equals("nio") || Epoll.isAvailable());
    try (ServerSocket taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getByName(other));
        MiniRedis server =
            MiniRedis.builder()
                .port(taken.getLocalPort())
                .password("secret")
                .config("bind", bind)
                .config("transport", transport)
                .start();
        TestClient client = new TestClient(server.host(), taken.getLocalPort())) {
      assertThat(client.send("AUTH", "secret")).isEqualTo("+OK");
    }
  }

  @Test
  void anIpv4AddressThatIsTakenStillStopsTheStart() throws IOException {
    try (ServerSocket taken =
        new ServerSocket(FreePorts.next(), 1, InetAddress.getByName("127.0.0.1"))) {
      MiniRedis.Builder builder =
          MiniRedis.builder().port(taken.getLocalPort()).config("bind", "127.0.0.1", "-::*");
      assertThatThrownBy(builder::start).hasMessageContaining("another process");
    }
  }

  @ParameterizedTest
  @CsvSource({"*, 127.0.0.1 127.0.0.2 ::1", "0.0.0.0, 127.0.0.1 127.0.0.2", "::, ::1"})
  void anHttpPortServesBothFamiliesOnlyForAStar(String bind, String hosts) throws IOException {
    try (TestServer server = new TestServer().start();
        HttpListener http = server.network().httpPorts(false).listen(bind, 0, exchange -> {})) {
      assertThat(answering(http.port(), "no request\r\n\r\n")).isEqualTo(hosts);
    }
  }

  private static String answering(int port, String request) {
    return Stream.of("127.0.0.1", "127.0.0.2", "::1")
        .filter(host -> answers(host, port, request))
        .collect(Collectors.joining(" "));
  }

  private static boolean answers(String host, int port, String request) {
    try (TestClient client = new TestClient(host, port)) {
      client.writeRaw(request);
      client.endOutput();
      return !client.readToEnd().isEmpty();
    } catch (UncheckedIOException e) {
      return false;
    }
  }
}
