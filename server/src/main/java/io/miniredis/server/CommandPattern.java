package io.miniredis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.testserver.journal.RecordedCommand;
import io.miniredis.server.value.bytes.GlobPattern;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Matches the first words of a command in a {@link Journal}, which describes the syntax. */
final class CommandPattern implements Predicate<JournalEntry> {
  private final String text;
  private final List<String> globs;

  /**
   * @throws IllegalArgumentException if no valid command can match: "never" would always hold
   */
  CommandPattern(String text, CommandTable commands) {
    this.text = text;
    globs = List.of(text.strip().split("\\s+"));
    if (globs.get(0).equals("*")) {
      return; // without building all commands
    }
    List<CommandTable.Row> named = named(commands, 0).toList();
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          "the pattern '" + text + "' names no command. For a key, put the command or * before it");
    }
    if (named.stream()
        .noneMatch(row -> row.spec().arity() < 0 || row.spec().arity() >= globs.size())) {
      throw new IllegalArgumentException(
          "the pattern '"
              + text
              + "' has more arguments than its command. Write ? for a space in one");
    }
  }

  /** The commands or subcommands of a table that the words from an index on can name. */
  private Stream<CommandTable.Row> named(CommandTable table, int index) {
    String glob = globs.get(index);
    byte[] name = glob.getBytes(UTF_8);
    Stream<CommandTable.Row> rows =
        isGlob(glob)
            ? table.rows().stream().filter(row -> matches(glob, lastWord(row), true))
            : Stream.ofNullable(table.find(name, 0, name.length));
    return rows.flatMap(
        row -> {
          CommandTable subcommands = row.subcommands();
          return subcommands == null || index + 1 == globs.size()
              ? Stream.of(row)
              : named(subcommands, index + 1);
        });
  }

  private static byte[] lastWord(CommandTable.Row row) {
    String name = row.spec().name();
    return name.substring(name.indexOf(' ') + 1).getBytes(UTF_8);
  }

  private static boolean isGlob(String word) {
    return word.matches(".*[*?\\[].*");
  }

  /** Whether a command has the pattern's name, whatever its arguments. */
  boolean matchesName(JournalEntry entry) {
    return matches(entry.recorded(), Math.min(globs.size(), entry.recorded().nameWords()));
  }

  /**
   * @throws IllegalArgumentException if the answer depends on a password
   */
  @Override
  public boolean test(JournalEntry entry) {
    return matches(entry.recorded(), globs.size());
  }

  private boolean matches(RecordedCommand command, int words) {
    boolean isNamed = !isGlob(globs.get(0));
    if (command.words().size() < words || (command.handshake() && !isNamed)) {
      return false;
    }
    boolean isUndecided = false;
    for (int i = 0; i < words; i++) {
      String word = command.words().get(i);
      boolean anyCase = i < command.nameWords() || globs.get(i).matches("[A-Z]+");
      if (!matches(globs.get(i), word.getBytes(ISO_8859_1), anyCase)) {
        if (!isNamed || !word.equals(RecordedCommand.REDACTED)) {
          return false;
        }
        isUndecided = true;
      }
    }
    if (isUndecided) {
      throw new IllegalArgumentException(
          "the pattern '" + text + "' names an argument that the journal redacts. Write * for it");
    }
    return true;
  }

  static boolean matches(String glob, byte[] word, boolean anyCase) {
    byte[] pattern = glob.getBytes(UTF_8);
    return GlobPattern.matches(pattern, 0, pattern.length, word, 0, word.length, anyCase);
  }
}
