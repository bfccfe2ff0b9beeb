package io.miniredis.server.scripting;

/**
 * The memory of scripts and functions, for INFO and MEMORY STATS. Sizes are approximate.
 *
 * @param valueBytes of all Lua values
 * @param scriptBytes of the cached scripts
 * @param functionBytes of the libraries' source and compiled code
 */
public record ScriptingUsage(
    long valueBytes,
    long scriptBytes,
    long functionBytes,
    int scripts,
    int functions,
    int libraries) {
  /** The usage of a server that has not created its interpreter yet. */
  static final ScriptingUsage NONE = new ScriptingUsage(0, 0, 0, 0, 0, 0);
}
