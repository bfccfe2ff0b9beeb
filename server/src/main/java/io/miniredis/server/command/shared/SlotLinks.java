package io.miniredis.server.command.shared;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a value from outside a cluster that is linked to a key in another slot: a queue with its
 * dead-letter queue, or a time series with its compactions. After a move of either slot, the link
 * would write into a group that does not serve the key.
 */
public final class SlotLinks {
  private SlotLinks() {}

  /** Throws a {@link CommandError} that names both keys. */
  public static void requireSameSlot(Slice key, @Nullable Value value) {
    if (value != null) {
      value.forEachLink((linked, reads) -> {
        if (HashSlot.of(linked) != HashSlot.of(key)) {
          throw CommandError.of(
              String.format(
                  Locale.ROOT,
                  "CROSSSLOT '%s' is linked to '%s' in another slot; give"
                      + " both the same hash tag, or use a replication group",
                  key,
                  linked));
        }
      });
    }
  }
}
