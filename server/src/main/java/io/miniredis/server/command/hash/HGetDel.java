package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.ElementsArgument;
import io.miniredis.server.command.shared.ExpiringElement;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;

/**
 * Replies with the values of fields, nil for those that are absent, and deletes the fields, and the
 * key with its last field.
 *
 * <p>Checked in this order: the type, the word FIELDS, the number of fields.
 */
final class HGetDel implements Command {
  static final CommandSpec HGETDEL =
      CommandSpec.hash("HGETDEL", -5, "key FIELDS numfields field [field ...]")
          .fast()
          .takesFrom(1)
          .docs(
              "8.0.0",
              "O(N) for N fields",
              "Returns the values of fields of a hash and deletes the fields.");

  @Override
  public void execute(Call call) {
    HashValue hash = call.find(1, HashValue.TYPE);
    int first = ElementsArgument.parseRest(call, ExpiringElement.FIELD);
    HashReply.requireRoom(call, hash, first, call.argc());
    FieldLookup.expire(call, hash, first, call.argc());
    Slice value = call.scratch();
    Subkeys subkeys = call.subkeys();
    boolean removed = false;
    call.reply().array(call.argc() - first);
    for (int i = first; i < call.argc(); i++) {
      if (hash != null && hash.get(call.arg(i), call.now(), value)) {
        call.reply(value);
        removed |= hash.remove(call.arg(i));
        subkeys.add(call.arg(i));
      } else {
        call.reply().nil();
      }
    }
    if (removed) {
      call.changed(1, ExpiringElement.FIELD.removed, subkeys);
      StatePropagation.ofFieldExpiries(call, 1, first, call.argc(), 1, call.now());
    }
  }
}
