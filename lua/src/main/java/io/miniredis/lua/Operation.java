package io.miniredis.lua;

import static io.miniredis.lua.Nil.NIL;

import java.util.Arrays;

/**
 * The longer instructions of the {@link Interpreter}. {@link Opcode} describes their operands.
 *
 * <p>They share one virtual call with many receivers, which the JIT compiler cannot inline. So it
 * compiles each of them alone. As part of the interpreter's loop, all would be compiled again
 * whenever a script takes a new branch in one of them.
 */
enum Operation {
  LOADNIL(Opcode.LOADNIL) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Arrays.fill(ops.t.stack, register(f, i), f.base + Opcode.b(i) + 1, NIL);
      return 0;
    }
  },
  SETGLOBAL(Opcode.SETGLOBAL) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object value = ops.t.get(register(f, i));
      ops.setIndex(ops.rt.globals(), constant(f, Opcode.b(i)), value, f.closure.proto, pc);
      return 0;
    }
  },
  SELF(Opcode.SELF) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object table = ops.t.get(f.base + Opcode.b(i));
      ops.t.stack[register(f, i) + 1] = table;
      return store(ops, f, i, ops.field(table, constant(f, Opcode.c(i)), f.closure.proto, pc));
    }
  },
  GETTABLE(Opcode.GETTABLE) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object table = ops.t.get(f.base + Opcode.b(i));
      Object key = operand(ops, f, Opcode.c(i));
      return store(
          ops,
          f,
          i,
          table instanceof LuaTable l && l.meta == null
              ? l.get(key)
              : ops.index(table, key, f.closure.proto, pc));
    }
  },
  SETTABLE(Opcode.SETTABLE) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object table = ops.t.get(register(f, i));
      Object key = operand(ops, f, Opcode.b(i));
      Object value = operand(ops, f, Opcode.c(i));
      if (table instanceof LuaTable l && l.meta == null) {
        l.set(key, value);
      } else {
        ops.setIndex(table, key, value, f.closure.proto, pc);
      }
      return 0;
    }
  },
  NEWTABLE(Opcode.NEWTABLE) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      return store(ops, f, i, new LuaTable(ops.rt, Opcode.b(i), Opcode.c(i)));
    }
  },
  /** The next instruction has the register of the first element. */
  SETLIST(Opcode.SETLIST) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      LuaThread t = ops.t;
      int first = register(f, f.closure.proto.code[pc + 1]);
      int count = Opcode.b(i) == 0 ? t.openTop - first : Opcode.b(i);
      int done = Opcode.c(i);
      LuaTable table = (LuaTable) t.stack[register(f, i)];
      table.growArray(done + count);
      for (int n = count; n > 0; n--) {
        table.set(done + n, t.get(first + n - 1));
      }
      return 1;
    }
  },
  /** For operands that are not both numbers, and for NaN. */
  ARITHMETIC(Opcode.ADD, Opcode.SUB, Opcode.MUL, Opcode.DIV, Opcode.MOD, Opcode.POW) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object x = operand(ops, f, Opcode.b(i));
      Object y = operand(ops, f, Opcode.c(i));
      return store(ops, f, i, ops.arithmetic(Opcode.op(i), x, y, f.closure.proto, pc));
    }
  },
  UNM(Opcode.UNM) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object x = ops.t.get(f.base + Opcode.b(i));
      return store(ops, f, i, ops.arithmetic(Opcode.UNM, x, x, f.closure.proto, pc));
    }
  },
  LEN(Opcode.LEN) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      return store(ops, f, i, ops.length(ops.t.get(f.base + Opcode.b(i)), f.closure.proto, pc));
    }
  },
  CONCAT(Opcode.CONCAT) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Object text = ops.concat(f.base + Opcode.b(i), f.base + Opcode.c(i), f.closure.proto, pc);
      return store(ops, f, i, text);
    }
  },
  FORPREP(Opcode.FORPREP) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      LuaThread t = ops.t;
      int a = register(f, i);
      double from = loopNumber(t, a, "initial value");
      double to = loopNumber(t, a + 1, "limit");
      double step = loopNumber(t, a + 2, "step");
      t.set(a, from - step);
      t.set(a + 1, to);
      t.set(a + 2, step);
      return Opcode.jump(i);
    }
  },
  TFORLOOP(Opcode.TFORLOOP) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      LuaThread t = ops.t;
      int a = register(f, i);
      int wanted = Opcode.c(i);
      t.ensure(a + 3 + Math.max(3, wanted) + 8);
      Object[] s = t.stack;
      t.move(a, a + 3);
      t.move(a + 1, a + 4);
      t.move(a + 2, a + 5);
      int results = s[a] instanceof Builtin b ? callIterator(t, b, a + 3) : t.call(a + 3, 2);
      s = t.stack;
      for (int n = results; n < wanted; n++) {
        s[a + 3 + n] = NIL;
      }
      if (--ops.rt.fuel < 0) {
        ops.rt.refuel();
      }
      if (results == 0 || s[a + 3] == NIL) {
        return 1;
      }
      t.move(a + 3, a + 2);
      return 0;
    }
  },
  CLOSURE(Opcode.CLOSURE) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      Proto p = f.closure.proto.protos[Opcode.b(i)];
      int count = p.upvalues.length;
      ops.rt.charge(32 + 8L * count);
      Upvalue[] cells = count == 0 ? NO_UPVALUES : new Upvalue[count];
      for (int n = 0; n < count; n++) {
        int from = p.upvalues[n];
        cells[n] = from >= 0 ? (Upvalue) ops.t.stack[f.base + from] : f.closure.upvalues[~from];
      }
      return store(ops, f, i, new Closure(p, cells));
    }
  },
  VARARG(Opcode.VARARG) {
    @Override
    int run(Operators ops, Frame f, int pc, long i) {
      LuaThread t = ops.t;
      Object[] values = f.varargs;
      int a = register(f, i);
      int count = Opcode.b(i) == 0 ? values.length : Opcode.b(i) - 1;
      t.ensure(a + count + 1);
      System.arraycopy(values, 0, t.stack, a, Math.min(count, values.length));
      for (int n = values.length; n < count; n++) {
        t.stack[a + n] = NIL;
      }
      if (Opcode.b(i) == 0) {
        t.openTop = a + count;
      }
      return 0;
    }
  };

  private static final Upvalue[] NO_UPVALUES = {};
  private static final Operation[] BY_OPCODE = byOpcode();

  private final long opcodes; // a bit for each

  Operation(int... opcodes) {
    long bits = 0;
    for (int opcode : opcodes) {
      bits |= 1L << opcode;
    }
    this.opcodes = bits;
  }

  private static Operation[] byOpcode() {
    Operation[] table = new Operation[Long.SIZE];
    for (Operation operation : values()) {
      for (long rest = operation.opcodes; rest != 0; rest &= rest - 1) {
        table[Long.numberOfTrailingZeros(rest)] = operation;
      }
    }
    return table;
  }

  /** Executes the instruction at {@code pc}. Returns the number of instructions to skip. */
  static int perform(Operators ops, Frame f, int pc) {
    long instruction = f.closure.proto.code[pc];
    return BY_OPCODE[Opcode.op(instruction)].run(ops, f, pc, instruction);
  }

  abstract int run(Operators ops, Frame f, int pc, long i);

  /** The stack index of the register A. */
  private static int register(Frame f, long i) {
    return f.base + Opcode.a(i);
  }

  /** Stores a result in the register A, and skips no instruction. */
  private static int store(Operators ops, Frame f, long i, Object value) {
    ops.t.stack[register(f, i)] = value;
    return 0;
  }

  private static Object constant(Frame f, int index) {
    return f.closure.proto.constants[index];
  }

  /** The value of a register or a constant. */
  private static Object operand(Operators ops, Frame f, int operand) {
    return (operand & Opcode.CONSTANT) != 0
        ? constant(f, operand & Opcode.MAX_BC)
        : ops.t.get(f.base + operand);
  }

  private static double loopNumber(LuaThread t, int slot, String role) {
    if (t.stack[slot] == LuaThread.UNBOXED) {
      return t.numbers[slot];
    }
    Double number = Operators.number(t.stack[slot]);
    if (number == null) {
      throw LuaError.runtime("'for' " + role + " must be a number");
    }
    return number;
  }

  private static int callIterator(LuaThread t, Builtin iterator, int at) {
    t.nested++; // no yield across an iterator call
    int results = t.callBuiltin(iterator, at, 2);
    t.nested--;
    return results;
  }
}
