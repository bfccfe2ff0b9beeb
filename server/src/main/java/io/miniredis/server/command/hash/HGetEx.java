package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementOptions;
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
 * Replies with the values of fields, nil for those that are absent, and sets or removes the expiry
 * of the fields if asked. A time in the past deletes them.
 *
 * <p>Checked in this order: the type, {@linkplain ElementOptions the options}.
 */
final class HGetEx implements Command {
  static final CommandSpec HGETEX =
      CommandSpec.hash(
              "HGETEX",
              -5,
              "key [EX seconds | PX milliseconds | EXAT unix-time-seconds"
                  + " | PXAT unix-time-milliseconds | PERSIST] FIELDS numfields field [field ...]")
          .fast()
          .readsAndUpdates(1)
          .docs(
              "8.0.0",
              "O(N) for N fields",
              "Returns the values of fields of a hash, and optionally sets their expiry.");

  @Override
  public void execute(Call call) {
    HashValue hash = call.find(1, HashValue.TYPE);
    ElementOptions options = ElementOptions.ofRead(call, ExpiringElement.FIELD);
    ElementsArgument fields = options.names();
    HashReply.requireRoom(call, hash, fields.first(), fields.end());
    FieldLookup.expire(call, hash, fields.first(), fields.end());
    if (hash != null && options.expiry() != ElementOptions.KEEP) {
      hash.announceExpiries();
    }
    Subkeys subkeys = call.subkeys();
    boolean changed = false;
    Slice value = call.scratch();
    call.reply().array(fields.end() - fields.first());
    for (int i = fields.first(); i < fields.end(); i++) {
      int position = hash == null ? HashValue.NONE : hash.find(call.arg(i), call.now());
      if (hash != null && position != HashValue.NONE) {
        call.reply(hash.value(position, value));
        if (expire(call, hash, position, options.expiry())) {
          changed = true;
          subkeys.add(call.arg(i));
        }
      } else {
        call.reply().nil();
      }
    }
    if (hash != null && changed) {
      announce(call, options.expiry(), subkeys);
      StatePropagation.ofFieldExpiries(call, 1, fields.first(), fields.end(), 1, options.expiry());
    } else if (hash != null && options.expiry() != ElementOptions.KEEP) {
      call.resized(1);
    }
  }

  private static boolean expire(Call call, HashValue hash, int position, long at) {

    if (at == ElementOptions.KEEP) {
      return false;
    }
    if (at == HashValue.NO_EXPIRY) {
      boolean expires = hash.expiry(position) != HashValue.NO_EXPIRY;
      hash.expire(position, at);
      return expires;
    }
    ElementExpiration.setExpiry(call, hash, position, at);
    return true;
  }

  private static void announce(Call call, long at, Subkeys subkeys) {
    if (at == HashValue.NO_EXPIRY) {
      call.changed(1, ExpiringElement.FIELD.persists, subkeys);
    } else if (at <= call.now()) {
      call.changed(1, ExpiringElement.FIELD.removed, subkeys);
    } else {
      call.changed(1, ExpiringElement.FIELD.expires, subkeys);
    }
  }
}
