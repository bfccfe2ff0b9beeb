package io.miniredis.server.testserver.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testserver.TestControls;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/** The subcommands of TEST.CLOCK. Each checks {@code enable-test-commands} first. */
final class TestClock {
  private final TestAccess access;
  private final Clock clock;

  TestClock(TestAccess access, Clock clock) {
    this.access = access;
    this.clock = clock;
  }

  static final CommandSpec TEST_CLOCK_ADVANCE =
      TestAccess.spec("TEST.CLOCK ADVANCE", 3, "milliseconds")
          .docs("0.1.0", "O(N) for N events that fall due", "Advances the server's clock.");

  /** Replies with the new Unix time in milliseconds, when everything that was due has happened. */
  void advance(Call call) {
    access.require(call);
    Duration duration = Duration.ofMillis(call.longArg(2));
    move(call, controls -> controls.advanceClock(duration));
  }

  static final CommandSpec TEST_CLOCK_SET =
      TestAccess.spec("TEST.CLOCK SET", 3, "unix-time-milliseconds")
          .docs(
              "0.1.0",
              "O(N) for N events that fall due",
              "Sets the server's clock to a time in the future or the past.");

  /** Replies as ADVANCE does. */
  void set(Call call) {
    access.require(call);
    Instant moment = Instant.ofEpochMilli(call.longArg(2));
    move(call, controls -> controls.setClock(moment));
  }

  private void move(Call call, Consumer<TestControls> move) {
    long now =
        access.offload(
            call,
            controls -> {
              move.accept(controls);
              return clock.millis();
            });
    call.reply().integer(now);
  }

  static final CommandSpec TEST_CLOCK_FREEZE =
      TestAccess.spec("TEST.CLOCK FREEZE", 2, "")
          .docs("0.1.0", "O(1)", "Freezes the server's clock.");

  void freeze(Call call) {
    setFrozen(call, true);
  }

  static final CommandSpec TEST_CLOCK_UNFREEZE =
      TestAccess.spec("TEST.CLOCK UNFREEZE", 2, "")
          .docs("0.1.0", "O(1)", "Unfreezes the server's clock.");

  void unfreeze(Call call) {
    setFrozen(call, false);
  }

  private void setFrozen(Call call, boolean frozen) {
    access.require(call);
    access.run(call, controls -> controls.freezeClock(frozen));
  }
}
