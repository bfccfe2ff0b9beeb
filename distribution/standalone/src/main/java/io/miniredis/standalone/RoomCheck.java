package io.miniredis.standalone;

import static io.miniredis.standalone.AdminClient.field;
import static io.miniredis.standalone.AdminClient.number;

import io.miniredis.server.cluster.slots.Footprint;
import io.miniredis.server.cluster.slots.SlotImporter;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the shards have the memory for a plan, before any slot moves. It assumes that a
 * serialized key is as large as the stored one.
 */
final class RoomCheck {
  private static final String MEASURE = "CLUSTER MIGRATION MEASURE ";

  private RoomCheck() {}

  /** Why the moves to one target cannot work, with the remedy; null if they fit. */
  static @Nullable String obstacle(AdminClient client, String target, List<SlotPlan.Move> moves)
      throws IOException {
    Footprint all = Footprint.NONE;
    long asObjects = 0;
    for (SlotPlan.Move move : moves) {
      String ranges = move.slots().toString().replace('-', ' ');
      long cursor = 0;
      do {
        List<String> part = client.call(move.source(), MEASURE + cursor + " " + ranges);
        String key = field(part, "largest_key");
        long keyBytes = number(part, "largest_bytes");
        if (keyBytes > number(part, "heap_room")) {
          return tooLarge(key, keyBytes, move.source(), number(part, "heap_room"));
        }
        all = all.plus(number(part, "bytes"), key, keyBytes);
        asObjects += number(part, "object_bytes");
        cursor = number(part, "cursor");
      } while (cursor != 0);
    }
    List<String> room = client.call(target, MEASURE + 0);
    long lacking =
        Math.max(all.bytes() - number(room, "data_room"), asObjects - number(room, "object_room"));
    if (all.bytes() > 0 && lacking > 0) {
      return String.format(
          Locale.ROOT,
          "%s lacks %s of memory for %s of keys, of which '%s' has %s. Delete keys, or give its shard more memory",
          target,
          mebibytes(lacking),
          mebibytes(all.bytes()),
          all.largestKey(),
          mebibytes(all.largestBytes()));
    }
    long others = all.bytes() - all.largestBytes(); // which may arrive first
    long largest = Math.max(0, number(room, "heap_room") - others) / (1 + SlotImporter.COPIES);
    return all.largestBytes() > largest
        ? tooLarge(all.largestKey(), all.largestBytes(), target, largest)
        : null;
  }

  private static String tooLarge(String key, long bytes, String node, long largest) {
    return String.format(
        Locale.ROOT,
        "the key '%s' is too large to move: it has %s, and %s has room to copy %s. Shrink the key, or give that shard more memory",
        key,
        mebibytes(bytes),
        node,
        mebibytes(largest));
  }

  static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", (double) bytes / (1 << 20));
  }
}
