package io.miniredis.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A compiled function (prototype). */
final class Proto {
  final String source; // chunk name with its prefix character: "@user_script"
  long[] code = {};
  byte[] opcodes = {}; // of each instruction, for the dispatch
  int[] lines = {}; // line of each instruction
  Object[] constants = {};
  Proto[] protos = {};
  Object[] operandNames = {}; // operand names of each instruction: a text, or several
  // n >= 0 is a register of the enclosing function, else ~index of its upvalue
  int[] upvalues = {};
  int params;
  boolean isVararg;
  boolean hasArg; // whether a register is reserved for the Lua 5.0 variable `arg`
  boolean needsArg; // whether `arg` must be created
  int maxStack;

  Proto(String source) {
    this.source = source;
  }

  /** The description of an operand in errors: {@code local 'x'}; null if it has no name. */
  @Nullable String operandName(int pc, int operand) {
    Object b = operandNames[pc];
    if (b instanceof String[] several) {
      return operand < several.length ? several[operand] : null;
    }
    return operand == 0 && b instanceof String only ? only : null;
  }

  /** The approximate heap size, including inner functions. */
  long heapBytes() {
    long bytes = ownBytes();
    for (Proto inner : protos) {
      bytes += inner.heapBytes();
    }
    return bytes;
  }

  /** The approximate heap size, without inner functions. */
  long ownBytes() {
    long bytes = 120 + 24L * code.length; // instructions, their lines and operand names
    for (Object constant : constants) {
      bytes += constant instanceof LuaString s ? 48L + s.length() : 24;
    }
    return bytes;
  }

  /** Writes the instructions and constants, including those of inner functions. */
  void dump(LuaBuffer out) {
    out.write(LuaString.of(Arrays.toString(code) + Arrays.toString(constants)).bytes);
    for (Proto inner : protos) {
      inner.dump(out);
    }
  }

  /** The position of an instruction as a prefix for errors. */
  String place(int pc) {
    return chunkName(source) + ":" + lines[pc] + ": ";
  }

  /** The chunk name as errors show it. */
  static String chunkName(String source) {
    if (source.startsWith("@") || source.startsWith("=")) {
      String name = source.substring(1);
      int max = 59;
      if (name.length() <= max) {
        return name;
      }
      return source.startsWith("=")
          ? name.substring(0, max)
          : "..." + name.substring(name.length() - (60 - 1 - "...".length() - 1) - 1);
    }
    int line = source.indexOf('\n');
    int room = 60 - "[string \"...\"]".length() - 1;
    String first = line < 0 ? source : source.substring(0, line);
    boolean cut = line >= 0 || first.length() > room;
    if (first.length() > room) {
      first = first.substring(0, room);
    }
    return "[string \"" + first + (cut ? "..." : "") + "\"]";
  }
}
