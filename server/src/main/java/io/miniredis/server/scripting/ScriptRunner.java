package io.miniredis.server.scripting;

import io.miniredis.lua.LuaError;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import io.miniredis.lua.LuaThread;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.ScriptCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.UnitMemory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.value.PinnedValue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs scripts and functions, one at a time, for the commands that call them. */
final class ScriptRunner {
  private static final CommandError WRITES =
      CommandError.of("ERR Can not execute a script with write flag using *_ro command.");
  private static final CommandError NEEDS_MEMORY =
      CommandError.of(
          "OOM allow-oom flag is not set on the script, can not run it when used memory >"
              + " 'maxmemory'");

  private final LuaState rt;
  private final ScriptWatchdog scriptWatchdog;
  private final BusyScript busy;
  private final MemoryBudget memory;
  private final ServerConditions conditions;
  private final WriteRefusal writeRefusal;
  private final LuaToReply converter;

  boolean allowsAllCommands; // DEBUG SET-DISABLE-DENY-SCRIPTS

  // the command that runs the program
  private @Nullable Call call;
  private @Nullable ScriptProgram program;
  private boolean readOnly;
  private boolean lacksMemory;
  private boolean wrote;
  private boolean oneSlot;
  // of replies to the program; the client's own protocol is used for its messages
  private int protocol;

  /** The version of Redis that the server reports. */
  final String version;

  ScriptRunner(
      LuaState rt,
      String version,
      ScriptWatchdog scriptWatchdog,
      BusyScript busy,
      MemoryBudget memory,
      ServerConditions conditions,
      WriteRefusal writeRefusal,
      LuaToReply converter) {
    this.converter = converter;
    this.version = version;
    this.busy = busy;
    this.memory = memory;
    this.conditions = conditions;
    this.writeRefusal = writeRefusal;
    this.rt = rt;
    this.scriptWatchdog = scriptWatchdog;
  }

  /**
   * Checks the program's flags against the calling command.
   *
   * @param onlyReads whether the command forbids writes, as EVAL_RO does
   */
  void check(ScriptProgram program, Call call, boolean onlyReads) {
    ScriptFlags flags = program.flags;
    if (flags.has(ScriptFlag.NO_CLUSTER) && conditions.has(ServerConditions.SLOTS)) {
      throw CommandError.of("ERR Can not run script on cluster, 'no-cluster' flag is set.");
    }
    String noReads = refusalOfReads(call);
    if (noReads != null && !flags.has(ScriptFlag.ALLOW_STALE)) {
      throw CommandError.of(noReads);
    }
    if (flags.declared() && flags.mayWrite() && onlyReads) {
      throw WRITES;
    }
    if (flags.needsMemory() && call.script().lacksMemory()) {
      throw NEEDS_MEMORY;
    }
  }

