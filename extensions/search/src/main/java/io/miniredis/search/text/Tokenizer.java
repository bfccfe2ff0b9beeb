package io.miniredis.search.text;

import io.miniredis.server.value.bytes.Case;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** Splits text at blanks and punctuation. A backslash keeps the next character in the word. */
public final class Tokenizer {
  private static final String SEPARATORS = " \t\r\n!\"#$%&'()*+,-./:;<=>?@[]^`{|}~";
  private static final BitSet SEPARATES =
      SEPARATORS.chars().collect(BitSet::new, BitSet::set, BitSet::or);

  /** A word in lower case, and its place in the text: {@code end} is excluded. */
  public record Word(String term, int start, int end) {}

  private Tokenizer() {}

  /** The words of a text. In Chinese, each ideograph is a word, in its simplified form. */
  public static List<Word> words(String text, Language language) {
    List<Word> words = new ArrayList<>();
    boolean chinese = language == Language.CHINESE;
    int start = 0;
    while (start < text.length()) {
      int end = endOfWord(text, start, chinese);
      if (end > start) {
        String term = fold(unescape(text.substring(start, end)));
        words.add(new Word(chinese ? SimplifiedChinese.of(term) : term, start, end));
      }
      start = Math.max(end, start + 1);
    }
    return words;
  }

  private static int endOfWord(String text, int start, boolean chinese) {
    int end = start;
    while (end < text.length() && !isSeparator(text.charAt(end))) {
      int c = text.codePointAt(end);
      if (chinese && Character.isIdeographic(c)) {
        return end > start ? end : end + Character.charCount(c);
      }
      if (chinese && c > 0x7f && !Character.isLetterOrDigit(c)) {
        break;
      }
      end += c == '\\' ? 2 : Character.charCount(c);
    }
    return Math.min(end, text.length());
  }

  public static boolean isSeparator(char c) {
    return SEPARATES.get(c);
  }

  /** Converts to lower case, as the index has its terms. */
  public static String fold(String text) {
    return Case.lower(text);
  }

  /** Folds the case as Unicode does, for sorting and suggestions: ß becomes ss, and ς becomes σ. */
  public static String foldFully(String text) {
    String lower = fold(text);
    if (lower.chars().allMatch(c -> c < 0x80)) {
      return lower;
    }
    StringBuilder folded = new StringBuilder();
    lower
        .codePoints()
        .mapToObj(Character::toString)
        .forEach(letter ->
            folded.append(letter.equals("ı") ? letter : fold(letter.toUpperCase(Locale.ROOT))));
    return folded.toString();
  }

  /** Removes the backslashes in front of blanks and punctuation. */
  public static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      at += isEscape(text, at) ? 1 : 0;
      plain.append(text.charAt(at++));
    }
    return plain.toString();
  }

  /** Whether a backslash at this index escapes the character after it. */
  public static boolean isEscape(String text, int at) {
    if (text.charAt(at) != '\\' || at + 1 == text.length()) {
      return false;
    }
    char c = text.charAt(at + 1);
    return isSeparator(c) || c == '\\' || c == '_';
  }
}
