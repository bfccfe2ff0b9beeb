package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.set.SetValue;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * HDEL, SREM and ZREM: remove elements, with the last of them the key, and reply with how many
 * there were. As in Redis, only HDEL sends subkey notifications.
 *
 * <p>Checked: the type.
 */
public final class ElementRemoval {
  /** Removes an element at a time. Returns whether it was there. */
  public interface Removal<V> {
    boolean remove(V value, Slice element, long now);
  }

  private static final KeyspaceEvent ZREM_EVENT = KeyspaceEvent.sortedSet("zrem");

  private ElementRemoval() {}

  public static final CommandSpec HDEL =
      CommandSpec.hash("HDEL", -3, "key field [field ...]")
          .fast()
          .deletesFrom(1)
          .element(2)
          .docs("2.0.0", "O(N) for N fields", "Deletes fields of a hash.");

  public static void hdel(Call call) {
    remove(
        call,
        HashValue.TYPE,
        (hash, field, now) -> hash.remove(field),
        ExpiringElement.FIELD.removed);
  }

  public static final CommandSpec SREM =
      CommandSpec.set("SREM", -3, "key member [member ...]")
          .fast()
          .deletesFrom(1)
          .element(2)
          .docs("1.0.0", "O(N) for N members", "Removes members of a set.");

  public static void srem(Call call) {
    remove(call, SetValue.TYPE, SetValue::remove, ExpiringElement.MEMBER.removed);
  }

  public static final CommandSpec ZREM =
      CommandSpec.sortedSet("ZREM", -3, "key member [member ...]")
          .fast()
          .deletesFrom(1)
          .element(2)
          .docs("1.2.0", "O(M*log(N)) for M members and N elements", "Removes members.");

  public static void zrem(Call call) {
    remove(call, SortedSetValue.TYPE, (set, member, now) -> set.remove(member), ZREM_EVENT);
  }

  private static <V extends Value> void remove(
      Call call, ValueType<V> type, Removal<V> removal, KeyspaceEvent event) {
    V value = call.find(1, type);
    Subkeys subkeys = value instanceof HashValue ? call.subkeys() : Subkeys.IGNORED;
    int removed = 0;
    for (int i = 2; value != null && i < call.argc(); i++) {
      if (removal.remove(value, call.arg(i), call.now())) {
        removed++;
        subkeys.add(call.arg(i));
      }
    }
    if (removed > 0) {
      call.changed(1, event, subkeys, removed);
    }
    call.reply().integer(removed);
  }
}
