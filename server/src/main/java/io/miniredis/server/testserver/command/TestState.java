package io.miniredis.server.testserver.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.testserver.ConnectionPolicy;
import io.miniredis.server.testserver.TestControls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * TEST.RESET, TEST.ASSERTUSED, TEST.AWAITIDLE, TEST.CHANGES, TEST.REPORT and the subcommands of
 * TEST.SNAPSHOT and TEST.OUTAGE. Each checks {@code enable-test-commands} first, then its
 * arguments, then whether this server can do it.
 */
final class TestState {
  private static final long MAX_OUTAGE_MILLIS = 86_400_000;
  private static final long MAX_WAIT_MILLIS = 3_600_000;

  private final TestAccess access;

  TestState(TestAccess access) {
    this.access = access;
  }

  static final CommandSpec TEST_RESET =
      TestAccess.spec("TEST.RESET", -1, "[KEEP | RESET | CLOSE]")
          .flags(CommandFlag.ALLOW_BUSY)
          .docs(
              "0.1.0",
              "O(N) for N keys",
              "Returns the server to its baseline, with real time and without faults.");

  /** The option is the fate of the other connections; the caller's own stays as it is. */
  void reset(Call call) {
    access.require(call);
    OptionReader options = call.options(1);
    ConnectionPolicy given = options.accept(ConnectionPolicy.values());
    options.requireEnd();
    access.run(call, controls -> controls.reset(given == null ? ConnectionPolicy.KEEP : given));
  }

  static final CommandSpec TEST_ASSERTUSED =
      TestAccess.spec("TEST.ASSERTUSED", 1, "")
          .docs("0.1.0", "O(1)", "Asserts that a client has connected to the server.");

  void assertUsed(Call call) {
    access.require(call);
    access.run(call, TestControls::assertUsed);
  }

  static final CommandSpec TEST_AWAITIDLE =
      TestAccess.spec("TEST.AWAITIDLE", -2, "milliseconds [queue [queue ...]]")
          .docs(
              "0.1.0",
              "O(N) for N queues",
              "Waits until queues have no job that is running or could run.");

  /** Without names, it waits for all queues. The time is real. */
  void awaitIdle(Call call) {
    access.require(call);
    long millis = call.options(1).integer("milliseconds", 0, MAX_WAIT_MILLIS);
    List<String> queues = new ArrayList<>();
    for (int i = 2; i < call.argc(); i++) {
      queues.add(new String(call.arg(i).toBytes(), StandardCharsets.UTF_8));
    }
    access.run(call, controls -> controls.awaitIdle(Duration.ofMillis(millis), queues));
  }

  static final CommandSpec TEST_CHANGES =
      TestAccess.spec("TEST.CHANGES", 1, "")
          .docs("0.1.0", "O(1)", "Returns a counter of the changes to data, settings and users.");

  void changes(Call call) {
    access.require(call);
    long changes = access.offload(call, TestControls::changes);
    call.reply().integer(changes);
  }

  static final CommandSpec TEST_REPORT =
      TestAccess.spec("TEST.REPORT", 1, "")
          .docs("0.1.0", "O(N) for N keys", "Describes the keys and the last commands.");

  void report(Call call) {
    access.require(call);
    String report = access.offload(call, TestControls::report);
    call.reply().bulk(TestJournal.utf8(report));
  }

  static final CommandSpec TEST_SNAPSHOT_SAVE =
      TestAccess.spec("TEST.SNAPSHOT SAVE", 3, "name")
          .docs("0.1.0", "O(N) for N keys", "Captures the server's state in memory.");

  void save(Call call) {
    String name = name(call);
    access.run(call, controls -> controls.saveSnapshot(name));
  }

  static final CommandSpec TEST_SNAPSHOT_RESTORE =
      TestAccess.spec("TEST.SNAPSHOT RESTORE", 3, "name")
          .flags(CommandFlag.ALLOW_BUSY)
          .docs("0.1.0", "O(N) for N keys", "Returns the server to the state of a snapshot.");

  void restore(Call call) {
    String name = name(call);
    access.run(call, controls -> controls.restoreSnapshot(name));
  }

  static final CommandSpec TEST_SNAPSHOT_BASELINE =
      TestAccess.spec("TEST.SNAPSHOT BASELINE", 3, "name")
          .docs("0.1.0", "O(1)", "Makes a snapshot the state that TEST.RESET returns to.");

  void baseline(Call call) {
    String name = name(call);
    access.run(call, controls -> controls.setBaseline(name));
  }

  static final CommandSpec TEST_SNAPSHOT_DEL =
      TestAccess.spec("TEST.SNAPSHOT DEL", 3, "name").docs("0.1.0", "O(1)", "Deletes a snapshot.");

  /** Replies with 1, or with 0 if there is no such snapshot. The baseline stays. */
  void delete(Call call) {
    String name = name(call);
    boolean found = access.offload(call, controls -> controls.deleteSnapshot(name));
    call.reply().integer(found ? 1 : 0);
  }

  private String name(Call call) {
    access.require(call);
    return call.options(2).next();
  }

  static final CommandSpec TEST_OUTAGE_START =
      TestAccess.spec("TEST.OUTAGE START", -3, "milliseconds [DISCARD] [SKIPME]")
          .flags(CommandFlag.ALLOW_BUSY)
          .docs(
              "0.1.0",
              "O(N) for N clients",
              "Closes the server's ports and connections for a real time.");

  /** Replies when the ports are closed, and then closes its own connection too, unless SKIPME. */
  void startOutage(Call call) {
    access.require(call);
    OptionReader options = call.options(2);
    long millis = options.integer("milliseconds", 1, MAX_OUTAGE_MILLIS);
    boolean discard = false;
    boolean skipMe = false;
    while (options.hasNext()) {
      if (options.accept("DISCARD")) {
        discard = true;
      } else if (options.accept("SKIPME")) {
        skipMe = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    boolean losesData = discard;
    access.run(call, controls -> controls.startOutage(millis, losesData));
    if (!skipMe) {
      call.session().closeAfterReply();
    }
  }

  static final CommandSpec TEST_OUTAGE_STOP =
      TestAccess.spec("TEST.OUTAGE STOP", 2, "").docs("0.1.0", "O(1)", "Ends an outage early.");

  /** Replies with 1 when the ports are open again, or with 0 if there is no outage. */
  void stopOutage(Call call) {
    access.require(call);
    boolean wasDown = access.offload(call, TestControls::stopOutage);
    call.reply().integer(wasDown ? 1 : 0);
  }
}
