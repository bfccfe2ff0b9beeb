package io.miniredis.server.command.string;

import io.miniredis.server.command.shared.ExpiryOption;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.LongDouble;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;

/**
 * The options of INCREX; none may be repeated.
 *
 * <p>Checked in this order: the options' syntax, ENX without an expiry, the increment, the lower
 * bound, the upper bound, that they are in order, the expiry's number and range.
 */
final class IncrExOptions {
  static final CommandError BOUNDS = CommandError.of("ERR LBOUND can't be greater than UBOUND");

  private static final CommandError NO_EXPIRY =
      CommandError.of("ERR ENX flag requires an expiration");

  private final Call call;
  private boolean byFloat;
  private int expiryAt;
  private boolean persist;
  private boolean onlyNew;

  /** Index of the increment, or 0; the same holds for the next ones. */
  int by;

  int lower;
  int upper;
  boolean saturate;

  IncrExOptions(Call call) {
    this.call = call;
    for (int i = 2; i < call.argc(); ) {
      i += option(i, i + 1 < call.argc());
    }
    if (onlyNew && expiryAt == 0) {
      throw NO_EXPIRY;
    }
  }

  /** Parses an option; returns the number of its arguments, including its name. */
  private int option(int i, boolean more) {
    Slice word = call.arg(i);
    if (word.is("SATURATE") && !saturate) {
      saturate = true;
      return 1;
    }
    if (word.is("ENX") && !onlyNew && !persist) {
      onlyNew = true;
      return 1;
    }
    if (word.is("PERSIST") && !persist && !onlyNew && expiryAt == 0) {
      persist = true;
      return 1;
    }
    if ((word.is("BYINT") || word.is("BYFLOAT")) && more && by == 0) {
      byFloat = word.is("BYFLOAT");
      by = i + 1;
    } else if (word.is("LBOUND") && more && lower == 0) {
      lower = i + 1;
    } else if (word.is("UBOUND") && more && upper == 0) {
      upper = i + 1;
    } else if (ExpiryOption.at(call, i) != null && more && expiryAt == 0 && !persist) {
      expiryAt = i;
    } else {
      throw CommandError.SYNTAX;
    }
    return 2;
  }

  boolean isFloat() {
    return byFloat;
  }

  /** The integer at an argument, or a default if the option is absent. */
  long integer(int arg, String what, long otherwise) {
    if (arg == 0) {
      return otherwise;
    }
    if (!call.arg(arg).isLong()) {
      throw CommandError.of("ERR " + what + " is not an integer or out of range");
    }
    return call.arg(arg).asLong();
  }

  /** The number at an argument. */
  LongDouble number(int arg, String what) {
    LongDouble number = LongDouble.parse(call.arg(arg));
    if (number == null) {
      throw CommandError.of("ERR " + what + " is not a valid float");
    }
    return number;
  }

  /** The expiry in milliseconds since the epoch, or none. */
  long expiry() {
    return expiryAt == 0 ? PackedRecord.NO_EXPIRY : ExpiryOption.parse(call, expiryAt);
  }

  /** Signals the new number, and sets the expiry. */
  void finish(long expiry, KeyspaceEvent event) {
    boolean expires = call.expiry(1) != PackedRecord.NO_EXPIRY;
    boolean set = expiryAt != 0 && !(onlyNew && expires);
    if (set && expiry <= call.now()) {
      call.countExpired();
      call.delete(1);
      call.changed(1, KeyspaceEvent.DEL);
      StatePropagation.ofString(call, 1);
      return;
    }
    call.changed(1, event);
    if (set) {
      call.expireAt(1, expiry);
      call.changed(1, KeyspaceEvent.EXPIRE);
    } else if (persist && expires) {
      call.expireAt(1, PackedRecord.NO_EXPIRY);
      call.changed(1, KeyspaceEvent.PERSIST);
    }
    StatePropagation.ofString(call, 1);
  }
}
