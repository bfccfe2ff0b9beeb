package io.miniredis.server.command.server;

import java.util.ArrayList;
import java.util.List;

/**
 * A node of a parsed usage line, in the notation of redis.io's command pages: {@code [optional]},
 * {@code <one | other>}, {@code key [key ...]}.
 */
sealed interface UsageNode {
  /** A name in lower case, or a literal token. */
  record Word(String text) implements UsageNode {
    boolean isToken() {
      return text.chars().noneMatch(Character::isLowerCase);
    }
  }

  /** Brackets with their alternatives, each a sequence. */
  record Group(boolean optional, List<List<UsageNode>> alternatives) implements UsageNode {}

  /** Repeats the arguments before it, any number of times: {@code [... ...]}. */
  record Repetition(Group what) implements UsageNode {
    /** Whether this node repeats the given ones. */
    boolean repeats(List<UsageNode> nodes) {
      return what.alternatives().size() == 1 && what.alternatives().get(0).equals(nodes);
    }
  }

  /**
   * Parses a usage line.
   *
   * @throws IllegalArgumentException if its brackets are unbalanced
   */
  static List<UsageNode> parse(String usage) {
    return new Reader(usage).all();
  }

  /** Parses the words of a line. */
  final class Reader {
    private static final Word DOTS = new Word("...");

    private final String usage;
    private final String[] words;
    private int at;

    private Reader(String usage) {
      this.usage = usage;
      this.words = usage.replaceAll("([\\[\\]<>|])", " $1 ").strip().split("\\s+");
    }

    private List<UsageNode> all() {
      if (usage.isBlank()) {
        return List.of();
      }
      List<UsageNode> nodes = sequence();
      if (at < words.length) {
        throw new IllegalArgumentException("unexpected " + words[at] + " in: " + usage);
      }
      return nodes;
    }

    private List<UsageNode> sequence() {
      List<UsageNode> nodes = new ArrayList<>();
      while (at < words.length) {
        switch (words[at]) {
          case "]", ">", "|" -> {
            return nodes;
          }
          case "[" -> nodes.add(bracket("]"));
          case "<" -> nodes.add(bracket(">"));
          default -> nodes.add(new Word(words[at++]));
        }
      }
      return nodes;
    }

    private UsageNode bracket(String closing) {
      List<List<UsageNode>> alternatives = new ArrayList<>();
      do {
        at++;
        alternatives.add(sequence());
      } while (at < words.length && words[at].equals("|"));
      if (at == words.length || !words[at].equals(closing)) {
        throw new IllegalArgumentException("no " + closing + " in: " + usage);
      }
      at++;
      boolean again = alternatives.getLast().removeIf(DOTS::equals);
      Group group = new Group(closing.equals("]"), alternatives);
      return again ? new Repetition(group) : group;
    }
  }
}
