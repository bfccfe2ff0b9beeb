package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.ExpiringCollection;
import io.miniredis.server.value.bytes.Slice;

/**
 * HEXPIRE, HPEXPIRE, HEXPIREAT and HPEXPIREAT, and SEXPIRE and so on for sets: the reply is an
 * array with a number for each field or member: -2 no such element, 0 the condition does not hold,
 * 1 set, 2 the time is in the past and the element is deleted.
 *
 * <p>Checked in this order: the key's type, the time's number and range, then the condition and the
 * elements, which may come in either order.
 */
public final class ElementExpiration {
  /** The latest time at which an element can expire, in milliseconds since the epoch. */
  private static final long LATEST = 0xFFFFFFFFFFFEL >> 2;

  /** The same for a restored element, whose expiry a later command may log. */
  private static final long LATEST_IN_FILES = 0xFFFFFFFFFFFEL;

  private static final CommandError NEGATIVE =
      CommandError.of("ERR invalid expire time, must be >= 0");
  private static final CommandError TWO_CONDITIONS =
      CommandError.of("ERR Multiple condition flags specified");

  private static final int NOT_MET = 0;
  private static final int SET = 1;
  private static final int GONE = 2;

  private enum Condition {
    ALWAYS,
    NX,
    XX,
    GT,
    LT
  }

  private ElementExpiration() {}

  public static final CommandSpec HEXPIRE =
      hash("HEXPIRE", "seconds", "Sets the time to live of fields of a hash in seconds.");

  public static void hexpire(Call call) {
    expire(call, ExpiringElement.FIELD, /* fromNow= */ true, /* unitMillis= */ 1000);
  }

  public static final CommandSpec HPEXPIRE =
      hash(
          "HPEXPIRE", "milliseconds", "Sets the time to live of fields of a hash in milliseconds.");

  public static void hpexpire(Call call) {
    expire(call, ExpiringElement.FIELD, /* fromNow= */ true, /* unitMillis= */ 1);
  }

  public static final CommandSpec HEXPIREAT =
      hash(
          "HEXPIREAT",
          "unix-time-seconds",
          "Sets the expiry of fields of a hash as a Unix time in seconds.");

  public static void hexpireat(Call call) {
    expire(call, ExpiringElement.FIELD, /* fromNow= */ false, /* unitMillis= */ 1000);
  }

  public static final CommandSpec HPEXPIREAT =
      hash(
          "HPEXPIREAT",
          "unix-time-milliseconds",
          "Sets the expiry of fields of a hash as a Unix time in milliseconds.");

  public static void hpexpireat(Call call) {
    expire(call, ExpiringElement.FIELD, /* fromNow= */ false, /* unitMillis= */ 1);
  }

  public static final CommandSpec SEXPIRE =
      set("SEXPIRE", "seconds", "Sets the time to live of members of a set in seconds.");

  public static void sexpire(Call call) {
    expire(call, ExpiringElement.MEMBER, /* fromNow= */ true, /* unitMillis= */ 1000);
  }

  public static final CommandSpec SPEXPIRE =
      set("SPEXPIRE", "milliseconds", "Sets the time to live of members of a set in milliseconds.");

  public static void spexpire(Call call) {
    expire(call, ExpiringElement.MEMBER, /* fromNow= */ true, /* unitMillis= */ 1);
  }

  public static final CommandSpec SEXPIREAT =
      set(
          "SEXPIREAT",
          "unix-time-seconds",
          "Sets the expiry of members of a set as a Unix time in seconds.");

  public static void sexpireat(Call call) {
    expire(call, ExpiringElement.MEMBER, /* fromNow= */ false, /* unitMillis= */ 1000);
  }

  public static final CommandSpec SPEXPIREAT =
      set(
          "SPEXPIREAT",
          "unix-time-milliseconds",
          "Sets the expiry of members of a set as a Unix time in milliseconds.");

  public static void spexpireat(Call call) {
    expire(call, ExpiringElement.MEMBER, /* fromNow= */ false, /* unitMillis= */ 1);
  }

