package io.miniredis.server.scripting;

import io.miniredis.lua.Builtin;
import io.miniredis.lua.LuaError;
import io.miniredis.lua.LuaNumbers;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import io.miniredis.lua.LuaThread;

/** Makes the shared globals read-only, and access to undefined globals an error. */
final class ReadOnlyGlobals {
  private ReadOnlyGlobals() {}

  /**
   * Freezes the globals and all tables in them.
   *
   * @param meta the metatable for the globals
   * @return that metatable
   */
  static LuaTable protect(LuaState rt, LuaTable meta) {
    meta.set(LuaString.of("__index"), new Builtin(ReadOnlyGlobals::missing));
    meta.freeze();
    LuaTable globals = rt.globals();
    globals.metatable(meta);
    globals.forEach((key, value) -> {
      if (value instanceof LuaTable t) {
        t.freeze();
      }
    });
    rt.freezeStrings();
    globals.freeze();
    return meta;
  }

  private static int missing(LuaThread t) {
    throw LuaError.of(
        "Script attempted to access nonexistent global variable '" + text(t.arg(2)) + "'");
  }

  /** Converts a value as {@code tostring} does, but without metamethods. */
  static String text(Object value) {
    return value instanceof Double d
        ? LuaNumbers.text(d).toString()
        : value instanceof Boolean || value instanceof LuaString
            ? value.toString()
            : LuaState.type(value);
  }
}
