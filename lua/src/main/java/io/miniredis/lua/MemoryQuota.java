package io.miniredis.lua;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the heap size of a program's values. The JVM does not report it, so allocations are
 * counted. When the count exceeds the limit, the reachable values are measured, and only if those
 * are too large is it an error. So the cost of measuring is proportional to the allocations.
 *
 * <p>A value that a builtin function is still building is not reachable yet, so everything charged
 * since the function began counts too. A function that calls Lua code must {@link LuaState#retain}
 * its unfinished values.
 */
final class MemoryQuota {
  /** The value of a closed window: Lua code is running. */
  static final long CLOSED = Long.MAX_VALUE;

  private static final long MIN_STEP = 1 << 20;
  private static final long HANDLER_BYTES = 1 << 10;
  private static final int MIN_STEPS = 16; // measurements between zero and the limit
  private static final int VISITS = 512;
  private static final int STALE_SHARE = 8; // at most an eighth of the kept bytes may be garbage

  private final LuaState rt;
  private final long limit;
  private final LongSupplier room;
  private long left; // bytes until the next measurement
  private volatile long kept; // by the program between its runs, when that was last measured
  private boolean wasMeasured; // since then
  private long dropped; // bytes since then
  private long charged; // bytes in total
  private long inUse;
  private long chargedAtInUse = -1;
  private long window = CLOSED; // value of charged when the running builtin function began

  MemoryQuota(LuaState rt, long limit, LongSupplier room) {
    this.rt = rt;
    this.room = room;
    this.limit = limit;
    this.left = Math.max(MIN_STEP, limit / MIN_STEPS);
  }

  void charge(long bytes) {
    left -= bytes;
    charged += bytes;
    if (left < 0) {
      measure(bytes);
    }
  }

  /** Refunds bytes that have become garbage. */
  void refund(long bytes) {
    left += bytes;
    charged -= bytes;
  }

  /** Begins a builtin function. Returns the argument for {@link #window(long)} at its end. */
  long openWindow() {
    long before = window;
    window = charged;
    return before;
  }

  /** Begins a call from a builtin function to Lua code. */
  long closeWindow() {
    long before = window;
    window = CLOSED;
    return before;
  }

  /** Restores the earlier window. Bytes charged meanwhile now belong to reachable values. */
  void window(long before) {
    window = before == CLOSED ? CLOSED : charged;
  }

  void reset() {
    forgetMeasurement();
    window = CLOSED;
  }

  long kept() {
    return kept;
  }

  /**
   * Records that functions are no longer kept. It visits only their own values, so dropping all
   * functions one by one takes linear time.
   */
  void dropped(Collection<LuaFunction> functions) {
    forgetMeasurement();
    if (kept > 0) {
      dropped += reachableBytes(new ArrayDeque<>(functions));
    }
  }

  /** Measures the values that outlive a run, if enough was allocated or dropped. */
  void measureKept() {
    if (wasMeasured || dropped > kept / STALE_SHARE) {
      wasMeasured = false;
      dropped = 0;
      long bytes = measured();
      kept = bytes < MIN_STEP ? 0 : bytes;
    }
  }

  /** The bytes of all values. They are measured again only if any may have been added. */
  long inUse() {
    if (chargedAtInUse != charged) {
      inUse = measured();
      chargedAtInUse = charged;
    }
    return inUse;
  }

  void forgetMeasurement() {
    chargedAtInUse = -1;
  }

  private void measure(long wanted) {
    long unreachable = window == CLOSED ? wanted : Math.max(wanted, charged - window);
    long step = Math.max(MIN_STEP, limit / MIN_STEPS);
    left = step;
    wasMeasured = true;
    long most = Math.min(limit - kept, room.getAsLong()) + kept;
    long used = measured();
    long all = used + unreachable;
    if (unreachable > most || all > most) {
      // The error's handler may go one step beyond the limit, but not one more for each error.
      left = Math.max(HANDLER_BYTES, Math.min(step, most - used + step));
      throw LuaError.plain("not enough memory");
    }
    left = Math.max(step, Math.min(most - all, limit / 4)); // the free heap may shrink soon
  }

  private long measured() {
    Deque<Object> rest = new ArrayDeque<>();
    rest.add(rt.globals());
    rest.addAll(rt.kept());
    for (LuaThread t = rt.current(); t != null; t = t.resumer) {
      rest.add(t);
    }
    return rt.heldBytes() + reachableBytes(rest);
  }

  private long reachableBytes(Deque<Object> rest) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    long sum = 0;
    int visits = 0;
    for (Object o = rest.poll(); o != null; o = rest.poll()) {
      if (seen.add(o)) {
        sum += visit(o, rest);
      }
      if (++visits % VISITS == 0) {
        rt.burn(VISITS); // uses fuel, so that long measurements cannot block other clients
      }
    }
    return sum;
  }

  private static long visit(Object o, Deque<Object> rest) {
    if (o instanceof LuaString s) {
      return 40L + s.length();
    } else if (o instanceof LuaTable t) {
      if (!t.isUnopened()) {
        t.forEach((key, value) -> {
          push(key, rest);
          push(value, rest);
        });
      }
      if (t.meta != null) {
        rest.add(t.meta);
      }
      return t.heapBytes();
    } else if (o instanceof Closure c) {
      rest.add(c.proto);
      for (Upvalue upvalue : c.upvalues) {
        push(upvalue.value, rest);
      }
      return 32L + 24L * c.upvalues.length;
    } else if (o instanceof Proto p) {
      Collections.addAll(rest, p.protos);
      return p.ownBytes();
    } else if (o instanceof Builtin b) {
      for (Object held : b.held) {
        push(held, rest);
      }
      return 32;
    } else if (o instanceof Coroutine c) {
      rest.add(c.thread);
      return 32;
    } else if (o instanceof LuaThread t) {
      return t.visitValues(value -> push(value, rest));
    } else if (o instanceof Upvalue c) {
      push(c.value, rest);
      return 16;
    }
    return 16;
  }

  private static void push(Object value, Deque<Object> rest) {
    if (value instanceof LuaString
        || value instanceof LuaTable
        || value instanceof LuaFunction
        || value instanceof Coroutine
        || value instanceof Upvalue) {
      rest.add(value);
    }
  }
}
