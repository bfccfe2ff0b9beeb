package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import java.util.List;

/**
 * Narrows what the glob pattern of a search has found to the exact matches.
 *
 * <p>A glob matches bytes, so it cannot express a letter whose cases differ in more than one byte:
 * the pattern for the Cyrillic "р" also finds other letters. For such a search, the request has the
 * {@code spellings} of each character in all its cases, which are of equal length.
 */
final class TextMatch {
  private final List<List<String>> spellings;

  TextMatch(Parameters parameters) {
    spellings = parameters.has("spellings") ? parameters.commands("spellings") : List.of();
  }

  /** Whether the pattern alone is exact, so that {@link #isIn} accepts every text. */
  boolean acceptsAll() {
    return spellings.isEmpty();
  }

  boolean isIn(String text) {
    for (int start = 0; start + spellings.size() <= text.length(); start++) {
      if (isAt(text, start)) {
        return true;
      }
    }
    return false;
  }

  private boolean isAt(String text, int start) {
    int at = start;
    for (List<String> cases : spellings) {
      if (!hasOneOf(cases, text, at)) {
        return false;
      }
      at += cases.get(0).length();
    }
    return true;
  }

  private static boolean hasOneOf(List<String> cases, String text, int at) {
    for (String spelling : cases) {
      if (text.startsWith(spelling, at)) {
        return true;
      }
    }
    return false;
  }
}
