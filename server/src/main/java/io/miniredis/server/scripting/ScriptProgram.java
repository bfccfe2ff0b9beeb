package io.miniredis.server.scripting;

import io.miniredis.lua.LuaFunction;
import io.miniredis.server.engine.keyspace.BusyScript;

/** Runnable code: a script, or a function of a library. */
abstract class ScriptProgram {
  /** The name in errors: a script's SHA-1, or a function's name. */
  final String name;

  final LuaFunction function;
  final ScriptFlags flags;
  final BusyScript.Kind kind;

  /** Whether a run has put a job, so that later runs are checked before they first write. */
  boolean putsJobs;

  ScriptProgram(String name, LuaFunction function, ScriptFlags flags, BusyScript.Kind kind) {
    this.name = name;
    this.function = function;
    this.flags = flags;
    this.kind = kind;
  }
}
