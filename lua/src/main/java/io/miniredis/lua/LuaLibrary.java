package io.miniredis.lua;

import java.util.function.Consumer;

/** Registers builtin functions in a table. */
public final class LuaLibrary {
  private final LuaTable table;

  private LuaLibrary(LuaTable table) {
    this.table = table;
  }

  /** Creates a library with a global name. */
  public static LuaLibrary named(LuaState rt, String name) {
    LuaTable table = new LuaTable(rt);
    rt.globals().set(LuaString.of(name), table);
    return new LuaLibrary(table);
  }

  /**
   * Creates a library with a global name, whose functions are registered when a program first uses
   * its table. Each function costs the JVM a class, and most programs use few libraries.
   *
   * @param open a lambda, since a method reference would load the library's class at once
   */
  public static LuaTable lazy(LuaState rt, String name, Consumer<LuaLibrary> open) {
    LuaTable table = new LuaTable(rt, open);
    rt.globals().set(LuaString.of(name), table);
    return table;
  }

  /** Creates a library without a global name. */
  public static LuaLibrary unnamed(LuaState rt) {
    return new LuaLibrary(new LuaTable(rt));
  }

  /** Registers functions as globals. */
  public static LuaLibrary globals(LuaState rt) {
    return new LuaLibrary(rt.globals());
  }

  public LuaLibrary function(String name, Builtin.Body body) {
    table.set(LuaString.of(name), new Builtin(body));
    return this;
  }

  public LuaLibrary value(String name, Object value) {
    table.set(LuaString.of(name), value);
    return this;
  }

  public LuaTable table() {
    return table;
  }

  /** Registers all libraries of Lua 5.1 that have no access to the outside. */
  public static void openAll(LuaState rt) {
    BaseLibrary.open(rt);
    lazy(rt, "coroutine", lib -> CoroutineLibrary.open(lib));
    lazy(rt, "table", lib -> TableLibrary.open(lib));
    lazy(rt, "math", lib -> MathLibrary.open(lib));
    LuaTable ofStrings = new LuaTable(rt);
    ofStrings.set(Metamethods.INDEX, lazy(rt, "string", lib -> StringLibrary.open(lib)));
    rt.stringMeta = ofStrings;
  }
}
