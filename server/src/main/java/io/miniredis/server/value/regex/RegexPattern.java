package io.miniredis.server.value.regex;

import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression that finds out whether a text contains a match. It follows all possible
 * matches at the same time (Thompson's construction), so that the time is at most proportional to
 * the length of the text times the length of the expression. For a long text and a long expression
 * it caches the steps between sets of states, as a lazy DFA does. Not thread-safe.
 */
public final class RegexPattern {
  private static final int MAX_STATES = 20_000;
  private static final int MIN_STATES_TO_CACHE = 64;
  private static final int MIN_LENGTH_TO_CACHE = 1024;
  private static final int MAX_CACHED_STATES = 1 << 18;
  private static final int STATES_PER_STEP = 16; // the memory of a cached step, in references
  private static final int OUTSIDE = -1; // before the first byte and after the last

  private final boolean hasBackReferences;
  private final State begin;
  private final State[] waiting; // those that need a byte next
  private final State[] pending; // those that were reached and not looked at
  private int step;

  /** A state of the automaton. One without a byte, a place and a next state is the match. */
  private static final class State {
    final @Nullable IntPredicate symbols;
    final RegexNode.@Nullable Place place;
    @Nullable State next;
    @Nullable State alternative;
    final long hash = ThreadLocalRandom.current().nextLong();
    int reached; // the last step in which it was

    State(@Nullable IntPredicate symbols, RegexNode.@Nullable Place place, @Nullable State next) {
      this.symbols = symbols;
      this.place = place;
      this.next = next;
    }
  }

  /**
   * Compiles an expression.
   *
   * @throws PatternSyntaxException with the description that Redis gives
   */
  public RegexPattern(Slice pattern, boolean ignoresCase) {
    this(new RegexParser(pattern, ignoresCase), pattern.toString());
  }

  private RegexPattern(RegexParser parser, String pattern) {
    this(parser.parse(), parser.hasBackReferences(), pattern);
  }

  private RegexPattern(RegexNode all, boolean hasBackReferences, String pattern) {
    this.hasBackReferences = hasBackReferences;
    long states = states(all) + 1;
    if (states > MAX_STATES) {
      throw new PatternSyntaxException("Out of memory", pattern, 0);
    }
    begin = compile(all, new State(null, null, null));
    waiting = new State[(int) states];
    pending = new State[3 * (int) states + 1];
  }

  /**
   * Compiles an expression in Perl's syntax, for {@link #find(String)}.
   *
   * @throws PatternSyntaxException if it is malformed or too large
   */
  public static RegexPattern unicode(String pattern) {
    return new RegexPattern(new UnicodeRegexParser(pattern).parse(), false, pattern);
  }

  /** The number of states, which bounds the work for one byte or character. */
  public int size() {
    return waiting.length;
  }

  /**
   * Whether the pattern refers to the text that a group has matched. Such a reference matches
   * anything.
   */
  public boolean hasBackReferences() {
    return hasBackReferences;
  }

  private static long states(RegexNode node) {
    if (node instanceof RegexNode.OneOf) {
      return 1;
    } else if (node instanceof RegexNode.At) {
      return 1;
    } else if (node instanceof RegexNode.Sequence all) {
      return all.parts().stream().mapToLong(RegexPattern::states).sum();
    } else if (node instanceof RegexNode.Choice any) {
      return any.parts().stream().mapToLong(part -> states(part) + 1).sum();
    } else if (node instanceof RegexNode.Repetition r) {
      return Math.min(MAX_STATES + 1L, (states(r.part()) + 1) * (Math.max(r.min(), r.max()) + 1L));
    }
    throw new AssertionError(node);
  }

  /** Creates the states of a part, the last of which lead to {@code next}. Returns the first. */
  private static State compile(RegexNode node, State next) {
    if (node instanceof RegexNode.OneOf one) {
      return new State(one.symbols(), null, next);
    } else if (node instanceof RegexNode.At at) {
      return new State(null, at.place(), next);
    } else if (node instanceof RegexNode.Sequence all) {
      State first = next;
      for (RegexNode part : all.parts().reversed()) {
        first = compile(part, first);
      }
      return first;
    } else if (node instanceof RegexNode.Choice any) {
      State first = null;
      for (RegexNode part : any.parts()) {
        State choice = new State(null, null, compile(part, next));
        choice.alternative = first;
        first = choice;
      }
      return first == null ? next : first;
    } else if (node instanceof RegexNode.Repetition repetition) {
      return compile(repetition, next);
    }
    throw new AssertionError(node);
  }

  private static State compile(RegexNode.Repetition repetition, State next) {
    State first = next;
    if (repetition.max() == RegexNode.UNLIMITED) {
      first = new State(null, null, next);
      first.alternative = compile(repetition.part(), first);
    }
    for (int i = repetition.min(); i < repetition.max(); i++) {
      State optional = new State(null, null, next);
      optional.alternative = compile(repetition.part(), first);
      first = optional;
    }
    for (int i = 0; i < repetition.min(); i++) {
      first = compile(repetition.part(), first);
    }
    return first;
  }

  /** Whether a text contains a match. */
  public boolean find(Slice text) {
    return find(text.length(), i -> text.byteAt(i) & 0xff, ByteClass::isWord);
  }

  /** Whether a text contains a match of an expression on {@linkplain #unicode characters}. */
  public boolean find(String text) {
    return find(text.length(), text::codePointAt, c -> c == '_' || Character.isLetterOrDigit(c));
  }

  private boolean find(int length, IntUnaryOperator symbolAt, IntPredicate isWord) {
    StepCache cache =
        size() >= MIN_STATES_TO_CACHE && length >= MIN_LENGTH_TO_CACHE ? new StepCache() : null;
    int count = 0;
    int before = OUTSIDE;
    for (int i = 0; i <= length && count >= 0; i += Character.charCount(before)) {
      int after = i < length ? symbolAt.applyAsInt(i) : OUTSIDE;
      count =
          cache == null
              ? step(count, before, after, isWord)
              : cache.step(count, before, after, isWord);
      before = after;
    }
    return count < 0;
  }

  /**
   * Moves the pending states over a symbol. Returns their new number, or -1 if there is a match.
   */
  private int step(int pendingCount, int before, int after, IntPredicate isWord) {
    pending[pendingCount] = begin;
    int waits = follow(pendingCount + 1, before, after, isWord);
    if (waits < 0) {
      return -1;
    }
    int count = 0;
    for (int j = 0; j < waits && after != OUTSIDE; j++) {
      State state = waiting[j];
      if (state.symbols != null && state.next != null && state.symbols.test(after)) {
        pending[count++] = state.next;
      }
    }
    return count;
  }

  /** The steps of one search. A set of states has a map from the symbols around it to the next. */
  private final class StepCache {
    private final Map<Long, StateSet> sets = new HashMap<>(); // by their hashes
    private StateSet current = new StateSet(new State[0]);
    private int cachedStates;

    int step(int pendingCount, int before, int after, IntPredicate isWord) {
      int context = before == OUTSIDE ? 0 : before == '\n' ? 1 : isWord.test(before) ? 2 : 3;
      int symbols = after << 2 | context;
      StateSet next = current.next.get(symbols);
      if (next == null) {
        System.arraycopy(current.states, 0, pending, 0, pendingCount);
        int count = RegexPattern.this.step(pendingCount, before, after, isWord);
        if (count < 0) {
          return -1;
        }
        next = intern(Arrays.copyOf(pending, count));
        current.next.put(symbols, next);
      }
      current = next;
      return next.states.length;
    }

    private StateSet intern(State[] states) {
      long hash = 0; // whatever the order
      for (State state : states) {
        hash += state.hash;
      }
      if (cachedStates > MAX_CACHED_STATES) {
        sets.clear();
        cachedStates = 0;
      }
      cachedStates += STATES_PER_STEP;
      StateSet known = sets.get(hash);
      if (known == null || !haveSameStates(known.states, states)) {
        known = new StateSet(states);
        sets.put(hash, known);
        cachedStates += states.length + STATES_PER_STEP;
      }
      return known;
    }

    private boolean haveSameStates(State[] a, State[] b) {
      return containsAll(a, b) && containsAll(b, a);
    }

    private boolean containsAll(State[] all, State[] some) {
      step++;
      for (State state : all) {
        state.reached = step;
      }
      return Arrays.stream(some).allMatch(state -> state.reached == step);
    }
  }

  private static final class StateSet {
    final State[] states;
    final Map<Integer, StateSet> next = new HashMap<>(2);

    StateSet(State[] states) {
      this.states = states;
    }
  }

  /**
   * Follows the pending states up to those that need a byte. Returns the number of these, or -1 if
   * there is a match.
   */
  private int follow(int pendingCount, int before, int after, IntPredicate isWord) {
    int count = pendingCount;
    int waits = 0;
    step++;
    while (count > 0) {
      State state = pending[--count];
      if (state.reached == step) {
        continue;
      }
      state.reached = step;
      if (state.next == null) {
        return -1;
      }
      if (state.symbols != null) {
        waiting[waits++] = state;
      } else if (state.place == null || isAt(state.place, before, after, isWord)) {
        pending[count++] = state.next;
        if (state.alternative != null) {
          pending[count++] = state.alternative;
        }
      }
    }
    return waits;
  }

  private static boolean isAt(RegexNode.Place place, int before, int after, IntPredicate isWord) {
    boolean wordBefore = isWord.test(before);
    boolean wordAfter = isWord.test(after);
    return switch (place) {
      case BEGIN -> before == OUTSIDE;
      case END -> after == OUTSIDE;
      case LINE_BEGIN -> before == OUTSIDE || before == '\n';
      case LINE_END -> after == OUTSIDE || after == '\n';
      case WORD_BEGIN -> !wordBefore && wordAfter;
      case WORD_END -> wordBefore && !wordAfter;
      case WORD_BOUNDARY -> wordBefore != wordAfter;
      case NO_WORD_BOUNDARY -> wordBefore == wordAfter;
    };
  }
}
