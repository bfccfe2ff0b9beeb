package io.miniredis.server.value.regex;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/** A part of a regular expression. */
sealed interface RegexNode {
  /** The maximum of an unbounded {@link Repetition}. */
  int UNLIMITED = -1;

  /** One byte or character of a set. */
  record OneOf(IntPredicate symbols) implements RegexNode {
    OneOf(BitSet bytes) {
      this(bytes::get);
    }
  }

  /** A place between two bytes. */
  record At(Place place) implements RegexNode {}

  /** Parts in sequence; without any, the empty text. */
  record Sequence(List<RegexNode> parts) implements RegexNode {}

  /** Any of several parts. */
  record Choice(List<RegexNode> parts) implements RegexNode {}

  /** A part from {@code min} to {@code max} times. */
  record Repetition(RegexNode part, int min, int max) implements RegexNode {}

  /** Places between two bytes. */
  enum Place {
    BEGIN,
    END,
    LINE_BEGIN,
    LINE_END,
    WORD_BEGIN,
    WORD_END,
    WORD_BOUNDARY,
    NO_WORD_BOUNDARY
  }
}
