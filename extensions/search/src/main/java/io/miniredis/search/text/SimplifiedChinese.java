package io.miniredis.search.text;

import io.miniredis.server.command.shared.TextResource;
import java.util.Arrays;

/** Folds traditional Chinese characters to simplified ones, so that each script finds the other. */
public final class SimplifiedChinese {
  private static final int[] TRADITIONAL; // sorted
  private static final int[] SIMPLIFIED;

  static {
    int[] pairs =
        TextResource.lines(SimplifiedChinese.class, "simplified-chinese.txt").stream()
            .filter(line -> !line.startsWith("#"))
            .flatMapToInt(String::codePoints)
            .filter(c -> c != ' ')
            .toArray();
    TRADITIONAL = new int[pairs.length / 2];
    SIMPLIFIED = new int[pairs.length / 2];
    Arrays.setAll(TRADITIONAL, i -> pairs[2 * i]);
    Arrays.setAll(SIMPLIFIED, i -> pairs[2 * i + 1]);
  }

  private SimplifiedChinese() {}

  public static String of(String text) {
    StringBuilder simplified = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      int at = Arrays.binarySearch(TRADITIONAL, c);
      simplified.appendCodePoint(at < 0 ? c : SIMPLIFIED[at]);
      i += Character.charCount(c);
    }
    return simplified.toString();
  }
}
