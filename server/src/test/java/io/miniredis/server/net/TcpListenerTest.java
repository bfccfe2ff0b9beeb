package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.type.Transport;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.TestRequirements;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.logging.LoggingHandler;
import io.netty.util.concurrent.PromiseNotifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CONFIG SET port and bind of a running server. */
class TcpListenerTest {
  @RegisterExtension final TestServer server = new TestServer("bind 127.0.0.1");

  @Test
  void movesToAnotherPortAndKeepsItsClients() throws IOException {
    TestClient client = server.client();
    int before = server.port();
    int free = FreePorts.next();
    assertThat(client.send("CONFIG", "SET", "port", Integer.toString(free))).isEqualTo("+OK");
    assertThat(client.send("PING")).isEqualTo("+PONG");
    assertThat(server.port()).isEqualTo(free);
    assertThat(server.client().send("INFO", "server")).contains("tcp_port:" + free + "\r\n");
    assertIsClosed(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"io-threads 1", "io-threads 2", "transport nio"})
  @Tag("external")
  void movesToAnOverlappingAddressOnAnyAcceptingThread(String setting) {
    TestRequirements.loopbackAliases();
    try (TestServer moving = new TestServer("bind 127.0.0.1", setting).start()) {
      TestClient client = moving.client();
      for (int i = 0; i < 100; i++) { // a race with the close of the old socket
        assertThat(client.pipeline("CONFIG SET bind 127.0.0.1", "CONFIG SET bind *"))
            .containsOnly("+OK");
      }
      try (TestClient other = new TestClient("127.0.0.2", moving.port())) {
        assertThat(other.send("PING")).isEqualTo("+PONG");
      }
    }
  }

