package io.miniredis.server.cluster.slots;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.KeyReader;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys by their hash slots. Key names are ISO-8859-1 strings, with one character per byte.
 * The caller must hold the locks of all shards.
 *
 * <p>The keyspace has no index by slot, which would cost memory for each key. Tools go through the
 * slots in order, so one scan builds a temporary index for a <em>window</em> of consecutive slots,
 * and writes keep it complete while it is in use.
 */
public final class SlotKeys {
  private static final int WINDOW_SLOTS = 512;
  private static final long WINDOW_NANOS = 10_000_000_000L;
  private static final int SCAN_STEPS = 256;

  /**
   * A temporary index of the keys in a range of slots. It may include keys that no longer exist.
   */
  private record Window(int number, Map<Integer, Set<String>> names) {
    Set<String> of(int slot) {
      return names.computeIfAbsent(slot, s -> ConcurrentHashMap.newKeySet());
    }

    void add(byte[] key, int offset, int length) {
      int slot = HashSlot.of(key, offset, length);
      if (slot / WINDOW_SLOTS == number) {
        of(slot).add(new String(key, offset, length, ISO_8859_1));
      }
    }
  }

  private final Databases databases;
  private final KeyReader reader;
  private final Ticker ticker;
  private volatile @Nullable Window window;
  private volatile long usedNanos;
  private long flushes;

  public SlotKeys(Databases databases, KeyReader reader, Ticker ticker) {
    this.databases = databases;
    this.reader = reader;
    this.ticker = ticker;
  }

  /** At most {@code limit} keys of a slot. */
  public List<String> inSlot(int slot, long limit) {
    List<String> found = new ArrayList<>();
    Iterator<String> names = windowOf(slot).of(slot).iterator();
    while (found.size() < limit && names.hasNext()) {
      String name = names.next();
      if (open(name).has(1)) {
        found.add(name);
      } else {
        names.remove();
      }
    }
    return found;
  }

  boolean hasAny(int slot) {
    return !inSlot(slot, 1).isEmpty();
  }

  void requireEmpty(int slot) {
    if (hasAny(slot)) {
      throw CommandError.of(
          "ERR Can't assign hashslot "
              + slot
              + " to a different node while I still hold keys for this hash slot.");
    }
  }

  private Window windowOf(int slot) {
    usedNanos = ticker.nanos();
    Window last = window;
    if (last != null && last.number == slot / WINDOW_SLOTS) {
      return last;
    }
    Window next = new Window(slot / WINDOW_SLOTS, new ConcurrentHashMap<>());
    databases.forEach(
        0, Call.REPLAY_TIME, key -> next.add(key.array(), key.offset(), key.length()));
    window = next;
    return next;
  }

  /** The number of keys, by slot. */
  public long[] counts() {
    long[] counts = new long[HashSlot.COUNT];
    databases.forEach(0, Call.REPLAY_TIME, key -> counts[HashSlot.of(key)]++);
    return counts;
  }

  /** The heap bytes of keys and values, by slot. */
  public long[] heapBytes() {
    long[] bytes = new long[HashSlot.COUNT];
    databases.forEach(
        0,
        Call.REPLAY_TIME,
        key -> bytes[HashSlot.of(key)] += reader.open(key).metadata().heapBytes(1));
    return bytes;
  }

  /**
   * Runs one short step of a scan for the keys of some slots, and returns the next cursor. As with
   * SCAN, the cursor starts and ends at 0.
   */
  long scan(long cursor, SlotSet slots, Collection<String> into) {
    long next = cursor;
    int steps = 0;
    do {
      next =
          databases.scan(
              0,
              next,
              Call.REPLAY_TIME,
              (key, type) -> {
                if (slots.contains(HashSlot.of(key))) {
                  into.add(key.toString());
                }
              });
    } while (next != 0 && ++steps < SCAN_STEPS);
    return next;
  }

  /** The heap that these keys take. */
  Footprint sizes(Collection<String> names) {
    Footprint sizes = Footprint.NONE;
    for (String name : names) {
      sizes = sizes.plus(name, open(name).metadata().heapBytes(1));
    }
    return sizes;
  }

  /** Opens a key for reading, as argument 1 of the returned call. */
  Call open(String name) {
    return reader.open(Slice.of(name.getBytes(ISO_8859_1)));
  }

  /**
   * Adds a written key to the temporary index of keys by slot. Needs only the lock of the key's
   * shard.
   */
  void written(byte[] key, int offset, int length) {
    Window current = window;
    if (current != null) {
      current.add(key, offset, length);
    }
  }

  void flushed() {
    window = null;
    flushes++;
  }

  /** Returns a counter that increases each time all keys are flushed. */
  long flushes() {
    return flushes;
  }

  /**
   * Drops the temporary index of keys by slot if it has not been used for a while. Needs no lock.
   */
  public void tick() {
    if (ticker.nanos() - usedNanos > WINDOW_NANOS) {
      window = null;
    }
  }
}
