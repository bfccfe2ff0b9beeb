package io.miniredis.server.command.hash;

import io.miniredis.server.command.shared.ElementOptions;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.LastElement;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import org.jspecify.annotations.Nullable;

/**
 * The lookup of fields in the hash at argument 1, for all commands that read them. It deletes the
 * named fields that have expired, and the key with the last one. A hash that has lost its key in
 * this way is empty.
 *
 * <p>The events are those of Redis: the last field of a hash has its {@code hexpired} only with
 * commands that have the keyword FIELDS. The older ones publish just {@code del} for it.
 *
 * <p>In a replay nothing expires. So a write that leaves an expired field in place, or overwrites
 * it without this lookup, must be propagated in a form that does not depend on that expiry.
 */
final class FieldLookup {
  private FieldLookup() {}

  /** The hash, for a command whose fields are the arguments from 2 to before {@code end}. */
  static @Nullable HashValue find(Call call, int end) {
    HashValue hash = call.find(1, HashValue.TYPE);
    if (hasExpired(call, hash)) {
      call.expireElements(1, 2, end, 1, LastElement.DELETES_KEY_SILENTLY);
    }
    return hash;
  }

  /** The hash, created if need be, for a command that updates the field at argument 2. */
  static HashValue findOrCreate(Call call) {
    HashValue hash = call.findOrCreate(1, HashValue.TYPE);
    if (hasExpired(call, hash)) {
      call.expireElements(1, 2, 3, 1, LastElement.DELETES_KEY_SILENTLY);
      return call.findOrCreate(1, HashValue.TYPE);
    }
    return hash;
  }

  /** For a command that parses its FIELDS after it has found the hash. */
  static void expire(Call call, @Nullable HashValue hash, int first, int end) {
    if (hasExpired(call, hash)) {
      call.expireElements(1, first, end, 1, LastElement.DELETES_KEY);
    }
  }

  /** The hash, for a command that sets fields if all (FXX) or none (FNX) of them exist. */
  static @Nullable HashValue find(Call call, ElementOptions options) {
    HashValue hash = call.find(1, HashValue.TYPE);
    if (options.isConditional() && hasExpired(call, hash)) {
      LastElement last = options.isMet(null, 2) ? LastElement.KEEPS_KEY : LastElement.DELETES_KEY;
      call.expireElements(1, options.names().first(), options.names().end(), 2, last);
    }
    return hash;
  }

  /** The hash without any expired field, for a command that picks fields by chance. */
  static @Nullable HashValue findWhole(Call call) {
    HashValue hash = call.find(1, HashValue.TYPE);
    if (hasExpired(call, hash)) {
      call.expireElements(1);
    }
    return hash;
  }

  private static boolean hasExpired(Call call, @Nullable HashValue hash) {
    return hash != null && hash.nextExpiry() <= call.now();
  }

  /** The value of the field at an argument, valid as a {@link Call#scratch}; null if absent. */
  static @Nullable Slice value(Call call, @Nullable HashValue hash, int field) {
    Slice value = call.scratch();
    return hash != null && hash.get(call.arg(field), call.now(), value) ? value : null;
  }
}
