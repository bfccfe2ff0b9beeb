package io.miniredis.lua;

import static io.miniredis.lua.LuaThread.UNBOXED;
import static io.miniredis.lua.Nil.NIL;
import static io.miniredis.lua.Opcode.a;
import static io.miniredis.lua.Opcode.b;
import static io.miniredis.lua.Opcode.c;
import static io.miniredis.lua.Opcode.op;

/**
 * Executes bytecode.
 *
 * <p>One call of {@link #execute} runs a Lua function and all Lua functions that it calls. It has
 * only the short instructions; each longer one is an {@link Operation}. Registers are read through
 * a local variable, which must be reloaded after everything that may grow the stack.
 *
 * <p>The dispatch reads only the opcode, and each case loads its instruction from another array.
 * The JIT compiler would otherwise decode the operands of all cases before each dispatch, and spill
 * them to memory.
 */
final class Interpreter extends Operators {
  private static final int YIELDED = -1;

  Interpreter(LuaThread t) {
    super(t);
  }

  /** Runs a function whose arguments are on the stack. Returns the number of results. */
  int run(Closure c, int at, int args) {
    t.enter(c, at, args, 0).entry = true;
    return execute();
  }

  /**
   * Continues after a yield. The values from {@code from} on become the results of the yielding
   * call.
   */
  int resume(int from, int n) {
    Frame f = t.frames[t.depth - 1];
    long call = f.closure.proto.code[f.pc - 1];
    int at = f.base + a(call);
    t.ensure(at + n + 1);
    t.move(from, at, n);
    boolean tail = op(call) == Opcode.TAILCALL;
    spread(at, n, tail ? 0 : c(call));
    return execute();
  }

  /** Adjusts {@code n} results to the wanted number (plus one; 0: all). */
  private void spread(int at, int n, int wanted) {
    if (wanted == 0) {
      t.openTop = at + n;
    } else {
      for (int i = n; i < wanted - 1; i++) {
        t.stack[at + i] = NIL;
      }
    }
  }

  private int execute() {
    Frame f = t.frames[t.depth - 1];
    int pc = f.pc;
    try {
      frames:
      while (true) {
        Proto p = f.closure.proto;
        byte[] opcodes = p.opcodes;
        long[] code = p.code;
        Object[] k = p.constants;
        int base = f.base;
        pc = f.pc;
        t.top = base + p.maxStack;
        Object[] s = t.stack;
        while (true) {
          int at = pc++;
          switch (opcodes[at]) {
            case Opcode.MOVE -> {
              long i = code[at];
              t.move(base + b(i), base + a(i));
            }
            case Opcode.LOADK -> {
              long i = code[at];
              s[base + a(i)] = k[b(i)];
            }
            case Opcode.LOADBOOL -> {
              long i = code[at];
              s[base + a(i)] = b(i) != 0;
              pc += c(i);
            }
            case Opcode.GETUPVAL -> {
              long i = code[at];
              s[base + a(i)] = f.closure.upvalues[b(i)].value;
            }
            case Opcode.SETUPVAL -> {
              long i = code[at];
              f.closure.upvalues[b(i)].value = t.get(base + a(i));
            }
            case Opcode.NEWCAPTURED -> {
              int a = base + a(code[at]);
              s[a] = new Upvalue(t.get(a));
            }
            case Opcode.GETCAPTURED -> {
              long i = code[at];
              s[base + a(i)] = ((Upvalue) s[base + b(i)]).value;
            }
            case Opcode.SETCAPTURED -> {
              long i = code[at];
              ((Upvalue) s[base + a(i)]).value = boxed(operand(s, k, base, b(i)), base + b(i));
            }
            case Opcode.ADD, Opcode.SUB, Opcode.MUL, Opcode.DIV, Opcode.MOD, Opcode.POW -> {
              long i = code[at];
              double x = numberOrNaN(operand(s, k, base, b(i)), base + b(i));
              double y = numberOrNaN(operand(s, k, base, c(i)), base + c(i));
              if (Double.isNaN(x) || Double.isNaN(y)) {
                s = perform(f, at);
              } else {
                t.set(base + a(i), compute(op(i), x, y));
              }
            }
            case Opcode.GETGLOBAL -> {
              long i = code[at];
              Object value = field(rt.globals(), k[b(i)], p, at);
              s = t.stack;
              s[base + a(i)] = value;
            }
            case Opcode.GETFIELD -> {
              long i = code[at];
              Object value = field(t.get(base + b(i)), k[c(i)], p, at);
              s = t.stack;
              s[base + a(i)] = value;
            }
            case Opcode.GETTABLE -> {
              long i = code[at];
              double key = numberOrNaN(operand(s, k, base, c(i)), base + c(i));
              if (s[base + b(i)] instanceof LuaTable table && table.isPlainElement(key)) {
                s[base + a(i)] = table.get((int) key);
              } else {
                s = perform(f, at);
              }
            }
            case Opcode.SETTABLE -> {
              long i = code[at];
              double key = numberOrNaN(operand(s, k, base, b(i)), base + b(i));
              if (s[base + a(i)] instanceof LuaTable table && table.isPlainElement(key)) {
                table.set((int) key, boxed(operand(s, k, base, c(i)), base + c(i)));
              } else {
                s = perform(f, at);
              }
            }
            case Opcode.NOT -> {
              long i = code[at];
              s[base + a(i)] = !truth(s[base + b(i)]);
            }
            case Opcode.JMP -> {
              int by = Opcode.jump(code[at]);
              pc += by;
              if (by < 0 && --rt.fuel < 0) {
                s = refuel();
              }
            }
            case Opcode.EQ, Opcode.LT, Opcode.LE -> {
              long i = code[at];
              Object x = operand(s, k, base, b(i));
              Object y = operand(s, k, base, c(i));
              boolean holds =
                  isNumber(x) && isNumber(y)
                      ? compare(op(i), numberOrNaN(x, base + b(i)), numberOrNaN(y, base + c(i)))
                      : compareOthers(op(i), boxed(x, base + b(i)), boxed(y, base + c(i)));
              if (holds != (a(i) != 0)) {
                pc++;
              }
              s = t.stack;
            }
            case Opcode.TEST -> {
              long i = code[at];
              if (truth(s[base + a(i)]) != (b(i) != 0)) {
                pc++;
              }
            }
            case Opcode.CALL -> {
              long i = code[at];
              int a = base + a(i);
              int args = countFrom(a + 1, i);
              Object callee = s[a];
              if (!(callee instanceof LuaFunction)) {
                args = insertCallable(a, args, p.operandName(at, 0));
                callee = t.stack[a];
              }
              if (callee instanceof Closure called) {
                f.pc = pc;
                f = t.enter(called, a, args, c(i));
                if (--rt.fuel < 0) {
                  refuel();
                }
                continue frames;
              } else {
                int n = t.callBuiltin((Builtin) callee, a, args);
                if (n < 0) {
                  f.pc = pc;
                  return YIELDED;
                }
                s = t.stack;
                if (c(i) != 2 || n == 0) {
                  spread(a, n, c(i));
                }
              }
            }
            case Opcode.TAILCALL -> {
              long i = code[at];
              int a = base + a(i);
              int args = countFrom(a + 1, i);
              Object callee = s[a];
              if (!(callee instanceof LuaFunction)) {
                args = insertCallable(a, args, p.operandName(at, 0));
                callee = t.stack[a];
              }
              if (callee instanceof Closure called) {
                t.move(a, f.result, args + 1);
                t.prepare(f, called, f.result, args);
                f.tail = true;
                if (--rt.fuel < 0) {
                  refuel();
                }
                continue frames;
              } else {
                int n = t.callBuiltin((Builtin) callee, a, args);
                if (n < 0) {
                  f.pc = pc;
                  return YIELDED;
                }
                s = t.stack;
                t.openTop = a + n;
              }
            }
            case Opcode.RETURN -> {
              long i = code[at];
              int a = base + a(i);
              int n = countFrom(a, i);
              int to = f.result;
              t.move(a, to, n);
              t.depth--;
              if (f.entry) {
                return n;
              }
              spread(to, n, f.wanted);
              f = t.frames[t.depth - 1];
              continue frames;
            }
            case Opcode.FORLOOP -> {
              long i = code[at];
              int a = base + a(i);
              double[] numbers = t.numbers;
              double step = numbers[a + 2];
              double x = numbers[a] + step;
              double limit = numbers[a + 1];
              if (step > 0 ? x <= limit : limit <= x) {
                numbers[a] = x;
                t.set(a + 3, x);
                pc += Opcode.jump(i);
                if (--rt.fuel < 0) {
                  s = refuel();
                }
              }
            }
            default -> {
              pc += Operation.perform(this, f, at);
              s = t.stack;
            }
          }
        }
      }
    } catch (LuaError e) {
      addPosition(e, f, pc - 1);
      throw e;
    } catch (LuaState.Stopped e) {
      e.addPosition(f.closure.proto, Math.max(0, pc - 1));
      throw e;
    }
  }

