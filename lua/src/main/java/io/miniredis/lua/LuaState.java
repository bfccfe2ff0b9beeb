package io.miniredis.lua;

import static io.miniredis.lua.Nil.NIL;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of one interpreter, shared by its coroutines: globals and quotas. Only one Java thread
 * at a time may use it.
 */
public final class LuaState {
  /** A callback that a running program invokes regularly, and that may stop it. */
  public interface Watch {
    /**
     * Checks whether the program may continue; throws {@link Stopped} if not, which Lua code cannot
     * catch.
     *
     * @return the fuel until the next call: the number of jumps and calls
     */
    int check();
  }

  /** Ends a program unconditionally. */
  public static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private String source = "";
    private int line = -1;

    public Stopped(String message) {
      super(message, null, false, false);
    }

    /** The chunk that was running, with its prefix character. */
    public String source() {
      return source;
    }

    /** The line that was running. */
    public int line() {
      return line;
    }

    void addPosition(Proto function, int pc) {
      if (line < 0) {
        source = function.source;
        line = function.lines[pc];
      }
    }
  }

  /**
   * The global environment of a program.
   *
   * @param strings the metatable of strings
   */
  public record Environment(LuaTable globals, @Nullable LuaTable strings) {}

  private static final long FIRST_RANDOM = 0x1234ABCD330EL;
  private static final int FUEL = 10_000;
  private static final Watch NO_WATCH = () -> FUEL;
  private static final int BYTES_PER_FUEL = 256; // bytes copied per unit of fuel

  private LuaTable globals;
  @Nullable LuaTable stringMeta;
  private Watch watch = NO_WATCH;
  final int[] keyCounts = new int[LuaTable.MAX_BITS + 1]; // while a table is resized
  int fuel = FUEL;
  long random = FIRST_RANDOM; // state of math.random; programs share it
  private final MemoryQuota memory;
  private final Set<LuaFunction> kept = Collections.newSetFromMap(new IdentityHashMap<>());
  private LuaThread current;
  private final List<LuaBuffer> held = new ArrayList<>();
  private UnaryOperator<Object> caught = UnaryOperator.identity();

  /**
   * @param memoryLimit the approximate heap size that a program's values may have
   */
  public LuaState(long memoryLimit) {
    this(memoryLimit, () -> Long.MAX_VALUE);
  }

  /**
   * @param memoryLimit the approximate heap size that a program's values may have
   * @param room returns the currently free heap size for them
   */
  @SuppressWarnings("this-escape")
  public LuaState(long memoryLimit, LongSupplier room) {
    memory = new MemoryQuota(this, memoryLimit, room);
    globals = new LuaTable(this);
    current = new LuaThread(this, false);
  }

  public LuaTable globals() {
    return globals;
  }

  /** The current global environment. */
  public Environment environment() {
    return new Environment(globals, stringMeta);
  }

  /** Replaces the global environment. Later programs cannot access the old one. */
  public void enter(Environment environment) {
    globals = environment.globals;
    stringMeta = environment.strings;
  }

  /** Starts with an empty global environment, so that libraries can be registered again. */
  public void enterNew() {
    enter(new Environment(new LuaTable(this), null));
  }

  /** Makes {@code math.random} begin its sequence again, between two runs. */
  public void resetRandom() {
    random = FIRST_RANDOM;
  }

  /** Keeps a function after the end of its program. Its values count towards the memory in use. */
  public void keep(LuaFunction function) {
    kept.add(function);
    memory.forgetMeasurement();
  }

  /** Releases functions of {@link #keep}, between two runs. */
  public void drop(Collection<LuaFunction> functions) {
    functions.forEach(kept::remove);
    memory.dropped(functions);
  }

  Set<LuaFunction> kept() {
    return kept;
  }

  /** The running coroutine or main thread. */
  public LuaThread current() {
    return current;
  }

  void current(LuaThread thread) {
    current = thread;
  }

  /** Sets a conversion of error values that {@code pcall} returns. */
  public void whenCaught(UnaryOperator<Object> view) {
    caught = view;
  }

  Object caught(Object value) {
    return caught.apply(value);
  }

  /** Sets the callback for the running program. */
  public void watch(Watch watch) {
    this.watch = watch;
    fuel = 0;
  }

  /** Removes the callback at the end of a program. */
  public void unwatch() {
    watch(NO_WATCH);
  }

  /** Begins a program. Everything of the previous one is discarded, except the globals. */
  public LuaThread begin() {
    current.reset();
    held.clear();
    memory.reset();
    return current;
  }

  /** Asks the callback for more {@link #fuel}, which is used up. */
  void refuel() {
    fuel = watch.check();
  }

  /** Uses fuel for work without instructions. May stop the program. */
  public void burn(int amount) {
    fuel -= amount;
    if (fuel < 0) {
      refuel();
    }
  }

  /** Charges bytes that are about to be allocated and filled. */
  public void charge(long bytes) {
    memory.charge(bytes);
    if (bytes > BYTES_PER_FUEL) {
      burn((int) (bytes / BYTES_PER_FUEL)); // never more than the heap
    }
  }

  void refund(long bytes) {
    memory.refund(bytes);
  }

  MemoryQuota memory() {
    return memory;
  }

  /**
   * Charges the buffer of a builtin function while it calls Lua code, until {@link #release}.
   *
   * @return the argument for {@link #release}
   */
  int retain(LuaBuffer sink) {
    held.add(sink);
    return held.size() - 1;
  }

  void release(int from) {
    held.subList(from, held.size()).clear();
  }

  long heldBytes() {
    long bytes = 0;
    for (LuaBuffer sink : held) {
      bytes += sink.capacity();
    }
    return bytes;
  }

  /** Makes the metatable of strings read-only. */
  public void freezeStrings() {
    LuaTable meta = stringMeta;
    if (meta != null) {
      meta.freeze();
    }
  }

  /**
   * The heap size of the values that outlive a run, as of {@link #measureKept}; 0 while it is
   * small. Any thread may ask. The room that the constructor names must leave these bytes out.
   */
  public long keptBytes() {
    return memory.kept();
  }

  /**
   * Updates {@link #keptBytes} between two runs. It costs nothing unless much was allocated or
   * dropped.
   */
  public void measureKept() {
    memory.measureKept();
  }

  /** The approximate heap size of the program's values. */
  public long memoryInUse() {
    return memory.inUse();
  }

  /** The heap size of a function's code, including inner functions. */
  public static long codeBytes(LuaFunction function) {
    return function instanceof Closure c ? c.proto.heapBytes() : 0;
  }

  /** Compiles a chunk. */
  public LuaFunction load(LuaString chunk, String source) {
    return new Closure(Compiler.compile(chunk, source), new Upvalue[0]);
  }

  @Nullable LuaTable metatable(Object value) {
    if (value instanceof LuaTable t) {
      return t.meta;
    }
    return value instanceof LuaString ? stringMeta : null;
  }

  /** The metamethod of a value, or nil. */
  Object metamethod(Object value, LuaString event) {
    LuaTable meta = metatable(value);
    return meta == null ? NIL : meta.getField(event);
  }

  /** The name of a value's type. */
  public static String type(Object value) {
    if (value instanceof Nil) {
      return "nil";
    } else if (value instanceof Boolean) {
      return "boolean";
    } else if (value instanceof Double) {
      return "number";
    } else if (value instanceof LuaString) {
      return "string";
    } else if (value instanceof LuaTable) {
      return "table";
    } else if (value instanceof LuaFunction) {
      return "function";
    } else if (value instanceof Coroutine) {
      return "thread";
    }
    return "userdata";
  }
}
