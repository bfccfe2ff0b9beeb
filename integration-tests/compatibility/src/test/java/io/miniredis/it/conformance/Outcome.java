package io.miniredis.it.conformance;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a server did in one step of a case.
 *
 * @param replies the replies that the step read
 * @param failure why the step failed, such as a closed connection; null if it did not
 */
record Outcome(Step step, List<Reply> replies, @Nullable String failure) {
  /**
   * Returns the part of the replies that is compared, on one line: "" if nothing is. Several
   * replies are written as an array.
   */
  String text() {
    if (failure != null) {
      return "(" + failure + ")";
    }
    if (replies.isEmpty() || (isNotCompared() && isLike())) {
      return "";
    }
    List<Reply> compared = replies.stream().map(modifiers()::canonical).toList();
    return (compared.size() == 1 ? compared.getFirst() : Reply.aggregate('*', compared))
        .exactNotation();
  }

  /** Whether this is equal to the {@link #text} of Redis, live or recorded. */
  boolean matches(String redis) {
    return failure == null && matches(step, text(), redis);
  }

  /** Whether the full text of a step is equal to another one, which may be abbreviated. */
  static boolean matches(Step step, String text, String other) {
    if (text.equals(other) || Recording.abbreviated(text).equals(other)) {
      return true;
    }
    return step instanceof Step.Reading reading
        && reading.modifiers().near() > 0
        && reading.modifiers().isNear(ReplyNotation.parse(text), ReplyNotation.parse(other));
  }

  /** Returns what the case expects of this step if it did not happen, otherwise null. */
  @Nullable String unmetExpectation(int protocol) {
    if (failure != null) {
      return "(no failure)";
    }
    if (!isLike()) {
      return "anything like " + modifiers().like();
    }
    Reply expected = step instanceof Step.Reading reading ? reading.expected(protocol) : null;
    return expected == null || modifiers().same(replies.getLast(), expected)
        ? null
        : expected + " (expected by the case)";
  }

  private boolean isNotCompared() {
    return modifiers().ignore() || modifiers().like() != null;
  }

  private boolean isLike() {
    return modifiers().like() == null
        || replies.stream().allMatch(reply -> modifiers().same(reply, reply));
  }

  private Modifiers modifiers() {
    return step instanceof Step.Reading reading ? reading.modifiers() : Modifiers.NONE;
  }
}