  @Test
  void staysWhereItIsIfThePortIsTaken() throws IOException {
    TestClient client = server.client();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String port = Integer.toString(taken.getLocalPort());
      assertThat(client.send("CONFIG", "SET", "port", port))
          .isEqualTo(
              "-ERR CONFIG SET failed (possibly related to argument 'port')"
                  + " - Unable to listen on this port. Check server logs.");
    }
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("cannot listen on");
    assertThat(client.send("CONFIG", "GET", "port")).isEqualTo("[port " + server.port() + "]");
    assertThat(server.client().send("PING")).isEqualTo("+PONG");
  }

  @Test
  @Tag("external")
  void listensOnOtherAddresses() {
    TestRequirements.loopbackAliases();
    TestClient client = server.client();
    assertThat(client.send("CONFIG", "SET", "bind", "127.0.0.2 -::1")).isEqualTo("+OK");
    assertIsClosed(server.port());
    try (TestClient other = new TestClient("127.0.0.2", server.port())) {
      assertThat(other.send("PING")).isEqualTo("+PONG");
    }
    assertThat(client.send("CONFIG", "SET", "bind", "203.0.113.1"))
        .isEqualTo(
            "-ERR CONFIG SET failed (possibly related to argument 'bind')"
                + " - Failed to bind to specified addresses.");
    TestLogs.takeWarnings();
    try (TestClient other = new TestClient("127.0.0.2", server.port())) {
      assertThat(other.send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  @Tag("external")
  void anOptionalAddressMayBeMissingButNotTaken() throws IOException {
    TestRequirements.loopbackAliases();
    try (ServerSocket taken =
        new ServerSocket(FreePorts.next(), 1, InetAddress.getByName("127.0.0.2"))) {
      int port = taken.getLocalPort();
      MiniRedis.Builder builder = MiniRedis.builder().port(port);
      assertThatThrownBy(() -> builder.config("bind", "127.0.0.1", "-127.0.0.2").start())
          .hasMessageContaining("cannot listen on 127.0.0.2 port " + port + ": another process");
      try (MiniRedis other = builder.config("bind", "127.0.0.1", "-203.0.113.1").start()) {
        assertThat(other.port()).isEqualTo(port);
      }
    }
  }

  @Test
  @Tag("external")
  void aFreePortIsFreeOnAllAddresses() throws IOException {
    TestRequirements.loopbackAliases();
    List<ServerSocket> others = new ArrayList<>();
    ChannelHandler takesThePortOnTheOtherAddress =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public boolean isSharable() {
            return true;
          }

          @Override
          public void bind(ChannelHandlerContext ctx, SocketAddress address, ChannelPromise done) {
            ChannelFuture bound = ctx.bind(address); // complete, since this is the event loop
            if (bound.isSuccess() && others.size() < 2) {
              others.add(listen("127.0.0.2", ctx.channel().localAddress()));
            }
            PromiseNotifier.cascade(bound, done);
          }
        };
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop)
            .handler(takesThePortOnTheOtherAddress)
            .childHandler(new LoggingHandler());
    TcpListener tcpListener = new TcpListener(bootstrap, NettyTransport.of(Transport.NIO));
    int port = tcpListener.listen(List.of("127.0.0.1", "127.0.0.2"), 0);
    assertThat(others).hasSize(2).noneMatch(other -> other.getLocalPort() == port);
    assertThatThrownBy(() -> new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2")))
        .isInstanceOf(BindException.class);
    tcpListener.close();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    for (ServerSocket other : others) {
      assertIsClosed(other.getLocalPort());
      other.close();
    }
  }

  /** Listens as another program on the same port of another address. */
  private static ServerSocket listen(String host, SocketAddress like) {
    try {
      int port = ((InetSocketAddress) like).getPort();
      return new ServerSocket(port, 1, InetAddress.getByName(host));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void listensOnAllAddressesOfBothKindsWhateverTheOrder() throws IOException {
    InetAddress six = InetAddress.getByName("::1");
    for (String bind : new String[] {"bind * -::*", "bind -::* *"}) {
      try (TestServer all = new TestServer(bind).start();
          TestClient client = new TestClient("127.0.0.1", all.port())) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
        if (NetworkInterface.getByInetAddress(six) != null) {
          try (TestClient other = new TestClient("::1", all.port())) {
            assertThat(other.send("PING")).isEqualTo("+PONG");
          }
        }
      }
    }
  }

  @Test
  @Tag("external")
  void oneConfigSetChangesBothAddressAndPort() throws IOException {
    TestRequirements.loopbackAliases();
    TestClient client = server.client();
    String free = Integer.toString(FreePorts.next());
    assertThat(client.send("CONFIG", "SET", "bind", "127.0.0.2", "port", free)).isEqualTo("+OK");
    try (TestClient other = new TestClient("127.0.0.2", Integer.parseInt(free))) {
      assertThat(other.send("PING")).isEqualTo("+PONG");
    }
    assertThat(client.send("CONFIG", "SET", "port", "0")).isEqualTo("+OK");
    assertThatThrownBy(() -> new TestClient("127.0.0.2", Integer.parseInt(free)))
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  @Tag("external")
  void listensOnAllAddressesOfBothKinds() throws IOException {
    TestRequirements.loopbackAliases();
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
      assumeThat(probe.isBound()).isTrue();
    } catch (SocketException e) {
      assumeThat(e).as("this machine has IPv6").isNull();
    }
    for (String bind : List.of("* -::*", "0.0.0.0 ::")) {
      server.client().send("CONFIG", "SET", "bind", "0.0.0.0");
      assertThat(server.client().send("CONFIG", "SET", "bind", bind)).isEqualTo("+OK");
      for (String host : List.of("127.0.0.1", "127.0.0.2", "::1")) {
        try (TestClient client = new TestClient(host, server.port())) {
          assertThat(client.send("PING")).as("%s by %s", bind, host).isEqualTo("+PONG");
          assertThat(client.send("CLIENT", "INFO"))
              .contains(host + (host.equals("::1") ? "]" : ":"));
        }
      }
    }
  }

  private static void assertIsClosed(int port) {
    assertThatThrownBy(() -> new TestClient("127.0.0.1", port))
        .isInstanceOf(UncheckedIOException.class);
  }
}
