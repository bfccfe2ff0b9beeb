package io.miniredis.lua;

import static io.miniredis.lua.Nil.NIL;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Lua thread: the main program or a coroutine, with a stack of values and a stack of frames. It
 * is not a Java thread. Lua calls take no room on the Java stack, so a coroutine is suspended by
 * keeping its frames.
 *
 * <p>A function's arguments follow it on the stack. The results replace the function and the
 * arguments.
 *
 * <p>A computed number is not boxed until it leaves the stack: its slot has {@link #UNBOXED}, and
 * its value is in {@link #numbers}. So read a slot with {@link #get}, and copy it with {@link
 * #move}.
 */
public final class LuaThread {
  static final Object UNBOXED = new Object();
  static final int MAX_FRAMES = 20_000;
  private static final int SLOT_BYTES = 12;
  private static final int SMALL_STACK = 64;
  private static final int KEPT_STACK = 4096;
  private static final int MAX_RENEWED_STACK = 1024;
  private static final int KEPT_FRAMES = 256;
  private static final int MAX_NESTED = 200; // maximum depth of calls from Java to Lua
  static final int MAX_PUSHED = 8000; // maximum values that a builtin function may push

  final LuaState rt;
  final Interpreter interpreter;
  final boolean isCoroutine;
  @Nullable Coroutine coroutine;
  @Nullable LuaThread resumer;
  Object[] stack = new Object[SMALL_STACK];
  double[] numbers = new double[SMALL_STACK];
  Frame[] frames = new Frame[8];
  int depth; // frames in use
  int nested; // depth of calls between Java and Lua, including those of resuming coroutines
  int baseNested; // value of nested at the resume
  int top; // start of the free stack for calls from Java
  int yielded; // number of values of the last yield
  int openTop; // end of a value list of unknown length
  private int used; // the stack is unused from here on
  private int function; // stack index of the running builtin function
  private int count; // number of its arguments

  LuaThread(LuaState rt, boolean isCoroutine) {
    this.rt = rt;
    this.isCoroutine = isCoroutine;
    this.interpreter = new Interpreter(this);
  }

  public LuaState luaState() {
    return rt;
  }

  // ---- the stacks

  /** Ensures that the stack is larger than {@code size}, and counts the part below as used. */
  void ensure(int size) {
    if (size > used) {
      use(size);
    }
  }

  private void use(int size) {
    if (size > stack.length) {
      int n = Math.max(size, 2 * stack.length);
      rt.charge((long) SLOT_BYTES * n);
      numbers = Arrays.copyOf(numbers, n); // first: it must never be the shorter one
      stack = Arrays.copyOf(stack, n);
    }
    used = size;
  }

  /** The value in a slot. */
  Object get(int slot) {
    Object value = stack[slot];
    if (value == UNBOXED) {
      value = numbers[slot];
      stack[slot] = value;
    }
    return value;
  }

  void set(int slot, double number) {
    numbers[slot] = number;
    if (stack[slot] != UNBOXED) { // spares the garbage collector's write barrier
      stack[slot] = UNBOXED;
    }
  }

  void move(int from, int to) {
    stack[to] = stack[from];
    numbers[to] = numbers[from];
  }

  void move(int from, int to, int n) {
    if (n == 1) {
      move(from, to);
    } else {
      System.arraycopy(stack, from, stack, to, n);
      System.arraycopy(numbers, from, numbers, to, n);
    }
  }

  /** Returns the stack, after boxing the numbers in {@code n} of its slots. */
  Object[] boxed(int from, int n) {
    for (int slot = from; slot < from + n; slot++) {
      get(slot);
    }
    return stack;
  }

  /**
   * Moves the stack to a new array, and returns it. G1's write barrier costs several times more for
   * an old array than for a young one, and nearly each instruction stores a value.
   */
  Object[] renewStack() {
    if (stack.length <= MAX_RENEWED_STACK) {
      stack = stack.clone();
    }
    return stack;
  }

  /** Begins a call of a Lua function whose arguments are on the stack. */
  Frame enter(Closure c, int at, int args, int wanted) {
    if (depth >= MAX_FRAMES) {
      throw LuaError.of("stack overflow");
    }
    if (depth == frames.length) {
      frames = Arrays.copyOf(frames, 2 * depth);
    }
    Frame f = frames[depth];
    if (f == null) {
      f = new Frame(c);
      frames[depth] = f;
    }
    depth++;
    f.entry = false;
    f.tail = false;
    f.result = at;
    f.wanted = wanted;
    prepare(f, c, at, args);
    return f;
  }

  /** Initializes a frame for a function whose arguments are on the stack. */
  void prepare(Frame f, Closure c, int at, int args) {
    Proto p = c.proto;
    int base = at + 1;
    ensure(base + p.maxStack + 1);
    f.closure = c;
    f.base = base;
    f.pc = 0;
    int params = p.params;
    if (p.isVararg) {
      if (args > params) {
        f.varargs =
            Arrays.copyOfRange(boxed(base + params, args - params), base + params, base + args);
        rt.charge(8L * (args - params));
      } else {
        f.noVarargs();
      }
      if (p.hasArg) {
        stack[base + params] = p.needsArg ? argTable(f.varargs) : NIL;
      }
    }
    for (int i = args; i < params; i++) {
      stack[base + i] = NIL;
    }
  }

  private LuaTable argTable(Object[] varargs) {
    LuaTable t = new LuaTable(rt, varargs.length, 1);
    for (int i = 0; i < varargs.length; i++) {
      t.set(i + 1, varargs[i]);
    }
    t.set(Metamethods.N, (double) varargs.length);
    return t;
  }

  /** Pushes the function of a coroutine for its first resume. */
  void begin(LuaFunction f) {
    ensure(1);
    stack[0] = f;
    top = 1;
  }

  /** Clears the thread for the next program. */
  public void reset() {
    if (stack.length > KEPT_STACK) {
      stack = new Object[SMALL_STACK];
      numbers = new double[SMALL_STACK];
    } else {
      Arrays.fill(stack, 0, used, null);
    }
    used = 0;
    if (frames.length > KEPT_FRAMES) {
      frames = new Frame[8];
    }
    for (int i = 0; i < frames.length && frames[i] != null; i++) {
      frames[i].noVarargs();
    }
    depth = 0;
    nested = 0;
    top = 0;
    function = 0;
    count = 0;
  }

  /** Visits all values on the stacks. Returns the heap size of the stacks themselves. */
  long visitValues(Consumer<Object> visitor) {
    for (Object o : stack) {
      visitor.accept(o);
    }
    for (int i = 0; i < depth; i++) {
      for (Object o : frames[i].varargs) {
        visitor.accept(o);
      }
      visitor.accept(frames[i].closure);
    }
    return 200 + (long) SLOT_BYTES * stack.length + 64L * depth;
  }

  // ---- calls from Java

  /**
   * Calls a value on the stack, followed by its arguments.
   *
   * @return the number of results, which start at the same index
   */
  int call(int at, int given) {
    if (++nested >= MAX_NESTED) {
      nested--;
      throw LuaError.runtime("C stack overflow");
    }
    int args = given;
    if (!(stack[at] instanceof LuaFunction)) {
      args = interpreter.insertCallable(at, args, null);
    }
    int oldTop = top;
    int n;
    if (stack[at] instanceof Builtin b) {
      n = callBuiltin(b, at, args);
    } else {
      long window = rt.memory().closeWindow();
      n = interpreter.run((Closure) stack[at], at, args);
      rt.memory().window(window);
    }
    top = oldTop;
    nested--;
    return n;
  }

  /** Calls a builtin function. Returns -1 if it yields. */
  int callBuiltin(Builtin b, int at, int args) {
    int oldFunction = function;
    int oldCount = count;
    int oldTop = top;
    function = at;
    count = args;
    top = at + 1 + args;
    ensure(top + 8);
    long window = rt.memory().openWindow();
    int n = b.body.run(this);
    rt.memory().window(window);
    function = oldFunction;
    count = oldCount;
    top = oldTop;
    return n;
  }

  /** Calls a function without arguments, and returns its first result. */
  public Object call(LuaFunction f) {
    int at = top;
    ensure(at + 8);
    stack[at] = f;
    return call(at, 0) > 0 ? get(at) : NIL;
  }

  /** Calls a function, and returns its first result. */
  public Object call(Object f, Object... args) {
    int at = top;
    ensure(at + args.length + 8);
    stack[at] = f;
    System.arraycopy(args, 0, stack, at + 1, args.length);
    int n = call(at, args.length);
    return n > 0 ? get(at) : NIL;
  }

  /** The state to restore after an error was caught. */
  record Mark(int depth, int nested, int top, int function, int count) {}

  Mark mark() {
    return new Mark(depth, nested, top, function, count);
  }

  void restore(Mark m) {
    depth = m.depth;
    nested = m.nested;
    top = m.top;
    function = m.function;
    count = m.count;
  }

  // ---- the call of a builtin function

  /** The number of arguments. */
  public int count() {
    return count;
  }

  /** The stack index of an argument, counted from 1. */
  int place(int arg) {
    return function + arg;
  }

  /** An argument, counted from 1; nil if it is missing. */
  public Object arg(int i) {
    return i <= count ? get(function + i) : NIL;
  }

  public boolean has(int i) {
    return i <= count;
  }

  /** Returns no result. */
  public int ret() {
    return 0;
  }

  /** Returns one result. */
  public int ret(Object value) {
    stack[function] = value;
    return 1;
  }

  public int ret(double number) {
    set(function, number);
    return 1;
  }

  public int ret(Object a, Object b) {
    stack[function] = a;
    stack[function + 1] = b;
    return 2;
  }

  public int ret(Object a, Object b, Object c) {
    stack[function] = a;
    stack[function + 1] = b;
    stack[function + 2] = c;
    return 3;
  }

  /** Returns several results. */
  public int ret(Object[] values) {
    ensure(function + values.length + 1);
    System.arraycopy(values, 0, stack, function, values.length);
    return values.length;
  }

  /** Ensures room for results, or throws an error with this text. */
  void room(int results, String text) {
    if (results + count > MAX_PUSHED) {
      throw LuaError.of(text);
    }
    ensure(function + results + 1);
  }

  /** Returns {@code n} results that are on the stack from {@code place} on. */
  int retFrom(int place, int n) {
    move(place, function, n);
    return n;
  }

  /** Sets a result, counted from 0. */
  void result(int i, Object value) {
    stack[function + i] = value;
  }

  void result(int i, double number) {
    set(function + i, number);
  }

  // ---- arguments of a type

  /** Returns the error about an argument of the wrong type. */
  public LuaError wrongType(int i, String expected) {
    String got = has(i) ? LuaState.type(arg(i)) : "no value";
    return LuaError.argument(i, expected + " expected, got " + got);
  }

  public Object any(int i) {
    if (!has(i)) {
      throw LuaError.argument(i, "value expected");
    }
    return arg(i);
  }

  public LuaTable table(int i) {
    if (arg(i) instanceof LuaTable t) {
      return t;
    }
    throw wrongType(i, "table");
  }

  public LuaFunction function(int i) {
    if (arg(i) instanceof LuaFunction f) {
      return f;
    }
    throw wrongType(i, "function");
  }

  public double number(int i) {
    if (i <= count && stack[function + i] == UNBOXED) {
      return numbers[function + i];
    }
    Object o = arg(i);
    if (o instanceof Double d) {
      return d;
    }
    if (o instanceof LuaString s && LuaNumbers.isNumber(s.bytes)) {
      return LuaNumbers.parse(s.bytes);
    }
    throw wrongType(i, "number");
  }

  /**
   * Returns an argument truncated to an integer as C does. Numbers out of range become the smallest
   * long.
   */
  public long integer(int i) {
    return LuaNumbers.toLong(number(i));
  }

  public int integer32(int i) {
    return (int) integer(i);
  }

  public long integer(int i, long otherwise) {
    return i > count || stack[function + i] == NIL ? otherwise : integer(i);
  }

  public LuaString string(int i) {
    Object o = arg(i);
    if (o instanceof LuaString s) {
      return s;
    }
    if (o instanceof Double d) {
      return LuaNumbers.text(d);
    }
    throw wrongType(i, "string");
  }
}
