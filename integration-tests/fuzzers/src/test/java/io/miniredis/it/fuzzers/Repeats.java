package io.miniredis.it.fuzzers;

/**
 * Expands the parts of an input between backticks, by repeating each equally often until the whole
 * has about 100 KB. In them {@code #} is the number of the repetition: {@code `(`a`)`} nests
 * deeply, and {@code `w# `} has many different words.
 *
 * <p>A fuzzer's mutations do not arrive at long and regular inputs by themselves, and only those
 * show work that grows faster than its input.
 */
final class Repeats {

  private static final int BYTES = 100_000;
  private static final int DIGITS = 4;

  private Repeats() {}

  static String expand(String input) {
    String[] parts = input.split("`", -1);
    int repeatedBytes = 0;
    for (int i = 1; i < parts.length - 1; i += 2) {
      repeatedBytes += parts[i].replace("#", "#".repeat(DIGITS)).length();
    }
    if (repeatedBytes == 0) {
      return input;
    }
    StringBuilder expanded = new StringBuilder();
    for (int i = 0; i < parts.length; i++) {
      if (i % 2 == 0 || i == parts.length - 1) {
        expanded.append(parts[i]);
        continue;
      }
      for (int n = 0; n < BYTES / repeatedBytes; n++) {
        expanded.append(parts[i].replace("#", Integer.toString(n)));
      }
    }
    return expanded.toString();
  }
}
