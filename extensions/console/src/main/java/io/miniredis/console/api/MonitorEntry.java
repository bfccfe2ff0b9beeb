package io.miniredis.console.api;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A line of MONITOR, parsed.
 *
 * @param client an address, or {@code lua}
 */
record MonitorEntry(long millis, int database, String client, List<String> command) {
  private static final Pattern HEAD =
      Pattern.compile("(\\d+)\\.(\\d{3})\\d* \\[(\\d+) (.*?)] (?=\")");

  /** Parses a line, which may be cut. Returns null if it is not a MONITOR line. */
  static @Nullable MonitorEntry parse(String line) {
    Matcher head = HEAD.matcher(line);
    if (!head.lookingAt()) {
      return null;
    }
    return new MonitorEntry(
        Long.parseLong(head.group(1) + head.group(2)),
        Integer.parseInt(head.group(3)),
        head.group(4),
        words(line, head.end()));
  }

  private static List<String> words(String line, int from) {
    List<String> words = new ArrayList<>();
    for (int at = from + 1; at < line.length(); at += "\" \"".length()) {
      StringBuilder word = new StringBuilder();
      while (at < line.length() && line.charAt(at) != '"') {
        at = unescape(line, at, word);
      }
      words.add(word.toString());
    }
    return words;
  }

  /** Appends the byte that begins at an index, and returns the index of the next one. */
  private static int unescape(String line, int at, StringBuilder word) {
    if (line.charAt(at) != '\\' || at + 1 == line.length()) {
      word.append(line.charAt(at));
      return at + 1;
    }
    char code = line.charAt(at + 1);
    if (code == 'x' && at + 4 <= line.length()) {
      word.append((char) Integer.parseInt(line, at + 2, at + 4, 16));
      return at + 4;
    }
    int control = "nrtab".indexOf(code);
    word.append(control < 0 ? code : "\n\r\t\007\b".charAt(control));
    return at + 2;
  }
}
