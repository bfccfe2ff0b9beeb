package io.miniredis.server.command.string;

import io.miniredis.server.command.shared.ExpiryOption;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;

/**
 * Replies with a string, and sets or removes the expiry of its key if asked; nil when the key is
 * absent.
 *
 * <p>Checked in this order: the options' syntax, that the key exists (else nil), the type, the
 * expiry's number and range. An expiry in the past removes the key.
 */
final class GetEx implements Command {
  static final CommandSpec GETEX =
      CommandSpec.string(
              "GETEX",
              -2,
              "key [EX seconds | PX milliseconds | EXAT unix-time-seconds"
                  + " | PXAT unix-time-milliseconds | PERSIST]")
          .fast()
          .readsAndUpdates(1)
          .countsLookups()
          .docs("6.2.0", "O(1)", "Returns the string at a key, and optionally sets its expiry.");

  @Override
  public void execute(Call call) {
    boolean persist = false;
    int expiryAt = 0;
    for (int i = 2; i < call.argc(); i++) {
      if (call.argIs(i, "PERSIST") && expiryAt == 0) {
        persist = true;
      } else if (persist) {
        throw CommandError.SYNTAX;
      } else {
        ExpiryOption.checkRepetition(call, i, expiryAt);
        expiryAt = i++;
      }
    }
    Slice value = call.findString(1);
    if (value == null) {
      call.reply().nil();
      return;
    }
    long expiry = expiryAt == 0 ? PackedRecord.NO_EXPIRY : ExpiryOption.parse(call, expiryAt);
    call.reply(value);
    if (expiryAt != 0) {
      if (expiry > call.now()) {
        call.expireAt(1, expiry);
      }
      ExpiryOption.announce(call, 1, expiry);
      StatePropagation.ofExpiry(call, 1);
    } else if (persist && call.expiry(1) != PackedRecord.NO_EXPIRY) {
      call.expireAt(1, PackedRecord.NO_EXPIRY);
      call.changed(1, KeyspaceEvent.PERSIST);
      StatePropagation.ofExpiry(call, 1);
    }
  }
}
