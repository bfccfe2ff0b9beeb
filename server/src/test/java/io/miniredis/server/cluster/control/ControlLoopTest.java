package io.miniredis.server.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControlLoopTest {
  private static final CommandError REFUSED = CommandError.of("ERR refused");

  private final SimulatedScheduler time = new SimulatedScheduler(1);
  private final SimulatedScheduler.Host host = time.newHost();
  private final LocalEngine server = new LocalEngine(host);
  private final ControlLoop loop = new ControlLoop(host, server.engine.shards(), time.newRandom());
  private final List<String> events = new ArrayList<>();

  @AfterEach
  void close() {
    loop.close();
    server.close();
    time.close();
  }

  private <T> T finish(CompletableFuture<T> result) {
    assertThat(time.runUntil(result::isDone, 10_000)).isTrue();
    return Futures.await(result);
  }

  private String where() {
    return (loop.inLoop() ? "loop" : "elsewhere")
        + (server.engine.shards().holdsAny() ? ", locked" : "");
  }

  @Test
  void aStepOnAnotherThreadFailsItsAssertion() {
    assertThatThrownBy(() -> loop.when(() -> true, 1)).isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> loop.adopt(Futures.done())).isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> new Sequence(loop).run(Futures::done))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void slowWorkRunsInTheBackgroundAndItsContinuationOnTheLoop() {
    finish(
        loop.submit(() ->
            loop.run(() -> events.add(where()))
                .thenRun(() -> events.add(where()))
                .thenCompose(done -> loop.exclusively(() -> events.add(where())))
                .thenRun(() -> events.add(where()))));

    assertThat(events).containsExactly("elsewhere", "loop", "elsewhere, locked", "loop");
  }

  @Test
  void aConditionIsCheckedWhenTheLoopIsWokenAndAtItsTimeout() {
    CompletableFuture<Boolean> woken =
        loop.submit(() -> loop.when(() -> events.contains("a"), 1000));
    CompletableFuture<Boolean> never =
        loop.submit(() -> loop.when(() -> events.contains("b"), 1000));
    time.runFor(100);
    events.add("a");
    loop.wake();

    assertThat(finish(woken)).isTrue();
    assertThat(time.millis()).isEqualTo(100);
    assertThat(finish(never)).isFalse();
    assertThat(time.millis()).isEqualTo(1000);
  }

  @Test
  void triggersDuringARunCauseOneMoreRunAlsoAfterAFailure() {
    Runnable trigger =
        loop.coalescing(() -> {
          events.add("begins at " + time.millis());
          return loop.delay(100)
              .thenRun(() -> {
                throw REFUSED;
              });
        });
    trigger.run();
    time.runFor(10);
    trigger.run();
    trigger.run();
    time.runFor(1000);

    assertThat(events).containsExactly("begins at 0", "begins at 100");
  }

  @Test
  void aSequenceGoesOnAfterAFailedOperation() {
    Sequence sequence = new Sequence(loop);
    CompletableFuture<Void> first =
        loop.submit(() ->
            sequence.run(() ->
                loop.delay(100)
                    .thenRun(() -> {
                      throw REFUSED;
                    })));
    CompletableFuture<Long> second =
        loop.submit(() -> sequence.run(() -> loop.delay(10).thenApply(done -> time.millis())));

    assertThat(finish(second)).isEqualTo(110);
    assertThatThrownBy(() -> finish(first)).isSameAs(REFUSED);
  }

  @Test
  void recoverDoesNotHandleUnexpectedExceptions() {
    CompletableFuture<String> result =
        loop.submit(() ->
            Futures.recover(
                () -> {
                  throw new IllegalStateException("bug");
                },
                error -> "recovered"));

    assertThatThrownBy(() -> finish(result)).hasMessage("bug");
  }

  @Test
  void theLoopRefusesToBlock() {
    CompletableFuture<Boolean> result =
        loop.submit(() -> CompletableFuture.completedFuture(loop.await(() -> loop.delay(1))));

    assertThatThrownBy(() -> finish(result)).hasMessage("the control loop must not block");
  }

  @Test
  void pendingAndNewOperationsFailOnceTheLoopIsClosed() {
    CompletableFuture<Boolean> earlier = loop.submit(() -> loop.delay(60_000));
    time.runFor(10);
    loop.close();

    for (CompletableFuture<Boolean> result :
        List.of(
            earlier,
            loop.submit(() -> loop.delay(1)),
            loop.inBackground(() -> events.add("ran")))) {
      assertThatThrownBy(() -> finish(result))
          .hasMessage("ERR The node has shut down; the outcome is unknown");
    }
    time.runFor(100);
    assertThat(events).isEmpty();
  }
}
