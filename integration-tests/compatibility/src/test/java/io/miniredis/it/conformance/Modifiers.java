package io.miniredis.it.conformance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Relaxes the comparison of a reply; written as {@code [unordered near 5]} before a command.
 *
 * <ul>
 *   <li>{@code unordered}: ignores the order of the elements of every array, set and map
 *   <li>{@code pairs}: like {@code unordered}, with a flat array of scalars as a list of pairs
 *       (HGETALL in RESP2)
 *   <li>{@code distinct}: like {@code unordered}, and equal elements count once
 *   <li>{@code near N}: numbers may differ by N; a Unix time in milliseconds that is about now
 *       counts from a fixed day
 *   <li>{@code mask 'regex'}: ignores matches of the regular expression; may be repeated
 *   <li>{@code like 'regex'}: each reply, in notation, must contain a match; compares nothing else
 *   <li>{@code shape}: compares only types and lengths of arrays
 *   <li>{@code ignore}: only requires a reply
 *   <li>{@code save name}: saves this server's reply; {@code $name} inserts it in later commands
 *   <li>{@code repeat N}: sends the command N times, in pipelines; {@code $i} counts from 0
 *   <li>{@code scan}: repeats with {@code $cursor} until the cursor is 0, and compares all elements
 *       as a set
 * </ul>
 */
record Modifiers(
    boolean unordered,
    boolean pairs,
    boolean distinct,
    boolean shape,
    boolean ignore,
    boolean scan,
    int near,
    int repeat,
    @Nullable String save,
    @Nullable Pattern like,
    List<Pattern> masks) {

  static final Modifiers NONE = parse("");

  /** Parses the text between the brackets. */
  static Modifiers parse(String text) {
    boolean unordered = false;
    boolean pairs = false;
    boolean distinct = false;
    boolean shape = false;
    boolean ignore = false;
    boolean scan = false;
    int near = 0;
    int repeat = 1;
    String save = null;
    Pattern like = null;
    List<Pattern> masks = new ArrayList<>();
    Iterator<String> words = ArgumentSplitter.split(text).iterator();
    while (words.hasNext()) {
      String word = words.next();
      switch (word) {
        case "unordered" -> unordered = true;
        case "pairs" -> pairs = true;
        case "distinct" -> distinct = true;
        case "shape" -> shape = true;
        case "ignore" -> ignore = true;
        case "scan" -> scan = true;
        case "near" -> near = Integer.parseInt(words.next());
        case "repeat" -> repeat = Integer.parseInt(words.next());
        case "save" -> save = words.next();
        case "like" -> like = Pattern.compile(words.next());
        case "mask" -> masks.add(Pattern.compile(words.next()));
        default -> throw new IllegalArgumentException("no such modifier: " + word);
      }
    }
    return new Modifiers(
        unordered,
        pairs,
        distinct,
        shape,
        ignore,
        scan,
        near,
        repeat,
        save,
        like,
        List.copyOf(masks));
  }

  /** Whether replies must be byte for byte equal. */
  boolean exact() {
    return !unordered
        && !pairs
        && !distinct
        && !shape
        && !ignore
        && !scan
        && near == 0
        && like == null
        && masks.isEmpty();
  }

  /** Whether the replies of the two servers count as equal. */
  boolean same(Reply ours, Reply theirs) {
    if (ignore) {
      return true;
    }
    if (like != null) {
      return like.matcher(ours.toString()).find() && like.matcher(theirs.toString()).find();
    }
    return isNear(canonical(ours), canonical(theirs));
  }

  /** Whether two {@linkplain #canonical canonical} replies are equal, but for near numbers. */
  boolean isNear(Reply a, Reply b) {
    if (near == 0 || a.equals(b)) {
      return a.equals(b);
    }
    if (a.type() != b.type()) {
      return false;
    }
    if (a.items() != null && b.items() != null) {
      boolean same = a.items().size() == b.items().size();
      for (int i = 0; same && i < a.items().size(); i++) {
        same = isNear(a.items().get(i), b.items().get(i));
      }
      return same;
    }
    try {
      double difference = Double.parseDouble(a.string()) - Double.parseDouble(b.string());
      return Math.abs(difference) <= near;
    } catch (NumberFormatException | IllegalStateException notNumbers) {
      return false;
    }
  }

  /** Returns a reply without the parts and the order that are not compared. */
  Reply canonical(Reply reply) {
    if (reply.items() == null) {
      String text = reply.text();
      return text == null ? reply : Reply.scalar(reply.type(), shape ? "" : masked(text));
    }
    List<Reply> items = new ArrayList<>();
    for (Reply item : reply.items()) {
      items.add(canonical(item));
    }
    if (pairs && reply.type() != '%' && items.size() % 2 == 0 && scalars(items)) {
      items = paired(items);
    }
    if (unordered || pairs || distinct || scan) {
      items = reply.type() == '%' ? paired(items) : items;
      items.sort(Comparator.comparing(Reply::toString));
    }
    return Reply.aggregate(
        reply.type(), distinct || scan ? items.stream().distinct().toList() : items);
  }

  private static boolean scalars(List<Reply> items) {
    return items.stream().allMatch(item -> item.items() == null);
  }

  private static List<Reply> paired(List<Reply> items) {
    List<Reply> out = new ArrayList<>();
    for (int i = 0; i < items.size(); i += 2) {
      out.add(Reply.aggregate('*', items.subList(i, i + 2)));
    }
    return out;
  }

  private String masked(String text) {
    String out = text;
    for (Pattern mask : masks) {
      out = mask.matcher(out).replaceAll("");
    }
    return Objects.requireNonNull(out);
  }
}
