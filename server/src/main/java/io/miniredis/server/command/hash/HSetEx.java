package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementOptions;
import io.miniredis.server.command.shared.ElementsArgument;
import io.miniredis.server.command.shared.ExpiringElement;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.hash.HashValue;

/**
 * Sets fields of a hash with an expiry, all or none: if none of them exists (FNX) or all do (FXX).
 * Replies 1, or 0 if nothing was set. Without an expiry option fields lose their expiry. A time in
 * the past deletes them.
 *
 * <p>Checked in this order: {@linkplain ElementOptions the options}; the type; the condition.
 */
final class HSetEx implements Command {
  private static final long EFFECT_BYTES = 80; // of a propagated command, without key and field

  static final CommandSpec HSETEX =
      CommandSpec.hash(
              "HSETEX",
              -6,
              "key [FNX | FXX] [EX seconds | PX milliseconds | EXAT unix-time-seconds"
                  + " | PXAT unix-time-milliseconds | KEEPTTL] FIELDS numfields field value"
                  + " [field value ...]")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .updates(1)
          .docs(
              "8.0.0",
              "O(N) for N fields",
              "Sets fields of a hash, optionally on a condition and with an expiry.");

  @Override
  public void execute(Call call) {
    ElementOptions options = ElementOptions.ofWrite(call, ExpiringElement.FIELD, 2);
    HashValue found = FieldLookup.find(call, options);
    if (!options.isMet(found, 2)) {
      call.reply().integer(0);
      return;
    }
    boolean emptied = found != null && found.isEmpty(); // a replay has deleted the key
    ElementsArgument fields = options.names();
    long expiry = options.expiry();
    long now = call.now();
    boolean metExpired = emptied || (found != null && found.nextExpiry() <= now);
    if (metExpired && expiry == ElementOptions.KEEP) { // two commands for each field
      long commands = fields.end() - fields.first();
      call.memory().reserveEffects(2L * call.bytes() + commands * (call.length(1) + EFFECT_BYTES));
    }
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
    Subkeys subkeys = call.subkeys();
    hash.announce((fields.end() - fields.first()) / 2);
    for (int i = fields.first(); i < fields.end(); i += 2) {
      subkeys.add(call.arg(i));
      if (expiry == ElementOptions.KEEP) {
        hash.update(call.arg(i), call.arg(i + 1), now);
      } else {
        hash.set(call.arg(i), call.arg(i + 1), expiry > now ? expiry : HashValue.NO_EXPIRY, now);
      }
    }
    if (options.expires()) {
      hash.announceExpiries();
    }
    call.changed(1, HashFieldWriter.EVENT, subkeys);
    if (expiry > now) {
      call.changed(1, ExpiringElement.FIELD.expires, subkeys);
    } else if (options.expires()) {
      for (int i = fields.first(); i < fields.end(); i += 2) {
        int position = hash.find(call.arg(i), now);
        if (position != HashValue.NONE) { // a field may be named twice
          ElementExpiration.setExpiry(call, hash, position, expiry);
        }
      }
      call.changed(1, ExpiringElement.FIELD.removed, subkeys);
    }
    if (call.propagation().isPropagated()) {
      propagate(call, options, metExpired);
    }
    if (emptied) {
      StatePropagation.ofExpiry(call, 1);
      StatePropagation.ofProtection(call, 1);
    }
    call.reply().integer(1);
  }

  private static void propagate(Call call, ElementOptions options, boolean metExpired) {
    ElementsArgument fields = options.names();
    if (options.expiry() == ElementOptions.KEEP) { // verbatim, unless it would keep a past expiry
      for (int i = fields.first(); metExpired && i < fields.end(); i += 2) {
        StatePropagation.ofField(call, 1, i);
      }
      return;
    }
    if (!options.expires() || options.expiry() > call.now()) {
      Effects effect = call.propagation().effect("HSET").add(call.arg(1));
      for (int i = fields.first(); i < fields.end(); i++) {
        effect.add(call.arg(i));
      }
      effect.end();
    }
    if (options.expires()) {
      StatePropagation.ofFieldExpiries(call, 1, fields.first(), fields.end(), 2, options.expiry());
    }
  }
}
