package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/** Tests redis-cli and Jedis over a Unix socket, with a server that has no TCP port. */
class UnixSocketClientsTest {
  @TempDir private static Path directory;
  private static Path path;
  private static MiniRedis server;

  @BeforeAll
  static void start() {
    path = directory.resolve("redis.sock");
    server = MiniRedis.builder().config("port", "0").config("unixsocket", path.toString()).start();
    assertThat(server.port()).isZero();
    assertThat(server.uri()).isEqualTo("redis-socket://" + path);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  @Tag("external")
  void redisCli() {
    String line = Launcher.of(Programs.require("redis-cli"), "-s", path, "CLIENT", "INFO").run();
    assertThat(line).contains(" addr=" + path + ":0 laddr=" + path + ":0 ", " flags=U ");
  }

  @Test
  void jedis() {
    try (Jedis jedis = new Jedis(UnixSocket::new, DefaultJedisClientConfig.builder().build())) {
      assertThat(jedis.set("k", "v")).isEqualTo("OK");
      assertThat(jedis.get("k")).isEqualTo("v");
    }
  }

  /** Adapts a Unix socket channel to {@link Socket}, which Jedis needs. */
  private static final class UnixSocket extends Socket {
    private final SocketChannel channel;

    UnixSocket() {
      try {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }

    @Override
    public InputStream getInputStream() {
      return Channels.newInputStream(channel);
    }

    @Override
    public OutputStream getOutputStream() {
      return Channels.newOutputStream(channel);
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
      return UnixDomainSocketAddress.of(path);
    }

    @Override
    public void setSoTimeout(int millis) {}

    @Override
    public boolean isConnected() {
      return channel.isConnected();
    }

    @Override
    public boolean isBound() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return !channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