  /** Runs the general case of an instruction. Returns the stack, which may have moved. */
  private Object[] perform(Frame f, int pc) {
    Operation.perform(this, f, pc);
    return t.stack;
  }

  /** Returns the stack, which has moved. */
  private Object[] refuel() {
    rt.refuel();
    return t.renewStack();
  }

  private void addPosition(LuaError e, Frame f, int pc) {
    Proto p = f.closure.proto;
    int op = op(p.code[Math.max(pc, 0)]);
    boolean calling = op == Opcode.CALL || op == Opcode.TAILCALL || op == Opcode.TFORLOOP;
    Proto caller = null;
    int callerPc = 0;
    int below = t.depth - 2;
    if (below >= 0 && t.frames[t.depth - 1] == f) {
      caller = t.frames[below].closure.proto;
      callerPc = t.frames[below].pc - 1;
    }
    e.addPosition(p, Math.max(pc, 0), calling, f.entry || f.tail, caller, callerPc);
  }

  /** The number of values that a call or return passes, which begin in a slot. */
  private int countFrom(int slot, long instruction) {
    return b(instruction) == 0 ? t.openTop - slot : b(instruction) - 1;
  }

  /** A constant, or the content of a register, which may be {@link LuaThread#UNBOXED}. */
  private static Object operand(Object[] stack, Object[] constants, int base, int index) {
    return (index & Opcode.CONSTANT) != 0 ? constants[index & Opcode.MAX_BC] : stack[base + index];
  }

  /** The value of an operand. The slot counts only if it is unboxed. */
  private Object boxed(Object operand, int slot) {
    return operand == UNBOXED ? t.get(slot) : operand;
  }

  private static boolean isNumber(Object operand) {
    return operand == UNBOXED || operand instanceof Double;
  }

  /** The value of an operand; NaN if it is no number. The slot counts only if it is unboxed. */
  private double numberOrNaN(Object operand, int slot) {
    return operand == UNBOXED ? t.numbers[slot] : operand instanceof Double d ? d : Double.NaN;
  }

  private static boolean compare(int op, double x, double y) {
    return op == Opcode.EQ ? x == y : op == Opcode.LT ? x < y : x <= y;
  }

  private boolean compareOthers(int op, Object x, Object y) {
    return switch (op) {
      case Opcode.EQ -> equal(x, y);
      case Opcode.LT -> less(x, y);
      default -> lessOrEqual(x, y);
    };
  }
}
