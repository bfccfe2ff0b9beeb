package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class PortReservationTest {
  @Test
  void thePortsOfStoppedServersRefuseConnectionsAndAreNotFree() throws IOException {
    try (MiniRedis server = MiniRedis.start();
        EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
      MiniRedis node = group.node(0);
      int[] ports = {server.port(), node.port(), group.leaderPort(node), group.sentinelPort(node)};
      server.takeDown();
      node.takeDown();

      for (int port : ports) {
        assertReserved(new InetSocketAddress(server.host(), port));
      }
    }
  }

  @Test
  void aServerThatMovesKeepsItsFirstPortForAReset() throws IOException {
    try (MiniRedis server = MiniRedis.start()) {
      int first = server.port();
      try (TestClient client = new TestClient(server.host(), first)) {
        assertThat(client.send("CONFIG", "SET", "port", Integer.toString(FreePorts.next())))
            .isEqualTo("+OK");
      }
      assertReserved(new InetSocketAddress(server.host(), first));

      server.reset();
      try (TestClient client = new TestClient(server.host(), first)) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
      }
    }
  }

  private static void assertReserved(InetSocketAddress address) throws IOException {
    try (Socket client = new Socket();
        Socket rival = new Socket()) {
      assertThatThrownBy(() -> client.connect(address)).isInstanceOf(ConnectException.class);
      assertThatThrownBy(() -> rival.bind(address)).isInstanceOf(BindException.class);
    }
  }

  /** A process that is starting has a copy of the socket, which goes on listening. */
  @Test
  @Tag("slow")
  void aPortCanBeOpenedAgainWhileTheJvmStartsProcesses() throws IOException {
    CompletableFuture<Void> processes =
        CompletableFuture.runAsync(
            PortReservationTest::startProcesses, task -> new Thread(task).start());
    ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    int port = listener.getLocalPort();
    while (!processes.isDone()) {
      listener.close();
      try (PortReservation unused = new PortReservation(port)) {
        listener = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      }
    }
    listener.close();
    processes.join();
  }

  private static void startProcesses() {
    for (int i = 0; i < 30; i++) {
      Launcher.java("--full-version").run(); // prints it without starting a JVM
    }
  }
}