  /**
   * Runs a program in the current environment, and replies with its result.
   *
   * @param onlyReads whether the program may not write
   * @param keys the first argument, with {@code args} as the second; null for no arguments
   */
  void run(
      ScriptProgram program,
      Call call,
      boolean onlyReads,
      @Nullable LuaTable keys,
      @Nullable LuaTable args) {
    Session session = call.session();
    int database = session.database();
    this.call = call;
    this.program = program;
    UnitMemory unit = call.script().unit();
    if (!call.isNested()) {
      unit.open(call.bytes());
    }
    wrote = false;
    oneSlot = program.flags.declared() && !program.flags.has(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
    protocol = 2;
    readOnly = onlyReads || !program.flags.mayWrite();
    lacksMemory = !program.flags.has(ScriptFlag.ALLOW_OOM) && call.script().lacksMemory();

    scriptWatchdog.begin(call, program);
    rt.watch(scriptWatchdog);
    busy.begin(program.kind);
    LuaThread thread = rt.begin();
    Object value;
    session.hideFieldsets();
    try {
      value =
          keys == null || args == null
              ? thread.call(program.function)
              : thread.call(program.function, keys, args);
    } catch (LuaError e) {
      throw failure(e, program);
    } catch (LuaState.Stopped e) {
      throw CommandError.of(e.getMessage() + suffix(program, e.source(), e.line()));
    } finally {
      session.database(database);
      session.restoreFieldsets();
      if (busy.isOverdue()) {
        session.cluster().markOverdue();
      }
      busy.end();
      thread.reset();
      scriptWatchdog.end();
      rt.unwatch();
      this.call = null;
      this.program = null;
      if (!call.isNested()) {
        unit.close();
      }
      rt.measureKept();
    }
    converter.write(call.reply(), protocol == 3, value);
  }

  private static CommandError failure(LuaError e, ScriptProgram program) {
    String line = line(e);
    String source = e.source();
    if (source != null) {
      line += suffix(program, source, e.line());
    }
    boolean counted =
        e.value() instanceof LuaTable t && t.get(RedisLibrary.COUNTED) == Boolean.TRUE;
    return counted ? CommandError.passedOn(line) : CommandError.of(line);
  }

  /** The error message for the client, with its code. */
  static String line(LuaError e) {
    Object value = e.value();
    if (value instanceof LuaTable t) {
      Object line = t.get(ReplyToLua.ERR);
      return line instanceof LuaString || line instanceof Double
          ? ReadOnlyGlobals.text(line)
          : "ERR unknown error";
    }
    return "ERR " + ReadOnlyGlobals.text(value);
  }

  private static String suffix(ScriptProgram program, String source, int line) {
    return " script: " + program.name + ", on " + source + ":" + line + ".";
  }

  // ---- calls of the running program

  ScriptCommands calls() {
    return running().script();
  }

  /** Runs a nested command. */
  void run(CommandSpec spec) {
    Call c = running();
    if (spec.is(CommandFlag.WRITE)) {
      if (!busy.mayWrite()) {
        throw ScriptWatchdog.killed();
      }
      wrote = true;
    }
    if (spec.group() == CommandGroup.QUEUE && !program().putsJobs) {
      program().putsJobs = calls().addsBacklog();
    }
    calls().run(c.session(), protocol, c.now());
  }

  /**
   * The error line for a write while the disk fails, or null. A program that has written continues.
   */
  @Nullable String refusalOfWrite(CommandSpec spec) {
    if (running().isReplayed()) {
      return null;
    }
    String line = wrote ? null : writeRefusal.line();
    return line == null && spec.writesOnlyOnMaster() ? writeRefusal.lineOfRole(true) : line;
  }

  /** Whether this replica has lost its master, and must not show its data. */
  boolean isStale() {
    return refusalOfReads(running()) != null;
  }

  /** The error line for a read of keys on a replica that has no data yet, or null. */
  @Nullable String refusalOfKeys() {
    return running().isReplayed() ? null : writeRefusal.lineForKeys();
  }

  private @Nullable String refusalOfReads(Call script) {
    return script.isReplayed() ? null : writeRefusal.lineForReads();
  }

  Session session() {
    return running().session();
  }

  private Call running() {
    Call c = call;
    if (c == null) {
      throw new IllegalStateException("no script is running");
    }
    return c;
  }

  boolean keepsToOneSlot() {
    return oneSlot;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  /** The error line for a command that would begin what the memory may not let end, or null. */
  @Nullable String refusalOfMemory(CommandSpec spec) {
    UnitMemory unit = calls().unit();
    boolean adds = spec.is(CommandFlag.DENYOOM) && !movesElements(spec);
    boolean allowsOom = program().flags.has(ScriptFlag.ALLOW_OOM);
    String line = null;
    if (adds && lacksMemory && !wrote) {
      line = memory.excessError();
    } else if (unit.hasWritten() || !spec.is(CommandFlag.WRITE) || running().isReplayed()) {
      return null;
    } else if (!unit.admit() && !allowsOom) {
      line = memory.unitError();
    } else if (adds && program().putsJobs && !hasRoomForJobs()) {
      line = memory.backlogError();
    }
    if (line != null) {
      unit.refused();
    }
    return line;
  }

  /** A move begins with a removal. It is how the workers of BullMQ and the like take a job. */
  private static boolean movesElements(CommandSpec spec) {
    return spec.group() == CommandGroup.LIST
        && spec.keySpecs[0].uses().contains(KeySpec.Use.DELETE);
  }

  /** The script's jobs probably come from its arguments, and go to a queue among its keys. */
  private boolean hasRoomForJobs() {
    Call c = running();
    boolean fits = calls().hasRoomForJobs(c.bytes(), null);
    for (int i = 0; i < c.longArg(2) && fits; i++) {
      PinnedValue queue = c.metadata().pinned(3 + i);
      fits = queue == null || calls().hasRoomForJobs(c.bytes(), queue);
    }
    return fits;
  }

  private ScriptProgram program() {
    return Objects.requireNonNull(program);
  }

  /** The heap that the values of the running script may take. */
  long room() {
    long room = memory.room(MemoryPurpose.WORKING);
    return call == null ? room : Math.max(room, call.script().unit().allowance());
  }

  /** Sets the protocol of replies to the program. */
  void protocol(int version) {
    protocol = version;
  }
}
