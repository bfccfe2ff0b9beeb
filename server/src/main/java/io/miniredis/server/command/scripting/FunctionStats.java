package io.miniredis.server.command.scripting;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.ReadGate;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.scripting.FunctionLibraries;
import io.miniredis.server.scripting.LazyScripting;

/**
 * Replies with the function that runs, if it is a slow one, and the numbers of libraries and
 * functions.
 */
final class FunctionStats implements Command {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Clock clock;
  private final BusyScript busy;
  private final LazyScripting scripting;
  private final ReadGate readGate;

  FunctionStats(Clock clock, BusyScript busy, LazyScripting scripting, ReadGate readGate) {
    this.readGate = readGate;
    this.clock = clock;
    this.busy = busy;
    this.scripting = scripting;
  }

  static final CommandSpec FUNCTION_STATS =
      CommandSpec.scripting("FUNCTION STATS", 2, "")
          .flags(CommandFlag.ALLOW_BUSY, CommandFlag.NOSCRIPT)
          .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .docs("7.0.0", "O(1)", "Returns the running function, and the number of functions.");

  @Override
  public void execute(Call call) {
    if (busy.isOnForScript()) {
      throw CommandError.of(busy.reply());
    }
    // not by its specification: a read may wait for the very function that this is to show
    String refusal = busy.isOn() ? null : readGate.refusal();
    if (refusal != null) {
      throw CommandError.of(refusal);
    }
    FunctionLibraries libraries = scripting.get().libraries();
    ReplyMap map = new ReplyMap(call.reply());
    BusyScript.Running running = busy.function();
    if (running == null) {
      map.key("running_script").nil();
    } else {
      write(map.key("running_script"), running, clock.nanos());
    }
    map.key("engines").map(1);
    call.reply().bulk("LUA");
    ReplyMap lua = new ReplyMap(call.reply());
    lua.put("libraries_count", libraries.count());
    lua.put("functions_count", libraries.functionCount());
    lua.end();
    map.end();
  }

  private static void write(ReplyWriter reply, BusyScript.Running running, long now) {
    ReplyMap map = new ReplyMap(reply);
    map.put("name", running.name());
    map.key("command").array(running.command().size());
    running.command().forEach(reply::bulk);
    map.put("duration_ms", (now - running.beganNanos()) / NANOS_PER_MILLI);
    map.end();
  }
}
