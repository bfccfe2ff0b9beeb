package io.miniredis.server.scripting;

import io.miniredis.lua.LuaError;
import io.miniredis.lua.LuaLibrary;
import io.miniredis.lua.LuaNumbers;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import io.miniredis.lua.LuaThread;
import io.miniredis.protocol.Numbers;
import io.miniredis.server.acl.Denial;
import io.miniredis.server.config.type.RedisRelease;
import io.miniredis.server.engine.ScriptCommands;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The script library {@code redis}. */
final class RedisLibrary {
  /** The field of errors that were counted when the nested command failed. */
  static final LuaString COUNTED = LuaString.of("ignore_error_stats_update");

  private static final Logger LOG = LoggerFactory.getLogger("io.miniredis.script");
  private static final String NO_COMMAND =
      "ERR Please specify at least one argument for this redis lib call";
  private static final String WRONG_TYPE =
      "ERR Lua redis lib command arguments must be strings or integers";
  private static final int REPL_ALL = 3;
  private static final int WARNING = 3;

  private final LuaState rt;
  private final ScriptRunner runner;
  private final ReplyToLua reader;

  private RedisLibrary(LuaState rt, ScriptRunner runner) {
    this.rt = rt;
    this.runner = runner;
    this.reader = new ReplyToLua(rt);
  }

  /** Registers the library for scripts. */
  static void openForScripts(LuaState rt, ScriptRunner runner) {
    open(rt, runner)
        .function("replicate_commands", t -> t.ret(Boolean.TRUE))
        .function("breakpoint", t -> t.ret(Boolean.FALSE))
        .function("debug", t -> t.ret());
  }

  /** Registers the library for code that is being loaded as a function library. */
  static LuaLibrary openForLoading(LuaState rt, String version) {
    return withLog(LuaLibrary.named(rt, "redis"), version);
  }

  /** Registers the library for functions. */
  static LuaLibrary open(LuaState rt, ScriptRunner runner) {
    RedisLibrary r = new RedisLibrary(rt, runner);
    return withLog(LuaLibrary.named(rt, "redis"), runner.version)
        .function("call", t -> r.call(t, true))
        .function("pcall", t -> r.call(t, false))
        .function("error_reply", t -> r.reply(t, true))
        .function("status_reply", t -> r.reply(t, false))
        .function("sha1hex", r::sha1)
        .function("setresp", r::setResp)
        .function("set_repl", r::setReplication)
        .function("acl_check_cmd", r::checkCommand)
        .value("REPL_NONE", 0.0)
        .value("REPL_AOF", 1.0)
        .value("REPL_SLAVE", 2.0)
        .value("REPL_REPLICA", 2.0)
        .value("REPL_ALL", 3.0);
  }

  private static LuaLibrary withLog(LuaLibrary library, String version) {
    if (RedisRelease.includes(version, "7.0.0")) {
      int number = 0;
      for (String part : version.split("\\.")) {
        number = number << 8 | Integer.parseInt(part);
      }
      library
          .value("REDIS_VERSION", LuaString.of(version))
          .value("REDIS_VERSION_NUM", (double) number);
    }
    return library
        .function("log", RedisLibrary::log)
        .value("LOG_DEBUG", 0.0)
        .value("LOG_VERBOSE", 1.0)
        .value("LOG_NOTICE", 2.0)
        .value("LOG_WARNING", 3.0);
  }

  // ---- errors

  /** Creates an error table for {@code error} to raise. */
  private LuaTable error(String line) {
    return error(LuaString.of(line));
  }

  private LuaTable error(LuaString line) {
    return error(rt, line);
  }

  private static LuaTable error(LuaState rt, LuaString line) {
    LuaTable t = new LuaTable(rt);
    t.set(ReplyToLua.ERR, line);
    return t;
  }

  private static LuaError raise(LuaThread t, String line) {
    return LuaError.of(error(t.luaState(), LuaString.of(line)));
  }

  // ---- commands

  private int call(LuaThread t, boolean raises) {
    ScriptCommands calls = runner.calls();
    String refused = load(t, calls);
    CommandSpec spec = null;
    if (refused.isEmpty()) {
      spec = calls.find();
      refused =
          spec == null ? "ERR Unknown Redis command called from script" : refusal(spec, calls);
    }
    if (spec == null || !refused.isEmpty()) {
      calls.countRefusal(runner.session(), refused);
      return failed(t, LuaString.of(refused), raises);
    }
    runner.run(spec);
    if (reader.begin(calls.reply())) {
      return failed(t, reader.errorLine(), raises);
    }
    Object value = reader.read();
    reader.end();
    return t.ret(value);
  }

  private int failed(LuaThread t, LuaString line, boolean raises) {
    LuaTable e = error(line);
    e.set(COUNTED, Boolean.TRUE);
    if (raises) {
      throw LuaError.of(e);
    }
    return t.ret(e);
  }

  /** Copies the arguments. Returns an error message, or an empty text. */
  private String load(LuaThread t, ScriptCommands calls) {
    if (t.count() == 0) {
      return NO_COMMAND;
    }
    long bytes = 0;
    for (int i = 1; i <= t.count(); i++) {
      bytes += t.arg(i) instanceof LuaString s ? s.length() : Numbers.MAX_DOUBLE_BYTES;
    }
    if (!calls.begin(bytes)) {
      return calls.outOfHeapError();
    }
    for (int i = 1; i <= t.count(); i++) {
      Object o = t.arg(i);
      if (o instanceof LuaString s) {
        calls.add(s.bytes());
        t.luaState().burn(s.length() / 256); // for copying
      } else if (o instanceof Double d) {
        calls.add(LuaNumbers.argument(d).bytes());
      } else {
        return WRONG_TYPE;
      }
    }
    return "";
  }

