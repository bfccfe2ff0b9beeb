package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.testserver.usage.ClientUsage;
import io.miniredis.testkit.TestClient;
import java.net.ConnectException;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOutageIsTheSameAfterATestThatHasLeftAConnection(boolean hasLeftOne) {
    try (TestClient earlier = hasLeftOne ? new TestClient(server.port()) : null) {
      if (earlier != null) {
        earlier.send("PING");
      }
      server.reset();
      FaultCheck check = server.checkFaults();
      server.takeDown();
      check.close();
      assertThatThrownBy(() -> new Socket(server.host(), server.port()).close())
          .isInstanceOf(ConnectException.class);
      assertThat(((ClientUsage.Source) server).clientUsage().hasAssertedAbsence()).isTrue();
    }
  }

  @Test
  void theNodesOfAGroupAreNoClientsOfEachOther() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).journal().start()) {
      group.leader().takeDown();
      assertThatThrownBy(group::assertUsed).hasMessageContaining(UNUSED);

      ping(group.leader());
      group.nodes().forEach(MiniRedis::assertUsed);
    }
  }

  @Test
  void oneSettingTurnsAllChecksOff() {
    try (MiniRedis idle = builder().config("allow-unused yes").start()) {
      idle.journal().assertNever("SET");
      idle.assertUsed();
    }
  }
}
