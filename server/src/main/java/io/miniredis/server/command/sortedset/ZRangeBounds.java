package io.miniredis.server.command.sortedset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.LexBound;
import io.miniredis.server.value.sortedset.ScoreRange;

/**
 * Reads the ends of ranges: ranks, scores such as {@code (1.5} and {@code -inf}, members such as
 * {@code [a}.
 */
final class ZRangeBounds {
  private static final CommandError NOT_A_SCORE = CommandError.of("ERR min or max is not a float");
  private static final CommandError NOT_A_MEMBER =
      CommandError.of("ERR min or max not valid string range item");

  private ZRangeBounds() {}

  /** The range between the scores at two arguments; a round bracket excludes the score itself. */
  static ScoreRange scores(Call call, int min, int max) {
    return new ScoreRange(
        score(call.arg(min)), isExclusive(call.arg(min)),
        score(call.arg(max)), isExclusive(call.arg(max)));
  }

  private static boolean isExclusive(Slice text) {
    return !text.isEmpty() && text.byteAt(0) == '(';
  }

  private static double score(Slice text) {
    double score = ScoreRange.parseEnd(isExclusive(text) ? afterFirst(text) : text);
    if (Double.isNaN(score)) {
      throw NOT_A_SCORE;
    }
    return score;
  }

  /**
   * The end at an argument: {@code -}, {@code +}, or a member after a bracket; a round one excludes
   * it.
   */
  static LexBound member(Call call, int arg) {
    Slice text = call.arg(arg);
    if (text.isEmpty()) {
      throw NOT_A_MEMBER;
    }
    byte first = text.byteAt(0);
    if (first == '(' || first == '[') {
      return new LexBound(LexBound.Kind.MEMBER, afterFirst(text), first == '(');
    }
    if (text.length() == 1 && (first == '-' || first == '+')) {
      return first == '-' ? LexBound.FIRST : LexBound.LAST;
    }
    throw NOT_A_MEMBER;
  }

  private static Slice afterFirst(Slice text) {
    return new Slice().wrap(text.array(), text.offset() + 1, text.length() - 1);
  }

  /** The first rank of a range: at least 0, and possibly beyond the end. */
  static int first(long rank, int size) {
    long r = rank < 0 ? Math.max(0, size + rank) : rank;
    return (int) Math.min(r, size);
  }

  /** The end of a range, exclusive. */
  static int end(long rank, int size) {
    long r = rank < 0 ? size + rank : rank;
    return (int) Math.clamp(r, -1, size - 1) + 1;
  }
}
