package io.miniredis.server.command.string;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.Use.VARIABLE_FLAGS;
import static io.miniredis.server.engine.spec.KeySpec.overwrite;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ExpiryOption;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;

/**
 * Sets a string, optionally on a condition and with an expiry.
 *
 * <p>Checked in this order: the options' syntax, the expiry's number and range, with GET the old
 * value's type, then the condition, and with IFEQ and the like the old value's type. A time in the
 * past deletes the key.
 */
final class Set implements Command {
  static final KeyspaceEvent EVENT = KeyspaceEvent.string("set");

  private static final int NX = 1;
  private static final int XX = 2;
  private static final int GET = 4;
  private static final int KEEPTTL = 8;

  /** Redis does not flag it as fast because it frees the old value; here the JVM does that. */
  @Override
  public boolean isLight(CommandSpec spec) {
    return true;
  }

  /** Only GET needs the permission to read. IFEQ and the like do not, as in Redis. */
  @Override
  public KeySpec use(KeySpec key, Arguments args) {
    boolean compares = false;
    for (int i = 3; i < args.argc(); i++) {
      if (args.argIs(i, "GET")) {
        return readWrite(1, ACCESS, UPDATE);
      }
      compares |= ValueCondition.at(args, i) != null;
    }
    return compares ? readWrite(1, UPDATE) : overwrite(1, UPDATE);
  }

  static final CommandSpec SET =
      CommandSpec.string(
              "SET",
              -3,
              "key value [NX | XX | IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest"
                  + " | IFDNE ifdne-digest] [GET] [EX seconds | PX milliseconds"
                  + " | EXAT unix-time-seconds | PXAT unix-time-milliseconds | KEEPTTL]")
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(readWrite(1, ACCESS, UPDATE, VARIABLE_FLAGS))
          .countsLookups()
          .docs(
              "1.0.0",
              "O(1)",
              "Sets the string at a key, optionally on a condition and with an expiry.");

  @Override
  public void execute(Call call) {
    if (call.argc() == 3) {
      call.setString(1, call.arg(2));
      call.changed(1, EVENT);
      call.reply().simple(SharedReplies.OK);
      return;
    }
    int options = 0;
    ExpiryOption unit = null;
    int expiryAt = 0;
    int conditionAt = 0;
    for (int i = 3; i < call.argc(); i++) {
      int option = option(call, i);
      options |= option;
      if (option != 0) {
        continue;
      }
      ExpiryOption time = ExpiryOption.at(call, i);
      ValueCondition condition = ValueCondition.at(call, i);
      boolean excluded =
          condition == null
              ? time == null || (unit != null && unit != time)
              : conditionAt != 0 && condition != ValueCondition.at(call, conditionAt);
      if (excluded || i + 1 == call.argc()) {
        throw CommandError.SYNTAX;
      }
      if (time == null) {
        conditionAt = i++;
      } else {
        unit = time;
        expiryAt = ++i;
      }
    }
    if ((options & (NX | XX)) == (NX | XX) || (unit != null && (options & KEEPTTL) != 0)) {
      throw CommandError.SYNTAX;
    }
    // Redis 8.8 accepts NX and XX after a condition, so its append-only file may have them
    if (conditionAt != 0 && (options & (NX | XX)) != 0 && !call.isReplayed()) {
      throw CommandError.SYNTAX;
    }
    long expiry = unit == null ? PackedRecord.NO_EXPIRY : unit.time(call, call.longArg(expiryAt));
    set(call, options, conditionAt, expiry);
  }

  private static int option(Call call, int i) {
    Slice word = call.arg(i);
    if (word.is("NX")) {
      return NX;
    }
    if (word.is("XX")) {
      return XX;
    }
    if (word.is("GET")) {
      return GET;
    }
    return word.is("KEEPTTL") ? KEEPTTL : 0;
  }

  private static void set(Call call, int options, int conditionAt, long expiry) {
    boolean get = (options & GET) != 0;
    boolean exists;
    if (get) {
      Slice old = call.findString(1);
      exists = old != null;
      call.reply(old);
    } else {
      exists = (options & (NX | XX)) != 0 && call.has(1);
    }
    boolean refused = ((options & NX) != 0 && exists) || ((options & XX) != 0 && !exists);
    if (refused || (conditionAt != 0 && !holds(call, conditionAt))) {
      if (!get) {
        call.reply().nil();
      }
      return;
    }
    store(call, (options & KEEPTTL) != 0 ? call.expiry(1) : expiry, expiry);
    if (!get) {
      call.reply().simple(SharedReplies.OK);
    }
  }

  /** Stores the value. If the given expiry has passed, the key is deleted instead. */
  private static void store(Call call, long at, long given) {
    boolean expires = given != PackedRecord.NO_EXPIRY;
    if (expires && at <= call.now()) {
      call.countExpired();
      if (!call.delete(1)) {
        return;
      }
      call.changed(1, KeyspaceEvent.DEL);
    } else {
      Slice value = call.arg(2);
      call.setString(1, value.array(), value.offset(), value.length(), at);
      call.changed(1, EVENT);
      if (expires) {
        call.changed(1, KeyspaceEvent.EXPIRE);
      }
    }
    if (call.propagation().isPropagated()) {
      StatePropagation.ofString(call, 1);
    }
  }

  private static boolean holds(Call call, int conditionAt) {
    ValueCondition condition = ValueCondition.at(call, conditionAt);
    Slice old = call.has(1) ? call.findString(1) : null;
    return condition == null
        || (old == null
            ? !condition.needsValue()
            : condition.holds(old, call.arg(conditionAt + 1)));
  }
}
