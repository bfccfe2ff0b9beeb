package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.client.ClientConnection;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.LiveHeap;
import io.miniredis.testkit.TestClient;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Peers that do not read their replies, or send incomplete commands, use little memory and do not
 * affect other clients.
 */
class BackPressureTest {
  private static final int MEGABYTE = 1 << 20;

  @RegisterExtension final TestServer server = new TestServer();

  @Test
  @Tag("slow")
  void aPeerThatReadsNothingIsNotReadFromAndGetsAllRepliesInTheEnd() throws Exception {
    int gets = 200_000;
    int values = 10;
    TestClient other = server.client();
    List<String> replies = new ArrayList<>();
    for (int i = 0; i < values; i++) {
      String value = "value " + i + " " + "x".repeat(1_000);
      other.send("SET", "k" + i, value);
      replies.add("$" + value.length() + "\r\n" + value + "\r\n");
    }
    TestClient slow = server.client();
    slow.send("PING");
    ClientConnection clientConnection =
        server.engine().sessionRegistry().find(2).clientConnection();
    long direct = PlatformDependent.usedDirectMemory();
    Thread writer = Thread.ofPlatform().start(() -> write(slow, gets, values));

    Await.until("the server has stopped reading", () -> isStuck(clientConnection, other));
    assertThat(server.engine().stats().inputBytes.sum()).isLessThan(gets * 10L);
    assertThat(clientConnection.outputBytes()).isLessThan(MEGABYTE);
    assertThat(clientConnection.inputCapacity()).isLessThan(MEGABYTE);
    assertThat(PlatformDependent.usedDirectMemory() - direct).isLessThan(8 * MEGABYTE);

    String all = String.join("", replies);
    for (int i = 0; i < gets / values; i++) {
      assertThat(slow.readRaw(all.length()).equals(all)).as("replies from %d on", i).isTrue();
    }
    writer.join();
    assertThat(slow.send("PING")).isEqualTo("+PONG");
  }

  private static void write(TestClient client, int gets, int values) {
    StringBuilder some = new StringBuilder();
    for (int i = 0; i < values; i++) {
      some.append(TestClient.encode("GET", "k" + i));
    }
    String part = some.toString().repeat(100);
    for (int i = 0; i < gets / values / 100; i++) {
      client.writeRaw(part);
    }
  }

  /** Whether replies wait for the peer, and still do after another client was served. */
  private boolean isStuck(ClientConnection clientConnection, TestClient other) {
    long before = server.engine().stats().outputBytes.sum();
    for (int i = 0; i < 100; i++) {
      assertThat(other.send("PING")).isEqualTo("+PONG");
    }
    long pongs = 100L * "+PONG\r\n".length();
    return clientConnection.outputBytes() > 0
        && server.engine().stats().outputBytes.sum() == before + pongs;
  }

  @Test
  @Tag("slow")
  void aThousandHalfCommandsAreHeldInLittleMemory() throws IOException {
    int peers = 1_000;
    byte[] command = TestClient.encode("SET", "key", "value").getBytes(StandardCharsets.US_ASCII);
    List<SocketChannel> channels = new ArrayList<>();
    try {
      for (int i = 0; i < peers; i++) {
        channels.add(SocketChannel.open(new InetSocketAddress("127.0.0.1", server.port())));
      }
      Await.until("all are in", () -> server.engine().sessionRegistry().count() == peers);
      long before = LiveHeap.bytes();
      for (SocketChannel channel : channels) {
        channel.write(ByteBuffer.wrap(command, 0, command.length - 9));
      }
      Await.until("all halves have come", () -> halves() == peers);
      assertThat((LiveHeap.bytes() - before) / peers).as("bytes a half command").isLessThan(2048);
      for (SocketChannel channel : channels) {
        channel.write(ByteBuffer.wrap(command, command.length - 9, 9));
      }
      for (SocketChannel channel : channels) {
        ByteBuffer reply = ByteBuffer.allocate(16);
        channel.read(reply);
        assertThat(new String(reply.array(), 0, reply.position(), StandardCharsets.US_ASCII))
            .isEqualTo("+OK\r\n");
      }
      Await.until("no half is left", () -> halves() == 0);
    } finally {
      for (SocketChannel channel : channels) {
        channel.close();
      }
    }
    Await.until("all are gone", () -> server.engine().sessionRegistry().count() == 0);
  }

  private long halves() {
    return server.engine().sessionRegistry().all().stream()
        .filter(s -> s.clientConnection().inputBytes() > 0)
        .count();
  }

  @Test
  @SuppressWarnings("UnusedVariable") // emptied, so that the test itself holds nothing large
  @Tag("slow")
  void largeBuffersAreReleased() {
    TestClient client = server.client();
    client.send("PING");
    long before = LiveHeap.bytes();
    String value = "x".repeat(32 * MEGABYTE);
    assertThat(client.send("SET", "k", value)).isEqualTo("+OK");
    assertThat(client.send("GETRANGE", "k", "0", "3")).isEqualTo("xxxx");
    client.writeRaw("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\nPI");
    assertThat(client.read()).isEqualTo("+OK");
    client.writeRaw("NG\r\n");
    assertThat(client.read()).isEqualTo("+PONG");
    String[] members = IntStream.range(0, 300_000).mapToObj(i -> "m" + i).toArray(String[]::new);
    members[0] = "SADD";
    members[1] = "set";
    assertThat(client.send(members)).isEqualTo(":299998");
    assertThat(client.send("DEL", "k", "set")).isEqualTo(":2");
    members = new String[0];
    value = "";
    Await.until("less than 2 MB are kept", () -> LiveHeap.bytes() - before < 2 * MEGABYTE);
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  @Tag("slow")
  void aPeerMaySendItsWholePipelineBeforeItReads() {
    TestClient client = server.client();
    String text = "x".repeat(100_000);
    int commands = 300; // more than the system's buffers hold in both directions
    Thread writer =
        Thread.ofPlatform()
            .start(() -> IntStream.range(0, commands).forEach(i -> client.write("ECHO", text)));
    Await.until(
        "the pipeline is sent",
        () -> {
          server.advance(Duration.ofSeconds(1));
          server.tick();
          return !writer.isAlive();
        });
    for (int i = 0; i < commands; i++) {
      assertThat(client.readRaw(100_011)).startsWith("$100000\r\nx").endsWith("x\r\n");
    }
  }
}
