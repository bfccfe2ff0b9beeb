package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.faults.FaultCheck;
import io.miniredis.testkit.TestClient;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A test proves nothing on a server that its application has never reached. */
class UnusedServerTest {
  private static final String UNUSED = "has ever connected";

  private final MiniRedis server = builder().start();

  private static MiniRedis.Builder builder() {
    return MiniRedis.builder().journal().config("enable-test-commands yes");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static void ping(MiniRedis node) {
    try (TestClient client = new TestClient(node.port())) {
      assertThat(client.send("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void aMissingClientExplainsAFailedAssertionButFailsNone() {
    server.execute("SET", "k", "v");
    server.journal().assertNever("SET");
    assertThatThrownBy(() -> server.journal().assertCount(1, "SET"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(UNUSED, "another address", "allow-unused yes");
    assertThatThrownBy(server::assertUsed).hasMessageContaining(UNUSED);

    ping(server);
    server.reset();
    server.journal().assertNever("SET");
    server.assertUsed();
  }

  @Test
  void aControlConnectionIsNoClientUntilItWorksOnData() {
    try (TestClient control = new TestClient(server.port())) {
      control.pipeline("HELLO 2", "INFO", "TEST.RESET", "PING");
      assertThat(control.pipeline("TEST.ASSERTUSED", "TEST.JOURNAL ASSERTCOUNT 1 SET"))
          .allMatch(reply -> reply.startsWith("-ASSERTION") && reply.contains(UNUSED));

      control.send("DEL", "a", "b");
      assertThat(
              control.pipeline(
                  "TEST.ASSERTUSED",
                  "TEST.JOURNAL ASSERTCOUNT 1 * KEY b",
                  "TEST.JOURNAL ASSERTCOUNT 0 * KEY c CLIENT *"))
          .containsOnly("+OK");
    }
  }

  @Test
  void aClientAfterTheOutageHasNotMetIt() {
    FaultCheck check = server.checkFaults();
    server.takeDown();
    server.bringUp();
    ping(server);
    assertThatThrownBy(check::close).hasMessageStartingWith("No client met the outage");
  }

  @Test
  void theControlDoesNotMeetAnOutage() {
    try (TestClient control = new TestClient(server.port())) {
      assertThat(
              control
                  .pipeline(
                      "TEST.OUTAGE START 60000 SKIPME",
                      "TEST.OUTAGE STOP",
                      "TEST.FAULT ASSERTFIRED")
                  .get(2))
          .startsWith("-ASSERTION No client met the outage");
    }
  }

  @Test
  void aClientMeetsAnOutageByItsFirstConnection() {
    FaultCheck check = server.checkFaults();
    server.takeDown();
    assertThatThrownBy(
            () -> {
              try (Socket socket = new Socket(server.host(), server.port())) {
                socket.getInputStream().read();
              }
            })
        .isInstanceOf(SocketException.class);
    check.close();
    server.assertUsed();
    server.bringUp();
    ping(server);
  }

  @Test
  void aConnectedClientMeetsAnOutageWithClosedPorts() {
    try (TestClient client = new TestClient(server.port())) {
      client.send("PING");
      FaultCheck check = server.checkFaults();
      server.takeDown();
      check.close();
      assertThatThrownBy(() -> new Socket(server.host(), server.port()).close())
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void theNodesOfAGroupAreNoClientsOfEachOther() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).journal().start()) {
      FaultCheck check = group.checkFaults();
      group.leader().takeDown();
      check.close(); // a client meets this outage on any node, so only the whole run is judged
      assertThatThrownBy(group::assertUsed).hasMessageContaining(UNUSED);

      ping(group.leader());
      group.nodes().forEach(MiniRedis::assertUsed);
    }
  }

  @Test
  void oneSettingTurnsAllChecksOff() {
    try (MiniRedis idle = builder().config("allow-unused yes").start()) {
      FaultCheck check = idle.checkFaults();
      idle.takeDown();
      check.close();
      idle.journal().assertNever("SET");
      idle.assertUsed();
    }
  }
}
