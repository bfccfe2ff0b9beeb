package io.miniredis.server.scripting;

import static io.miniredis.lua.Nil.NIL;

import io.miniredis.lua.LuaNumbers;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.stats.ErrorStats;

/**
 * Writes the result of a script as a reply. Numbers are truncated to integers, false is nil, true
 * is 1, and a table is an array up to its first nil, unless it has one of the fields {@code err},
 * {@code ok}, {@code double}, {@code map}, {@code set}, {@code big_number} and {@code
 * verbatim_string}.
 */
final class LuaToReply {
  private static final int MAX_DEPTH = 1000;
  private static final String TOO_DEEP = "ERR reached lua stack limit";

  private final ErrorStats errors;
  private ReplyWriter reply = new ReplyWriter();
  private boolean truthValues;

  LuaToReply(ErrorStats errors) {
    this.errors = errors;
  }

  /**
   * Writes a value.
   *
   * @param resp3 whether the script has selected RESP3, which has booleans
   * @throws CommandError if the value is an error; an error of a nested command is not counted
   *     again
   */
  void write(ReplyWriter to, boolean resp3, Object value) {
    reply = to;
    truthValues = resp3;
    if (value instanceof LuaTable t && t.get(ReplyToLua.ERR) instanceof LuaString line) {
      boolean counted = t.get(RedisLibrary.COUNTED) != NIL;
      throw counted ? CommandError.passedOn(line.toString()) : CommandError.of(line.toString());
    }
    write(value, 0);
  }

  private void write(Object value, int depth) {
    if (depth > MAX_DEPTH) {
      reply.error(TOO_DEEP);
      return;
    }
    if (value instanceof LuaString s) {
      reply.bulk(s.bytes());
    } else if (value instanceof Double d) {
      reply.integer(LuaNumbers.toLong(d));
    } else if (value instanceof Boolean b) {
      if (truthValues) {
        reply.bool(b);
      } else if (b) {
        reply.integer(1);
      } else {
        reply.nil();
      }
    } else if (value instanceof LuaTable t) {
      table(t, depth);
    } else {
      reply.nil();
    }
  }

  private void table(LuaTable t, int depth) {
    if (t.get(ReplyToLua.ERR) instanceof LuaString line) {
      reply.error(line.toString());
      if (t.get(RedisLibrary.COUNTED) == NIL) {
        errors.count(CommandError.codeOf(line.toString()));
      }
    } else if (t.get(ReplyToLua.OK) instanceof LuaString line) {
      reply.simple(line.toString());
    } else if (t.get(ReplyToLua.DOUBLE) instanceof Double d) {
      reply.doubleValue(d);
    } else if (t.get(ReplyToLua.MAP) instanceof LuaTable map) {
      map(map, depth);
    } else if (t.get(ReplyToLua.SET) instanceof LuaTable set) {
      set(set, depth);
    } else if (t.get(ReplyToLua.BIG_NUMBER) instanceof LuaString digits) {
      reply.bigNumber(digits.toString().replace('\r', ' ').replace('\n', ' '));
    } else if (!verbatim(t)) {
      array(t, depth);
    }
  }

  private boolean verbatim(LuaTable t) {
    if (t.get(ReplyToLua.VERBATIM) instanceof LuaTable v
        && v.get(ReplyToLua.FORMAT) instanceof LuaString format
        && v.get(ReplyToLua.STRING) instanceof LuaString string) {
      String three = (format + "   ").substring(0, 3);
      reply.verbatim(three, string.bytes(), 0, string.length());
      return true;
    }
    return false;
  }

  private void map(LuaTable map, int depth) {
    long token = reply.beginMap();
    long[] pairs = {0};
    map.forEach((key, value) -> {
      write(key, depth + 1);
      write(value, depth + 1);
      pairs[0]++;
    });
    reply.endMap(token, pairs[0]);
  }

  private void set(LuaTable set, int depth) {
    long token = reply.beginSet();
    long[] members = {0};
    set.forEach((key, value) -> {
      write(key, depth + 1);
      members[0]++;
    });
    reply.endSet(token, members[0]);
  }

  private void array(LuaTable t, int depth) {
    long token = reply.beginArray();
    int n = 0;
    for (Object o = t.get(1); o != NIL; o = t.get(n + 1)) {
      write(o, depth + 1);
      n++;
    }
    reply.endArray(token, n);
  }
}
