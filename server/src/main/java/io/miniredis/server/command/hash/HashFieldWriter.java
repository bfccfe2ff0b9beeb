package io.miniredis.server.command.hash;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.table.PackedArray;

/**
 * HSET and HMSET: set fields of a hash, which lose their expiries.
 *
 * <p>Checked in this order: number of arguments, type.
 */
final class HashFieldWriter {
  static final KeyspaceEvent EVENT = KeyspaceEvent.hash("hset");

  private HashFieldWriter() {}

  static final CommandSpec HSET =
      CommandSpec.hash("HSET", -4, "key field value [field value ...]")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .updates(1)
          .element(2)
          .docs("2.0.0", "O(N) for N fields", "Sets fields of a hash.");

  static void hset(Call call) {
    setFields(call, /* counts= */ true);
  }

  static final CommandSpec HMSET =
      CommandSpec.hash("HMSET", -4, "key field value [field value ...]")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .updates(1)
          .element(2)
          .deprecated("4.0.0", "HSET")
          .docs("2.0.0", "O(N) for N fields", "Sets fields of a hash.");

  static void hmset(Call call) {
    setFields(call, /* counts= */ false);
  }

  /**
   * The body of these commands.
   *
   * @param counts whether the reply is how many of the fields are new, not OK
   */
  private static void setFields(Call call, boolean counts) {
    int argc = call.argc();
    if ((argc & 1) == 1) {
      throw CommandError.arity(call.spec());
    }
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
    hash.announce(argc / 2 - 1, hash.isEmpty() ? packedBytes(call) : 0);
    Subkeys subkeys = call.subkeys();
    int created = 0;
    for (int i = 2; i < argc; i += 2) {
      subkeys.add(call.arg(i));
      if (hash.set(call.arg(i), call.arg(i + 1), call.now())) {
        created++;
      }
    }
    call.changed(1, EVENT, subkeys, argc / 2 - 1);
    if (counts) {
      call.reply().integer(created);
    } else {
      call.reply().simple(SharedReplies.OK);
    }
  }

  private static long packedBytes(Call call) {
    long bytes = 0;
    for (int i = 2; i < call.argc(); i++) {
      bytes += PackedArray.sizeOf(call.arg(i).length());
    }
    return bytes;
  }
}
