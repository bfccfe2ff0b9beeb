package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ProtectedMode;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AdmissionControlTest {
  @RegisterExtension final TestServer server = new TestServer("maxclients 3", "timeout 60");

  @Test
  void noMoreThanMaxclientsComeIn() {
    TestClient one = server.client();
    TestClient two = server.client();
    one.send("PING");
    two.send("PING");
    server.client().send("PING");
    assertThat(server.client().readToEnd()).isEqualTo("-ERR max number of clients reached\r\n");
    assertThat(server.engine().stats().connectionsRejected.sum()).isEqualTo(1);
    two.close();
    Await.until("it is gone", () -> server.engine().sessionRegistry().count() == 2);
    assertThat(server.client().send("PING")).isEqualTo("+PONG");
    server.engine().config().put(Settings.MAXCLIENTS, 4L);
    assertThat(server.client().send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aConnectionThatFailsWhileItIsMadeLeavesItsPlace() {
    AtomicInteger failures = new AtomicInteger(5);
    Clock clock =
        new Clock() {
          @Override
          public long millis() {
            if (isForAConnection() && failures.getAndDecrement() > 0) {
              throw new OutOfMemoryError("none left, as this test has it");
            }
            return TestServer.START;
          }

          @Override
          public long nanos() {
            return 0;
          }
        };
    try (MiniRedis small = MiniRedis.builder().clock(clock).config("maxclients", "2").start()) {
      for (int i = 0; i < 5; i++) {
        try (TestClient client = new TestClient("127.0.0.1", small.port())) {
          assertThat(client.readToEnd()).isEmpty();
        }
      }
      try (TestClient client = new TestClient("127.0.0.1", small.port())) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
      }
    }
  }

  private static boolean isForAConnection() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals(Connection.class.getName())
                    && frame.getMethodName().equals("<init>")));
  }

  @Test
  void idleClientsGoAfterTheTimeout() {
    TestClient idle = server.client();
    TestClient busy = server.client();
    idle.send("PING");
    server.advance(Duration.ofSeconds(60));
    busy.send("PING");
    server.tick();
    assertThat(server.engine().sessionRegistry().count()).isEqualTo(2);
    server.advance(Duration.ofMillis(1));
    server.tick();
    assertThat(idle.read()).isEqualTo("closed");
    assertThat(busy.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void halfACommandIsASignOfLife() {
    TestClient slow = server.client();
    slow.send("PING");
    server.advance(Duration.ofSeconds(59));
    slow.writeRaw("*1\r\n$4\r\nPI");
    Await.until(
        "it has come",
        () ->
            server.engine().sessionRegistry().all().stream()
                .allMatch(s -> s.lastMillis() > TestServer.START));
    server.advance(Duration.ofSeconds(59));
    server.tick();
    slow.writeRaw("NG\r\n");
    assertThat(slow.read()).isEqualTo("+PONG");
  }

  @Test
  void aPausedClientIsNotIdle() {
    TestClient held = server.client();
    held.send("CLIENT", "PAUSE", "100000");
    held.write("PING");
    Await.until("it is held", () -> server.engine().pausedCommands().held() == 1);
    server.advance(Duration.ofSeconds(99));
    server.tick();
    assertThat(server.engine().sessionRegistry().count()).isEqualTo(1);
    server.engine().pausedCommands().end();
    assertThat(held.read()).isEqualTo("+PONG");
  }

  @Test
  void otherMachinesNeedAPasswordOrProtectedModeOff() throws UnknownHostException {
    assertThat(refusal("192.0.2.7")).startsWith("-DENIED Redis is running in protected mode");
    assertThat(refusal("2001:db8::7")).startsWith("-DENIED ");
    assertThat(refusal("127.0.0.1")).isNull();
    assertThat(refusal("127.9.9.9")).isNull();
    assertThat(refusal("::1")).isNull();
    server.engine().config().put(Settings.MAXCLIENTS, 100L);
    server.engine().config().put(Settings.PROTECTED_MODE, ProtectedMode.NO);
    assertThat(refusal("192.0.2.7")).isNull();
    server.engine().config().put(Settings.PROTECTED_MODE, ProtectedMode.YES);
    server.engine().config().put(Settings.REQUIREPASS, "secret");
    assertThat(refusal("192.0.2.7")).isNull();
  }

  @Test
  void theImagesDefaultAdmitsPrivateNetworksUntilTheSettingIsSet() throws UnknownHostException {
    server.engine().config().put(Settings.PROTECTED_MODE, ProtectedMode.PRIVATE_NETWORKS);
    String served =
        "127.0.0.1 ::1 10.255.0.1 172.16.0.1 172.31.255.254 192.168.65.1 100.64.0.1"
            + " 100.127.255.254 169.254.1.1 fd12::1 fe80::1 ::ffff:10.0.0.1 0.0.0.0";
    for (String host : served.split(" ", -1)) {
      assertThat(refusal(host)).as(host).isNull();
    }
    String refused =
        "203.0.113.7 172.15.255.254 172.32.0.1 100.63.255.254 100.128.0.1 2001:db8::7"
            + " ::ffff:203.0.113.7 64:ff9b::10.0.0.1 2002:a00:1::1";
    for (String host : refused.split(" ", -1)) {
      assertThat(refusal(host)).as(host).contains("set a password", "-p 127.0.0.1:6379:6379");
    }

    TestClient client = server.client();
    assertThat(client.send("CONFIG", "GET", "protected-mode")).isEqualTo("[protected-mode yes]");
    client.send("CONFIG", "SET", "protected-mode", "yes");
    assertThat(refusal("10.255.0.1")).contains("only accepts connections from the loopback");
  }

  private @org.jspecify.annotations.Nullable String refusal(String host)
      throws UnknownHostException {
    return AdmissionControl.refusal(
        server.engine().config(),
        server.engine().users(),
        new InetSocketAddress(InetAddress.getByName(host), 50_000));
  }

  @Test
  void addressesReadAsRedisWritesThem() throws UnknownHostException {
    assertThat(text("127.0.0.1")).isEqualTo("127.0.0.1:50000");
    assertThat(text("::1")).isEqualTo("[::1]:50000");
    assertThat(text("2001:db8:0:0:1:0:0:7")).isEqualTo("[2001:db8::1:0:0:7]:50000");
    assertThat(SocketAddresses.text(null)).isEqualTo("?:0");
  }

  private static String text(String host) throws UnknownHostException {
    return SocketAddresses.text(new InetSocketAddress(InetAddress.getByName(host), 50_000));
  }
}
