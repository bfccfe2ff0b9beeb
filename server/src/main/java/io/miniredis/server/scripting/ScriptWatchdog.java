package io.miniredis.server.scripting;

import static java.util.Objects.requireNonNull;

import io.miniredis.lua.LuaState;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.BusyScript;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a running script. After {@code busy-reply-threshold}, the event loop's other clients are
 * served regularly, and get BUSY, and the script's TIME advances. SCRIPT KILL stops the script
 * here.
 */
final class ScriptWatchdog implements LuaState.Watch {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptWatchdog.class);
  private static final int STEPS = 10_000;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long DEFAULT_LIMIT_NANOS =
      Settings.BUSY_REPLY_THRESHOLD.defaultValue() * NANOS_PER_MILLI;

  private final Clock clock;
  private final BusyScript busy;
  private final Config config;
  private @Nullable Call call; // the command that runs the script
  private @Nullable ScriptProgram program;
  private boolean began;
  private long limit; // 0: none
  private long begin;
  private long realBegin;
  // last time that other clients were served; system time, since tests can freeze the clock
  private long served;

  ScriptWatchdog(Config config, Clock clock, BusyScript busy) {
    this.config = config;
    this.clock = clock;
    this.busy = busy;
  }

  /**
   * Begins to watch a script. The time is only read at the first check: short scripts never get
   * there.
   */
  void begin(Call call, ScriptProgram program) {
    this.call = call;
    this.program = program;
    began = false;
  }

  /** Ends watching. */
  void end() {
    call = null;
    program = null;
  }

  private void takeTime() {
    began = true;
    limit = config.number(Settings.BUSY_REPLY_THRESHOLD) * NANOS_PER_MILLI;
    begin = clock.nanos();
    realBegin = System.nanoTime();
    served = realBegin;
  }

  @Override
  public int check() {
    if (!began) {
      takeTime();
    }
    boolean isSlow = isSlow();
    if (isSlow && call != null) {
      call.script().refreshTime();
    }
    if (isSlow && limit > 0 && call != null && System.nanoTime() - served > NANOS_PER_MILLI) {
      if (!busy.isOn()) {
        LOG.warn(
            "Slow script detected: still in execution after {} milliseconds",
            Math.max(clock.nanos() - begin, System.nanoTime() - realBegin) / NANOS_PER_MILLI);
        busy.markBusy(function(call));
      }
      call.script().serveOtherClients();
      served = System.nanoTime();
    }
    if (busy.isKillRequested()) {
      throw killed();
    }
    if (busy.mustAbort()) {
      LOG.warn(
          "Aborted the script {}. None of its writes takes effect", requireNonNull(program).name);
      throw new LuaState.Stopped(BusyScript.OVERDUE);
    }
    return STEPS;
  }

  /**
   * Whether the script has exceeded the threshold. The default threshold also applies in real time,
   * because a test's frozen clock cannot be advanced until the event loop does other work again.
   * And it applies if there is none, so that a script that waits for TIME still ends.
   */
  private boolean isSlow() {
    return clock.nanos() - begin > (limit > 0 ? limit : DEFAULT_LIMIT_NANOS)
        || System.nanoTime() - realBegin > Math.max(limit, DEFAULT_LIMIT_NANOS);
  }

  /** Returns the exception that stops a killed script. */
  static LuaState.Stopped killed() {
    return new LuaState.Stopped("ERR Script killed by user with SCRIPT KILL...");
  }

  /** Describes the running function for FUNCTION STATS; null if it is a script. */
  private BusyScript.@Nullable Running function(Call call) {
    if (program == null || program.kind != BusyScript.Kind.FUNCTION) {
      return null;
    }
    List<byte[]> command = new ArrayList<>();
    for (int i = 0; i < call.argc(); i++) {
      command.add(call.arg(i).toBytes());
    }
    return new BusyScript.Running(program.name, List.copyOf(command), begin);
  }
}
