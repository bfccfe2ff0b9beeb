package io.miniredis.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call of the fault API that can have no effect throws, at once or when the check ends. */
class FaultCheckTest {
  private final MiniRedis server = MiniRedis.start();
  private final Faults faults = server.faults();

  @AfterEach
  void stop() {
    server.close();
  }

  private void send(String... words) {
    try (TestClient client = new TestClient(server.port())) {
      client.send(words);
    }
  }

  @Test
  void whatCouldNeverFireIsRefusedAtOnce() {
    FaultCheck check = server.checkFaults();
    Map.<String, ThrowingCallable>ofEntries(
            Map.entry("needs a command with keys", () -> faults.on("PUBLISH", "CONFIG").key("k")),
            Map.entry("refuses only writes", () -> faults.on("GET").readOnly()),
            Map.entry(
                "'GET, FLUSHALL key k'", () -> faults.on("GET", "FLUSHALL").key("k").readOnly()),
            Map.entry("runs it while loading", () -> faults.on("HELLO").loading()),
            Map.entry("runs it while stale", () -> faults.on("INFO").masterDown()),
            Map.entry("never apply", () -> faults.on("TEST.FAULT")),
            Map.entry("above 0", () -> faults.onConnect().probability(0)),
            Map.entry("must be positive", () -> faults.onAny().delay(Duration.ZERO)),
            Map.entry("must have a text", () -> faults.onAny().error(" ")),
            Map.entry("times already", () -> faults.onAny().times(3).once()),
            Map.entry("after already", () -> faults.onAny().after(1).after(2)),
            Map.entry("user already", () -> faults.onAny().user("a").user("b")))
        .forEach((message, call) ->
            assertThatIllegalArgumentException()
                .as(message)
                .isThrownBy(call)
                .withMessageContaining(message));
    check.close(); // the test has been told
  }

  @Test
  void whatMayFireIsAccepted() {
    faults.on("GET", "SET").key("k").readOnly();
    faults.on("EVAL").readOnly();
    faults.on("EXEC").readOnly();
    faults.on("XGROUP").key("k").loading();

    assertThat(faults.active()).hasSize(4);
  }

  @Test
  void cuttingNoConnectionIsRefused() {
    assertThatIllegalStateException().isThrownBy(faults::cutConnections);
    try (TestClient client = new TestClient(server.port())) {
      client.send("CLIENT", "SETNAME", "worker");
      assertThatIllegalStateException()
          .isThrownBy(() -> faults.cutConnections("wroker"))
          .withMessageContaining("'wroker'");
    }
  }

  @Test
  void aServerThatHasStoppedTakesNoFault() {
    server.close();

    assertThatIllegalStateException().isThrownBy(() -> faults.on("GET").cutAfter());
  }

  @Test
  void aFaultThatNeverFiredFailsTheCheckHoweverItEnded() {
    FaultCheck check = server.checkFaults();
    faults.on("SETEX").error("ERR broken").close();
    faults.on("GET").user("nobody").cutAfter();
    server.reset();
    faults.on("SET").probability(1).after(1).cutAfter();
    send("SET", "k", "v", "EX", "60");
    assertThat(faults.toString()).contains("hits 0");

    assertThatThrownBy(check::close)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(
            "'SETEX' never fired", "'GET user nobody'", "after 1'", "optional()")
        .cause()
        .hasStackTraceContaining("aFaultThatNeverFiredFailsTheCheckHoweverItEnded");
    check.close();
    server.checkFaults().close(); // nor does it fail the next test
  }

  @Test
  void aFaultPassesIfItFiredOrNeedNot() {
    FaultCheck check = server.checkFaults();
    faults.on("SET").times(2).error("ERR broken");
    faults.on("GET").optional().key("k").cutAfter();
    faults.on("GET").probability(0.5).cutAfter();
    Fault read = faults.on("DEL").cutAfter();
    send("SET", "k", "v");
    faults.onConnect().optional().refuse();

    assertThat(read.hits()).isZero();
    check.close();
  }

  @Test
  void aSelectionWithoutAnEffectFailsTheCheck() {
    FaultCheck check = server.checkFaults();
    FaultScope sets = faults.on("SET");
    sets.once();
    sets.error("ERR broken");
    send("SET", "k", "v");

    assertThatThrownBy(check::close)
        .hasMessageStartingWith("The selection 'SET times 1' set no fault");
  }

  @Test
  void anEarlierFaultCountsOnlyOnceItHasEnded() {
    faults.on("GET").cutAfter();
    server.checkFaults().close();
    server.reset();

    assertThatThrownBy(server.checkFaults()::close).hasMessageContaining("set before this test");
  }

  @Test
  void aFaultBelongsToTheCheckOfItsThreadOrToTheOnlyOne() {
    FaultCheck own = server.checkFaults();
    CompletableFuture.runAsync(() -> faults.on("GET").cutAfter(), task -> new Thread(task).start())
        .join();
    FaultCheck concurrent =
        CompletableFuture.supplyAsync(server::checkFaults, task -> new Thread(task).start()).join();
    faults.on("SET").cutAfter();

    concurrent.close();
    assertThatThrownBy(own::close).hasMessageContainingAll("'GET'", "'SET'");
  }

  @Test
  void theCheckOfAGroupCoversANodeAcrossItsOutage() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
      FaultCheck check = group.checkFaults();
      MiniRedis node = group.leader();
      Faults before = node.faults();
      before.on("GET").cutAfter();
      node.takeDown();
      node.bringUp();
      node.faults().on("SET").cutAfter();

      assertThatIllegalStateException().isThrownBy(() -> before.on("DEL").cutAfter());
      assertThatThrownBy(check::close).hasMessageContainingAll("'GET'", "'SET'");
    }
  }
}
