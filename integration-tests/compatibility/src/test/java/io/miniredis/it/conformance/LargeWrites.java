package io.miniredis.it.conformance;

import io.miniredis.server.engine.changelog.Effects;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Derives large commands from a small one, without knowing its syntax. A server refuses many of
 * them, so a test tries them in order. The change log takes other paths for large units.
 */
final class LargeWrites {
  /** Longer than {@link Effects#KEPT}, beyond which the log merges the effects of a command. */
  private static final String LONG = "~".repeat(Effects.KEPT + 1);

  private static final int MANY = 1000;
  private static final String ELEMENT = "~".repeat(100);
  private static final int MAX_WORDS_PER_ELEMENT = 3;

  private LargeWrites() {}

  static List<String> withLongKeys(List<String> words, List<String> keys) {
    return IntStream.range(0, words.size())
        .mapToObj(i -> i > 0 && keys.contains(words.get(i)) ? words.get(i) + LONG : words.get(i))
        .toList();
  }

  /** Whether text follows the name of the command, and its first key if it has keys. */
  static boolean mayHaveAValue(List<String> words, boolean hasKeys) {
    return words.stream().skip(hasKeys ? 2 : 1).anyMatch(LargeWrites::isText);
  }

  /** One command for each argument that may be a value, from the last to the first. */
  static List<List<String>> withALongValue(List<String> words, List<String> keys) {
    List<List<String>> commands = new ArrayList<>();
    for (int i = words.size() - 1; i > 0; i--) {
      if (!keys.contains(words.get(i)) && isText(words.get(i))) {
        List<String> command = new ArrayList<>(words);
        command.set(i, lengthened(words.get(i), LONG));
        commands.add(command);
      }
    }
    return commands;
  }

  /** Repeats the last one, two or three words, with and without a count before them. */
  static List<List<String>> withManyElements(List<String> words) {
    List<List<String>> commands = new ArrayList<>();
    for (int size = 1; size <= MAX_WORDS_PER_ELEMENT && size < words.size(); size++) {
      List<String> command = new ArrayList<>(words);
      for (int i = 0; i < MANY; i++) {
        for (String word : words.subList(words.size() - size, words.size())) {
          command.add(isText(word) ? lengthened(word, ELEMENT + i) : word);
        }
      }
      for (int count = 1; count < words.size() - size; count++) {
        int elements = (words.size() - 1 - count) / size;
        if (words.get(count).equals("" + elements)) {
          List<String> counted = new ArrayList<>(command);
          counted.set(count, "" + (elements + MANY));
          commands.add(counted);
        }
      }
      commands.add(command);
    }
    return commands;
  }

  /** Leaves out numbers, stream ids, keywords, JSON paths and the variables of a case. */
  private static boolean isText(String word) {
    return !word.matches("[-+*.\\d]+|[A-Z]{2,}|\\$.*");
  }

  /** A JSON string stays one. */
  private static String lengthened(String word, String suffix) {
    return word.endsWith("\"")
        ? word.substring(0, word.length() - 1) + suffix + '"'
        : word + suffix;
  }
}
