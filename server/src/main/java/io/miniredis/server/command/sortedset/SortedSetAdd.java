package io.miniredis.server.command.sortedset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.SortedSetValue;
import org.jspecify.annotations.Nullable;

/** Adds members and changes scores, for ZADD and ZINCRBY. */
final class SortedSetAdd {
  private static final KeyspaceEvent ADDED = KeyspaceEvent.sortedSet("zadd");
  private static final KeyspaceEvent INCREMENTED = KeyspaceEvent.sortedSet("zincr");
  private static final CommandError NAN =
      CommandError.of("ERR resulting score is not a number (NaN)");

  private SortedSetAdd() {}

  /**
   * Adds the pairs of score and member from an argument on, and replies with the number of new
   * members.
   *
   * <p>As in Redis, a new set is packed until its first long member, so a -0 before that becomes 0.
   * In a log, a long member anywhere unpacks a new set from the start, and every -0 keeps its sign.
   * Such a command is therefore logged with the scores that it has stored.
   *
   * @param conditions flags such as {@link SortedSetValue#ONLY_NEW}
   * @param countUpdates whether the reply includes changed scores
   */
  static void add(Call call, int first, int conditions, boolean countUpdates) {
    int argc = call.argc();
    for (int i = first; i < argc; i += 2) {
      call.doubleArg(i);
    }
    SortedSetValue set = target(call, conditions);
    if (set == null) {
      call.reply().integer(0);
      return;
    }
    if (set.isPacked()) {
      int length = call.isReplayed() ? longest(call, first + 1) : call.arg(first + 1).length();
      set.expect((argc - first) / 2, length);
    }
    int added = 0;
    int updated = 0;
    int lastUnsigned = 0;
    for (int i = first; i < argc; i += 2) {
      double score = call.doubleArg(i);
      switch (set.put(call.arg(i + 1), score, conditions)) {
        case SortedSetValue.ADDED -> added++;
        case SortedSetValue.UPDATED -> updated++;
        default -> {}
      }
      if (Double.compare(score, -0.0) == 0 && set.isPacked()) {
        lastUnsigned = i;
      }
    }
    if (added + updated > 0) {
      if (lastUnsigned > 0 && !set.isPacked() && call.propagation().isPropagated()) {
        logUnsigned(call, first, lastUnsigned);
      }
      call.changed(1, ADDED, added + updated);
    }
    call.reply().integer(countUpdates ? added + updated : added);
  }

  /** Logs the command with 0 for each -0 among the scores up to an argument. */
  private static void logUnsigned(Call call, int first, int last) {
    Effects effect = call.propagation().effect("ZADD");
    for (int i = 1; i < call.argc(); i++) {
      if (i >= first && i <= last && (i - first) % 2 == 0 && call.doubleArg(i) == 0) {
        effect.add("0");
      } else {
        effect.add(call.arg(i));
      }
    }
    effect.end();
  }

  /**
   * Increments the score of the member after an argument, from 0 if it is new, and replies with the
   * sum; nil if the conditions do not hold.
   */
  static void increment(Call call, int first, int conditions) {
    double by = call.doubleArg(first);
    Slice member = call.arg(first + 1);
    SortedSetValue set = target(call, conditions);
    if (set == null) {
      call.reply().nil();
      return;
    }
    set.expect(1, member.length());
    double old = set.score(member);
    boolean known = !Double.isNaN(old);
    double sum = known ? old + by : by;
    if (known && (conditions & SortedSetValue.ONLY_NEW) != 0) {
      call.reply().nil();
      return;
    }
    if (Double.isNaN(sum)) {
      throw NAN;
    }
    if (!allows(conditions, known, old, sum)) {
      call.reply().nil();
      return;
    }
    if (set.put(member, sum, conditions) != SortedSetValue.UNCHANGED) {
      call.changed(1, INCREMENTED);
    }
    call.reply().doubleValue(sum);
  }

  private static boolean allows(int conditions, boolean known, double old, double sum) {
    if (!known) {
      return (conditions & SortedSetValue.ONLY_KNOWN) == 0;
    }
    return ((conditions & SortedSetValue.ONLY_GREATER) == 0 || sum > old)
        && ((conditions & SortedSetValue.ONLY_LESS) == 0 || sum < old);
  }

  /** The set to change; null if it is absent and the conditions forbid new members. */
  private static @Nullable SortedSetValue target(Call call, int conditions) {
    return (conditions & SortedSetValue.ONLY_KNOWN) != 0
        ? call.find(1, SortedSetValue.TYPE)
        : call.findOrCreate(1, SortedSetValue.TYPE);
  }

  private static int longest(Call call, int firstMember) {
    int longest = 0;
    for (int i = firstMember; i < call.argc(); i += 2) {
      longest = Math.max(longest, call.arg(i).length());
    }
    return longest;
  }
}
