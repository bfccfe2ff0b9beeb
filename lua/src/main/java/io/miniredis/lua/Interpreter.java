package io.miniredis.lua;

import static io.miniredis.lua.LuaThread.UNBOXED;
import static io.miniredis.lua.Nil.NIL;

/**
 * Executes bytecode.
 *
 * <p>One call of {@link #execute} runs a Lua function and all Lua functions that it calls. It has
 * only the short instructions; each longer one is an {@link Operation}. Registers are read through
 * a local variable, which must be reloaded after everything that may grow the stack.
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
    int at = f.base + Opcode.a(call);
    t.ensure(at + n + 1);
    t.move(from, at, n);
    boolean tail = Opcode.op(call) == Opcode.TAILCALL;
    spread(at, n, tail ? 0 : Opcode.c(call));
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
      while (true) {
        Closure closure = f.closure;
        Proto p = closure.proto;
        long[] code = p.code;
        Object[] k = p.constants;
        int base = f.base;
        pc = f.pc;
        t.top = base + p.maxStack;
        Object[] s = t.stack;
        boolean sameFrame = true;
        while (sameFrame) {
          long i = code[pc++];
          int a = base + Opcode.a(i);
          int b = Opcode.b(i);
          int c = Opcode.c(i);
          switch (Opcode.op(i)) {
            case Opcode.MOVE -> t.move(base + b, a);
            case Opcode.LOADK -> s[a] = k[b];
            case Opcode.LOADBOOL -> {
              s[a] = b != 0;
              pc += c;
            }
            case Opcode.GETUPVAL -> s[a] = closure.upvalues[b].value;
            case Opcode.SETUPVAL -> closure.upvalues[b].value = t.get(a);
            case Opcode.NEWCAPTURED -> s[a] = new Upvalue(t.get(a));
            case Opcode.GETCAPTURED -> s[a] = ((Upvalue) s[base + b]).value;
            case Opcode.SETCAPTURED ->
                ((Upvalue) s[a]).value =
                    (b & Opcode.CONSTANT) != 0 ? k[b & Opcode.MAX_BC] : t.get(base + b);
            case Opcode.ADD, Opcode.SUB, Opcode.MUL, Opcode.DIV, Opcode.MOD, Opcode.POW -> {
              Object x = (b & Opcode.CONSTANT) != 0 ? k[b & Opcode.MAX_BC] : s[base + b];
              Object y = (c & Opcode.CONSTANT) != 0 ? k[c & Opcode.MAX_BC] : s[base + c];
              if (isNumber(x) && isNumber(y)) {
                t.set(a, compute(Opcode.op(i), valueOf(x, base + b), valueOf(y, base + c)));
              } else {
                Operation.perform(this, f, pc - 1);
                s = t.stack;
              }
            }
            case Opcode.GETGLOBAL -> {
              Object value = field(rt.globals(), k[b], p, pc - 1);
              s = t.stack;
              s[a] = value;
            }
            case Opcode.GETFIELD -> {
              Object value = field(t.get(base + b), k[c], p, pc - 1);
              s = t.stack;
              s[a] = value;
            }
            case Opcode.NOT -> s[a] = !truth(s[base + b]);
            case Opcode.JMP -> {
              int by = Opcode.jump(i);
              pc += by;
              if (by < 0 && --rt.fuel < 0) {
                s = refuel();
              }
            }
            case Opcode.EQ, Opcode.LT, Opcode.LE -> {
              Object x = (b & Opcode.CONSTANT) != 0 ? k[b & Opcode.MAX_BC] : s[base + b];
              Object y = (c & Opcode.CONSTANT) != 0 ? k[c & Opcode.MAX_BC] : s[base + c];
              boolean holds =
                  isNumber(x) && isNumber(y)
                      ? compare(Opcode.op(i), valueOf(x, base + b), valueOf(y, base + c))
                      : compareOthers(
                          Opcode.op(i),
                          x == UNBOXED ? t.get(base + b) : x,
                          y == UNBOXED ? t.get(base + c) : y);
              if (holds != (a != base)) {
                pc++;
              }
              s = t.stack;
            }
            case Opcode.TEST -> {
              if (truth(s[a]) != (b != 0)) {
                pc++;
              }
            }
            case Opcode.CALL -> {
              int args = b == 0 ? t.openTop - a - 1 : b - 1;
              Object callee = s[a];
              if (!(callee instanceof LuaFunction)) {
                args = insertCallable(a, args, p.operandName(pc - 1, 0));
                callee = t.stack[a];
              }
              if (callee instanceof Closure called) {
                f.pc = pc;
                f = t.enter(called, a, args, c);
                sameFrame = false;
                if (--rt.fuel < 0) {
                  s = refuel();
                }
              } else {
                int n = t.callBuiltin((Builtin) callee, a, args);
                if (n < 0) {
                  f.pc = pc;
                  return YIELDED;
                }
                s = t.stack;
                if (c != 2 || n == 0) {
                  spread(a, n, c);
                }
              }
            }
            case Opcode.TAILCALL -> {
              int args = b == 0 ? t.openTop - a - 1 : b - 1;
              Object callee = s[a];
              if (!(callee instanceof LuaFunction)) {
                args = insertCallable(a, args, p.operandName(pc - 1, 0));
                callee = t.stack[a];
              }
              if (callee instanceof Closure called) {
                s = t.stack;
                t.move(a, f.result, args + 1);
                t.prepare(f, called, f.result, args);
                f.tail = true;
                sameFrame = false;
                if (--rt.fuel < 0) {
                  s = refuel();
                }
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
              int n = b == 0 ? t.openTop - a : b - 1;
              int to = f.result;
              t.move(a, to, n);
              t.depth--;
              if (f.entry) {
                return n;
              }
              spread(to, n, f.wanted);
              f = t.frames[t.depth - 1];
              sameFrame = false;
            }
            case Opcode.FORLOOP -> {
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
              pc += Operation.perform(this, f, pc - 1);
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

  /** Returns the stack, which has moved. */
  private Object[] refuel() {
    rt.refuel();
    return t.renewStack();
  }

  private void addPosition(LuaError e, Frame f, int pc) {
    Proto p = f.closure.proto;
    int op = Opcode.op(p.code[Math.max(pc, 0)]);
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

  private static boolean isNumber(Object operand) {
    return operand == UNBOXED || operand instanceof Double;
  }

  /** The value of an operand that is a number. The slot counts only if it is unboxed. */
  private double valueOf(Object number, int slot) {
    return number == UNBOXED ? t.numbers[slot] : (Double) number;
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
