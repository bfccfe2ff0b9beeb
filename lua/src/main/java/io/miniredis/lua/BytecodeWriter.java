package io.miniredis.lua;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects a function's instructions and constants, and allocates its registers. */
class BytecodeWriter {
  private static final int MAX_REGISTERS = 250;

  final Proto proto;
  final List<Proto> protos = new ArrayList<>();
  private final Map<Object, Integer> constantIndexes = new HashMap<>();
  private final List<Object> constants = new ArrayList<>();
  private long[] code = new long[32];
  private int[] lines = new int[32];
  private Object[] operandNames = new Object[32];
  int pc;
  int free; // the first free register
  int line;

  BytecodeWriter(String source) {
    proto = new Proto(source);
  }

  void finish() {
    proto.code = Arrays.copyOf(code, pc);
    proto.opcodes = new byte[pc];
    for (int i = 0; i < pc; i++) {
      proto.opcodes[i] = (byte) Opcode.op(code[i]);
    }
    proto.lines = Arrays.copyOf(lines, pc);
    proto.operandNames = Arrays.copyOf(operandNames, pc);
    proto.constants = constants.toArray();
    proto.protos = protos.toArray(new Proto[0]);
  }

  // ---- registers

  int reserve(int count) {
    int first = free;
    free += count;
    if (free > MAX_REGISTERS) {
      throw tooComplex();
    }
    proto.maxStack = Math.max(proto.maxStack, free);
    return first;
  }

  LuaError tooComplex() {
    return LuaError.plain(
        Proto.chunkName(proto.source) + ":" + line + ": function or expression too complex");
  }

  // ---- instructions

  int emit(int op, int a, int b, int c) {
    if (pc == code.length) {
      code = Arrays.copyOf(code, 2 * pc);
      lines = Arrays.copyOf(lines, 2 * pc);
      operandNames = Arrays.copyOf(operandNames, 2 * pc);
    }
    code[pc] = Opcode.of(op, a, b, c);
    lines[pc] = line;
    return pc++;
  }

  int emit(int op, int a, int b) {
    return emit(op, a, b, 0);
  }

  /** Records the operand names of the last instruction, for error messages. */
  void nameOperands(Object names) {
    operandNames[pc - 1] = names;
  }

  /** Emits a jump whose target {@link #patch} sets. */
  int jump() {
    return emit(Opcode.JMP, 0, 0);
  }

  void jumpTo(int target) {
    emit(Opcode.JMP, 0, target - pc - 1);
  }

  /** Sets the target of a jump to the next instruction. */
  void patch(int jump) {
    patch(jump, pc);
  }

  void patch(int jump, int target) {
    if (Math.abs(target - jump) > Opcode.MAX_BC) {
      throw LuaError.plain("control structure too long");
    }
    long old = code[jump];
    code[jump] = (old & ~(0xFFFFFL << 24)) | ((target - jump - 1) & 0xFFFFFL) << 24;
  }

  void patch(List<Integer> jumps) {
    jumps.forEach(this::patch);
  }

  /** Changes the number of results of the call or {@code ...} at an index. */
  void results(int at, int count) {
    long old = code[at];
    if (((int) old & 0xFF) == Opcode.VARARG) {
      code[at] = (old & ~(0xFFFFFL << 24)) | (count + 1L) << 24;
    } else {
      code[at] = (old & ~(0xFFFFFL << 44)) | (count + 1L) << 44;
    }
  }

  /** Turns the call at an index into a tail call. */
  void makeTail(int at) {
    code[at] = (code[at] & ~0xFFL) | Opcode.TAILCALL;
  }

  // ---- constants

  int constant(Object value) {
    Object key = value instanceof Double d ? (Object) Double.doubleToRawLongBits(d) : value;
    Integer known = constantIndexes.get(key);
    if (known != null) {
      return known;
    }
    int index = constants.size();
    if (index > Opcode.MAX_BC) {
      throw LuaError.plain("constant table overflow");
    }
    constants.add(value);
    constantIndexes.put(key, index);
    return index;
  }
}