  /**
   * The body of these commands.
   *
   * @param fromNow whether the time counts from now, not from the epoch
   * @param unitMillis of the time, in milliseconds
   */
  private static void expire(Call call, ExpiringElement element, boolean fromNow, long unitMillis) {
    ExpiringCollection<?> elements = call.find(1, element.type);
    long at = time(call, 2, unitMillis, fromNow ? call.time() : 0);
    ElementsArgument names = new ElementsArgument(element);
    Condition condition = parse(call, names, element);
    if (elements == null) {
      ElementsArgument.replyMissing(call, names.first(), names.end());
      return;
    }
    elements.announceExpiries();
    boolean passed = at <= call.now();
    Subkeys subkeys = call.subkeys();
    boolean changed = false;
    call.reply().array(names.end() - names.first());
    for (int i = names.first(); i < names.end(); i++) {
      long result = expireIf(call, elements, call.arg(i), at, condition);
      if (result > 0) {
        changed = true;
        subkeys.add(call.arg(i));
      }
      call.reply().integer(result);
    }
    if (changed) {
      call.changed(1, passed ? element.removed : element.expires, subkeys);
      if (element == ExpiringElement.FIELD) {
        StatePropagation.ofFieldExpiries(call, 1, names.first(), names.end(), 1, at);
      } else {
        StatePropagation.ofMembers(call, 1, names.first(), names.end(), at);
      }
    } else {
      call.resized(1);
    }
  }

  private static CommandSpec hash(String name, String time, String summary) {
    return CommandSpec.hash(
            name, -6, "key " + time + " [NX | XX | GT | LT] FIELDS numfields field [field ...]")
        .fast()
        .updates(1)
        .docs("7.4.0", "O(N) for N fields", summary);
  }

  private static CommandSpec set(String name, String time, String summary) {
    return CommandSpec.set(
            name, -6, "key " + time + " [NX | XX | GT | LT] MEMBERS nummembers member [member ...]")
        .fast()
        .updates(1)
        .docs("8.12.0", "O(N) for N members", summary);
  }

  private static long expireIf(
      Call call, ExpiringCollection<?> elements, Slice name, long at, Condition condition) {
    int position = elements.find(name, call.now());
    if (position == ExpiringCollection.NONE) {
      return ExpiringCollection.NO_ELEMENT;
    }
    long before = elements.expiry(position);
    boolean expires = before != ExpiringCollection.NO_EXPIRY;
    boolean met =
        switch (condition) {
          case ALWAYS -> true;
          case NX -> !expires;
          case XX -> expires;
          case GT -> expires && at > before;
          case LT -> !expires || at < before;
        };
    if (!met) {
      return NOT_MET;
    }
    setExpiry(call, elements, position, at);
    return at <= call.now() ? GONE : SET;
  }

  /**
   * Gives an element an expiry. A time in the past deletes it, and it counts as expired.
   *
   * @param position for a time in the future, found after the expiries were announced
   * @param at milliseconds since the epoch
   */
  public static void setExpiry(Call call, ExpiringCollection<?> elements, int position, long at) {
    if (at > call.now()) {
      elements.expire(position, at);
    } else {
      elements.removeAt(position);
      call.countExpiredElement();
    }
  }

  /**
   * An argument as the time at which elements expire.
   *
   * @param unitMillis of the number, in milliseconds
   * @param base the time that it counts from, in milliseconds since the epoch
   * @return milliseconds since the epoch
   */
  static long time(Call call, int arg, long unitMillis, long base) {
    long time = call.longArg(arg);
    if (time < 0) {
      throw NEGATIVE;
    }
    long latest = call.isReplayed() ? LATEST_IN_FILES : LATEST;
    if (time > latest / unitMillis || time * unitMillis > latest - base) {
      throw CommandError.of("ERR invalid expire time in '" + call.spec().fullName() + "' command");
    }
    return time * unitMillis + base;
  }

  /** Parses the arguments after the time. */
  private static Condition parse(Call call, ElementsArgument names, ExpiringElement element) {
    Condition condition = Condition.ALWAYS;
    for (int i = 3; i < call.argc(); ) {
      Condition next = condition(call.arg(i));
      if (next != Condition.ALWAYS) {
        if (condition != Condition.ALWAYS && condition != next) {
          throw TWO_CONDITIONS;
        }
        condition = next;
        i++;
      } else if (call.argIs(i, element.keyword)) {
        if (names.isMissing() && i + 2 >= call.argc()) {
          throw element.error("ERR FIELDS requires at least numfields and one field argument");
        }
        i = names.parse(call, i, 1, element.notGreaterThanZero);
      } else {
        throw CommandError.of("ERR unknown argument: " + call.arg(i));
      }
    }
    if (names.isMissing()) {
      throw element.error("ERR missing FIELDS argument");
    }
    return condition;
  }

  private static Condition condition(Slice word) {
    if (word.is("NX")) {
      return Condition.NX;
    }
    if (word.is("XX")) {
      return Condition.XX;
    }
    if (word.is("GT")) {
      return Condition.GT;
    }
    return word.is("LT") ? Condition.LT : Condition.ALWAYS;
  }
}
