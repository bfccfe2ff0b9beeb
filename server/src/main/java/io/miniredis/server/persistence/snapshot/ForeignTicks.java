package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.keyspace.Dataset;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the ticks in a value of another server to those of this one, whose clock is in use and
 * cannot follow the value. The time since the value has left that server is read from the wall
 * clock, and is never negative.
 */
public final class ForeignTicks {
  /**
   * A smaller difference is left alone. Two machines never agree exactly, and a conversion changes
   * the numbers of running deliveries.
   */
  private static final long MIN_SHIFT_MILLIS = 1000;

  private ForeignTicks() {}

  /**
   * Returns the milliseconds by which to shift the ticks of a value; 0 if they fit.
   *
   * @param offset the {@link ClockOffset} of the value's origin
   * @param wall the current time of the wall clock
   */
  public static long shiftFor(Value value, long offset, MonotonicMillis ticks, long wall) {
    return value instanceof PinnedValue pinned
        ? shift(wall - ticks.offset().measure(), wall - offset, pinned.lastChange())
        : 0;
  }

  private static long shift(long here, long there, long lastChange) {
    long shift = here - (lastChange > ClockOffset.MAX_MILLIS ? there : Math.max(there, lastChange));
    return Math.abs(shift) > MIN_SHIFT_MILLIS ? shift : 0;
  }

  /** Returns the value, or a copy of it with the ticks of this server. */
  static Value convert(Value value, long offset, MonotonicMillis ticks, long wall) {
    long shift = shiftFor(value, offset, ticks, wall);
    return shift == 0 ? value : value.shifted(new TimeShift(0, shift, wall));
  }

  /**
   * Loads the files of another server into an empty member of a group, and converts their ticks to
   * the group's. The caller holds the locks of all shards.
   */
  public static void importInto(Engine engine, Shards.Work<IOException> load) throws IOException {
    MonotonicMillis ticks = engine.monotonicMillis();
    long ownOffset = ticks.offset().recorded();
    long origin = ticks.origin();
    long offset;
    ticks.offset().recorded(0); // that of files which have none
    try {
      load.run();
      offset = ticks.offset().recorded();
    } finally {
      ticks.offset().recorded(ownOffset);
    }
    long wall = engine.clock().millis();
    long reached = ticks.origin() == origin ? 0 : ticks.now();
    long shift = shift(Math.max(ticks.now(), wall - ownOffset), wall - offset, reached);
    for (int database = 0; shift != 0 && database < engine.databases().used(); database++) {
      shiftAll(engine, database, new TimeShift(0, shift, wall));
    }
  }

  private record Entry(Slice key, long expiry, Value value) {}

  private static void shiftAll(Engine engine, int database, TimeShift shift) {
    List<Entry> entries = new ArrayList<>();
    engine
        .databases()
        .forEachValue(
            database,
            Call.REPLAY_TIME,
            (key, expiry, value, text) -> {
              if (value instanceof PinnedValue) {
                entries.add(new Entry(Slice.of(key.toBytes()), expiry, value));
              }
            });
    List<byte[]> protectedKeys = engine.databases().protectedKeys(database, Call.REPLAY_TIME);
    Dataset.KeyLoader keys = engine.dataset().loader();
    while (!entries.isEmpty()) {
      Entry entry = entries.removeLast(); // so that only one value is in the heap twice
      Value shifted = entry.value.shifted(shift);
      keys.remove(database, entry.key);
      keys.add(
          database,
          entry.key,
          shifted,
          new Slice(),
          entry.expiry,
          RdbVisitor.UNKNOWN,
          RdbVisitor.UNKNOWN);
    }
    protectedKeys.forEach(key -> keys.protect(database, Slice.of(key)));
  }
}
