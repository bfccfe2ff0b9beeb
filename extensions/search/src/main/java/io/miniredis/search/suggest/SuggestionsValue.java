package io.miniredis.search.suggest;

import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.module.ModuleOutput;
import io.miniredis.server.value.module.ModuleValue;
import io.miniredis.server.value.table.CopyOnWriteMark;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Suggestions in the order of their folded texts, so that those of a prefix are adjacent. */
public final class SuggestionsValue extends ModuleValue {
  public static final ValueType<SuggestionsValue> TYPE =
      new ValueType<>("trietype0", SuggestionsValue.class, limits -> new SuggestionsValue());

  private static final int EMPTY_BYTES = 72;
  private static final int ENTRY_BYTES = 176;
  private static final int TREE_NODE_BYTES = 40;
  private static final float EXACT_MATCH_SCORE = 0x1p31f;
  private static final double TYPO_FACTOR = Math.exp(-2);
  private static final Comparator<Suggestion> BEST_FIRST =
      Comparator.comparingDouble(Suggestion::score).reversed().thenComparing(Suggestion::text);

  private final NavigableMap<Key, Suggestion> entries =
      new TreeMap<>(Comparator.comparing(Key::folded).thenComparing(Key::text));
  private long bytes = EMPTY_BYTES;

  private record Key(String folded, String text) {
    Key(String text) {
      this(fold(text), text);
    }
  }

  /** As in Redis, a letter stays one letter: ß counts as s. */
  private static String fold(String text) {
    StringBuilder folded = new StringBuilder();
    text.codePoints()
        .forEach(c ->
            folded.appendCodePoint(
                c < 0x80
                    ? Character.toLowerCase(c)
                    : Tokenizer.foldFully(Character.toString(c)).codePointAt(0)));
    return folded.toString();
  }

  public int size() {
    return entries.size();
  }

  public @Nullable Suggestion get(String text) {
    return entries.get(new Key(text));
  }

  /** Adds a suggestion, or replaces the one with the same text. */
  public void put(Suggestion suggestion) {
    bytes += bytes(suggestion) - bytes(entries.put(new Key(suggestion.text()), suggestion));
  }

  /** Removes a suggestion, and returns whether it existed. */
  public boolean remove(String text) {
    Suggestion removed = entries.remove(new Key(text));
    bytes -= bytes(removed);
    return removed != null;
  }

  /**
   * Returns the best completions of a prefix, in any case. Their scores fall with the number of
   * characters that they add.
   *
   * @param fuzzy whether the prefix may have one typo
   */
  public List<Suggestion> complete(String prefix, boolean fuzzy, long max) {
    String folded = fold(prefix);
    PriorityQueue<Suggestion> best = new PriorityQueue<>(BEST_FIRST.reversed());
    String covered = null;
    for (String start : fuzzy ? withOneTypo(folded) : Set.of(folded)) {
      if (covered != null && start.startsWith(covered)) {
        continue;
      }
      covered = start;
      for (var entry : entries.tailMap(new Key(start, "")).entrySet()) {
        String text = entry.getKey().folded();
        if (!text.startsWith(start)) {
          break;
        }
        Suggestion stored = entry.getValue();
        float score = score(stored, prefix, text.startsWith(folded) ? 1 : TYPO_FACTOR);
        if (best.size() < max || score >= best.element().score()) {
          best.add(new Suggestion(stored.text(), score, stored.payload()));
        }
        if (best.size() > max) {
          best.remove();
        }
      }
    }
    return best.stream().sorted(BEST_FIRST).toList();
  }

  private static float score(Suggestion suggestion, String prefix, double factor) {
    String text = suggestion.text();
    double score =
        suggestion.score() * factor / Math.sqrt(1 + Math.abs(text.length() - prefix.length()));
    return text.equals(prefix) ? EXACT_MATCH_SCORE : (float) score;
  }

  /**
   * A prefix and its variants with one typo. The inserted letters are those that suggestions have
   * there.
   */
  private SortedSet<String> withOneTypo(String prefix) {
    SortedSet<String> variants = new TreeSet<>(Set.of(prefix));
    for (int typo = 0; typo < prefix.length(); typo = prefix.offsetByCodePoints(typo, 1)) {
      String before = prefix.substring(0, typo);
      String after = prefix.substring(prefix.offsetByCodePoints(typo, 1));
      variants.add(before + after);
      Key next = entries.ceilingKey(new Key(before + Character.MIN_VALUE, ""));
      while (next != null && next.folded.startsWith(before)) {
        String start = next.folded.substring(0, next.folded.offsetByCodePoints(typo, 1));
        variants.add(start + after);
        variants.add(start + prefix.substring(typo));
        next = firstWithout(start);
      }
    }
    return variants;
  }

  /** The first key after all those with a prefix. */
  private @Nullable Key firstWithout(String prefix) {
    for (int last = prefix.length() - 1; last >= 0; last--) {
      if (prefix.charAt(last) < Character.MAX_VALUE) {
        return entries.ceilingKey(
            new Key(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1), ""));
      }
    }
    return null;
  }

  private static long bytes(@Nullable Suggestion entry) {
    return entry == null
        ? 0
        : ENTRY_BYTES + 2 * HeapSize.ofText(entry.text()) + HeapSize.ofText(entry.payload());
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public ValueType<?> type() {
    return TYPE;
  }

  @Override
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  @Override
  public Value copy() {
    SuggestionsValue copy = new SuggestionsValue();
    copy.entries.putAll(entries);
    copy.bytes = bytes;
    return copy;
  }

  /** A copy shares the suggestions, which are immutable. */
  @Override
  public Value share(CopyOnWriteMark with) {
    return copy();
  }

  @Override
  public long sharingBytes() {
    return (long) TREE_NODE_BYTES * entries.size();
  }

  @Override
  public int encodingVersion() {
    return SuggestionsCodec.VERSION;
  }

  @Override
  public void write(ModuleOutput out) {
    SuggestionsCodec.write(entries.values(), out);
  }
}
