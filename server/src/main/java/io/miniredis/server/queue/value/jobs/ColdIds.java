package io.miniredis.server.queue.value.jobs;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.IndexKey;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ColdJobs} by id. Numbers and ids that begin with a UUIDv7 are sorted by their age, so
 * that puts and deliveries touch few pages of the index. Any other id costs a read at its hash.
 */
final class ColdIds {
  private static final String UUID_V7 = "xxxxxxxx-xxxx-7xxx";
  private static final long NONE = -1;

  private final ColdJobs cold;
  private final ColdOrder numbers;
  private final ColdOrder times;
  private final ColdOrder hashes;

  ColdIds(ColdJobs cold) {
    this.cold = cold;
    numbers = cold.newOrder();
    times = cold.newOrder();
    hashes = cold.newOrder();
  }

  private record Key(ColdOrder order, long major, long minor) {}

  private Key keyOf(Slice id) {
    long number = Numbers.parseLong(id.array(), id.offset(), id.length(), NONE);
    if (number >= 0) {
      return new Key(numbers, number, 0);
    }
    long time = timeOf(id);
    return time == NONE
        ? new Key(hashes, Hashing.hash(id), 0)
        : new Key(times, time, Hashing.hash(id));
  }

  /** The timestamp and the counter of a UUIDv7. */
  private static long timeOf(Slice id) {
    long time = id.length() < UUID_V7.length() ? NONE : 0;
    for (int i = 0; i < UUID_V7.length() && time != NONE; i++) {
      int digit = Character.digit(id.byteAt(i), 16);
      if (UUID_V7.charAt(i) == 'x') {
        time = digit < 0 ? NONE : time << 4 | digit;
      } else if (UUID_V7.charAt(i) != id.byteAt(i)) {
        time = NONE;
      }
    }
    return time;
  }

  void change(Slice id, long location, int sign) {
    Key key = keyOf(id);
    key.order.change(key.major, key.minor, location, sign);
  }

  boolean has(long number) {
    return numbers.find(number, 0) != null;
  }

  @Nullable IndexKey find(Slice id) {
    Key key = keyOf(id);
    IndexKey found = key.order.find(key.major, key.minor);
    while (found != null
        && key.order != numbers
        && !cold.peek(found).id(new Slice()).contentEquals(id)) {
      found = key.order.equalAfter(found);
    }
    return found;
  }

  void clear() {
    numbers.clear();
    times.clear();
    hashes.clear();
  }
}