  /** Returns the reason why a script may not run a command; empty if it may. */
  private String refusal(CommandSpec spec, ScriptCommands calls) {
    if (!spec.acceptsCount(calls.count())) {
      return "ERR Wrong number of args calling Redis command from script";
    }
    if (spec.is(CommandFlag.NOSCRIPT) && !runner.allowsAllCommands) {
      return "ERR This Redis command is not allowed from script";
    }
    if (!calls.is(CommandFlag.STALE) && runner.isStale()) {
      return "ERR Can not execute the command on a stale replica";
    }
    String noKeys = spec.readOnly && !calls.is(CommandFlag.STALE) ? runner.refusalOfKeys() : null;
    if (noKeys != null) {
      return noKeys;
    }
    Denial denial = calls.denial(runner.session());
    if (denial != null) {
      return "ERR ACL failure in script: "
          + denial.describe(runner.session().user(), spec.fullName());
    }
    if ((spec.is(CommandFlag.WRITE) || spec.is(CommandFlag.MAY_REPLICATE)) && runner.isReadOnly()) {
      return "ERR Write commands are not allowed from read-only scripts.";
    }
    String noWrites = spec.is(CommandFlag.WRITE) ? runner.refusalOfWrite(spec) : null;
    if (noWrites != null) {
      return noWrites;
    }
    String noMemory = runner.refusalOfMemory(spec);
    if (noMemory != null) {
      return noMemory;
    }
    return Objects.requireNonNullElse(
        calls.clusterRefusal(runner.session(), runner.keepsToOneSlot()), "");
  }

  private int checkCommand(LuaThread t) {
    ScriptCommands calls = runner.calls();
    String refused = load(t, calls);
    if (!refused.isEmpty()) {
      throw raise(t, refused);
    }
    CommandSpec spec = calls.find();
    if (spec == null) {
      throw raise(t, "ERR Invalid command passed to redis.acl_check_cmd()");
    }
    if (!spec.acceptsCount(calls.count())) {
      throw raise(t, "ERR Wrong number of args for redis.acl_check_cmd()");
    }
    return t.ret((Object) calls.isAllowed(runner.session()));
  }

  // ---- replies

  private int reply(LuaThread t, boolean isError) {
    if (t.count() != 1 || !(t.arg(1) instanceof LuaString text)) {
      return t.ret(error("ERR wrong number or type of arguments"));
    }
    if (isError) {
      return t.ret(error(withCode(text.toString())));
    }
    LuaTable status = new LuaTable(rt);
    status.set(ReplyToLua.OK, text);
    return t.ret(status);
  }

  private static String withCode(String text) {
    String line = text.startsWith("-") ? text.substring(1) : text;
    int space = line.indexOf(' ');
    String code = space < 0 ? "ERR" : line.substring(0, space);
    String rest = space < 0 ? line : line.substring(space + 1);
    int from = 0;
    int to = rest.length();
    while (from < to && isLineEnd(rest.charAt(from))) {
      from++;
    }
    while (to > from && isLineEnd(rest.charAt(to - 1))) {
      to--;
    }
    return code + " " + rest.substring(from, to);
  }

  private static boolean isLineEnd(char c) {
    return c == '\r' || c == '\n';
  }

  // ---- the rest

  private int sha1(LuaThread t) {
    if (t.count() != 1) {
      throw raise(t, "ERR wrong number of arguments");
    }
    boolean text = t.arg(1) instanceof LuaString || t.arg(1) instanceof Double;
    return t.ret(LuaString.of(Sha1.hex(text ? t.string(1).bytes() : new byte[0])));
  }

  private static int log(LuaThread t) {
    if (t.count() < 2) {
      throw raise(t, "ERR redis.log() requires two arguments or more.");
    }
    if (!(t.arg(1) instanceof Double)) {
      throw raise(t, "ERR First argument must be a number (log level).");
    }
    long level = t.integer(1);
    if (level < 0 || level > WARNING) {
      throw raise(t, "ERR Invalid log level.");
    }
    StringBuilder text = new StringBuilder();
    for (int i = 2; i <= t.count(); i++) {
      if (t.arg(i) instanceof LuaString || t.arg(i) instanceof Double) {
        text.append(i > 2 ? " " : "").append(t.string(i));
      }
    }
    switch ((int) level) {
      case 0 -> LOG.trace("{}", text);
      case 1 -> LOG.debug("{}", text);
      case 2 -> LOG.info("{}", text);
      default -> LOG.warn("{}", text);
    }
    return t.ret();
  }

  private int setResp(LuaThread t) {
    if (t.count() != 1) {
      throw raise(t, "ERR redis.setresp() requires one argument.");
    }
    long version = number(t);
    if (version != 2 && version != 3) {
      throw raise(t, "ERR RESP version must be 2 or 3.");
    }
    runner.protocol((int) version);
    return t.ret();
  }

  /** The only argument as a number; 0 if it is not one. */
  private static long number(LuaThread t) {
    try {
      return t.integer(1);
    } catch (LuaError e) {
      return 0;
    }
  }

  private int setReplication(LuaThread t) {
    if (t.count() != 1) {
      throw raise(t, "ERR redis.set_repl() requires one argument.");
    }
    long flags = number(t);
    if ((flags & ~REPL_ALL) != 0) {
      throw raise(
          t, "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    return t.ret();
  }
}
