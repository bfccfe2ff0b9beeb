package io.miniredis.search.text;

import io.miniredis.search.text.Tokenizer.Word;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Cuts a text down to the fragments with the most different matches (SUMMARIZE).
 *
 * @param fragments how many at most
 * @param length the approximate number of words in each
 * @param separator follows each fragment
 */
public record Summarizer(int fragments, int length, String separator) {
  private static final int CHARS_PER_WORD = 6;
  private static final int MAX_MATCH_DISTANCE = 8;

  /** Matches that are near each other. */
  private static final class Fragment {
    final List<Word> matches = new ArrayList<>();
    final Set<String> terms = new HashSet<>();
    int otherWords;

    int start() {
      return matches.get(0).start();
    }

    int end() {
      return matches.getLast().end();
    }
  }

  /** The summary; the beginning of the text if none of its words matches. */
  public String summarize(
      String text, List<Word> words, Predicate<Word> matches, Highlighter highlighter) {
    List<Fragment> best =
        fragmentsOf(words, matches).stream()
            .sorted(Comparator.comparingInt(fragment -> -fragment.terms.size()))
            .limit(fragments)
            .sorted(Comparator.comparingInt(Fragment::start))
            .toList();
    if (best.isEmpty()) {
      long count = Math.min((long) length * fragments + 1, text.length());
      String head =
          collapseBlanks(text.substring(0, (int) Math.min(count * CHARS_PER_WORD, text.length())));
      return head.substring(0, endOfHead(head)).stripTrailing();
    }
    StringBuilder summary = new StringBuilder();
    int previousMatch = 0; // contexts may overlap, as in Redis
    for (int i = 0; i < best.size(); i++) {
      Fragment fragment = best.get(i);
      long context = Math.max(0L, length - fragment.otherWords) / 2 * CHARS_PER_WORD;
      int limit =
          i + 1 < best.size()
              ? best.get(i + 1).start()
              : Math.max(fragment.end(), text.length() - 1);
      int start =
          startOfContext(
              text, (int) Math.max(previousMatch, fragment.start() - context), fragment.start());
      previousMatch = fragment.end();
      int end =
          length <= fragment.otherWords
              ? fragment.end()
              : endOfContext(text, fragment.end(), (int) Math.min(limit, fragment.end() + context));
      summary
          .append(collapseBlanks(highlighter.highlight(text, start, end, fragment.matches)))
          .append(separator);
    }
    return summary.toString();
  }

  private static List<Fragment> fragmentsOf(List<Word> words, Predicate<Word> matches) {
    List<Fragment> all = new ArrayList<>();
    int gap = 0;
    for (Word word : words) {
      if (!matches.test(word)) {
        gap++;
        continue;
      }
      if (all.isEmpty() || gap >= MAX_MATCH_DISTANCE) {
        all.add(new Fragment());
      } else {
        all.getLast().otherWords += gap;
      }
      all.getLast().matches.add(word);
      all.getLast().terms.add(word.term());
      gap = 0;
    }
    return all;
  }

  /** The start of the first whole word after {@code earliest}. */
  private static int startOfContext(String text, int earliest, int latest) {
    int at = earliest;
    while (at < latest && !Tokenizer.isSeparator(text.charAt(at))) {
      at++;
    }
    while (at < latest && Tokenizer.isSeparator(text.charAt(at))) {
      at++;
    }
    return at;
  }

  /**
   * The end of the last whole word before {@code latest}. Without such a word, one character after
   * the match remains, as in Redis.
   */
  private static int endOfContext(String text, int earliest, int latest) {
    int at = latest;
    while (at > earliest && !Tokenizer.isSeparator(text.charAt(at))) {
      at--;
    }
    while (at > earliest && Tokenizer.isSeparator(text.charAt(at))) {
      at--;
    }
    return at < text.length() ? text.offsetByCodePoints(at, 1) : at;
  }

  /** The place after the last separator. A text without one, such as Chinese, stays whole. */
  private static int endOfHead(String head) {
    int end = head.length();
    while (end > 0 && !Tokenizer.isSeparator(head.charAt(end - 1))) {
      end--;
    }
    return end == 0 ? head.length() : end;
  }

  private static String collapseBlanks(String text) {
    return text.replaceAll("\\s+", " ");
  }
}
