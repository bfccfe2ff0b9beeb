package io.miniredis.server.testserver.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.value.bytes.GlobPattern;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Matches the first words of a command in the journal. The public {@code Journal} describes the
 * syntax.
 */
final class CommandPattern implements Predicate<RecordedCommand> {
  private final String text;
  private final List<String> globs; // one byte per character, as the recorded words
  private final boolean allowsKeys;

  /**
   * @throws IllegalArgumentException if no valid command can match: "never" would always hold
   */
  CommandPattern(String text, CommandTable commands) {
    this.text = text;
    globs = split(text);
    if (globs.get(0).equals("*")) {
      allowsKeys = true;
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
              + "' has more arguments than its command. Quote an argument with a space");
    }
    allowsKeys = named.stream().anyMatch(row -> row.spec().hasKeys() || row.subcommands() != null);
  }

  /** Splits as an inline command is split. A line of a report loses its client and its reply. */
  private static List<String> split(String text) {
    String line = text.strip().replaceFirst("^\\[(client \\d+|\\S+)(, [a-z\\d ]+)*] ", "");
    List<String> words = null;
    for (int end = line.indexOf(" -> ");
        words == null && end >= 0;
        end = line.indexOf(" -> ", end + 1)) {
      words = ArgumentSplitter.split(SurrogateEscape.encode(line.substring(0, end)));
    }
    words = words == null ? ArgumentSplitter.split(SurrogateEscape.encode(line)) : words;
    if (words == null) {
      throw new IllegalArgumentException(
          "the pattern '"
              + text
              + "' has unbalanced quotes. Quote as for redis-cli: SET k '{\"a\": 1}'");
    }
    return words.isEmpty() ? List.of("") : words.stream().map(CommandPattern::raw).toList();
  }

  private static String raw(String text) {
    return new String(SurrogateEscape.encode(text), ISO_8859_1);
  }

  /** Whether any command that it names has keys. */
  boolean allowsKeys() {
    return allowsKeys;
  }

  /** The commands or subcommands of a table that the words from an index on can name. */
  private Stream<CommandTable.Row> named(CommandTable table, int index) {
    String glob = globs.get(index);
    byte[] name = glob.getBytes(ISO_8859_1);
    Stream<CommandTable.Row> rows =
        isGlob(glob)
            ? table.rows().stream().filter(row -> matches(glob, lastWord(row), true))
            : Stream.ofNullable(table.find(name, 0, name.length));
    return rows.flatMap(row -> {
      CommandTable subcommands = row.subcommands();
      return subcommands == null || index + 1 == globs.size()
          ? Stream.of(row)
          : named(subcommands, index + 1);
    });
  }

  private static String lastWord(CommandTable.Row row) {
    String name = row.spec().name();
    return name.substring(name.indexOf(' ') + 1);
  }

  private static boolean isGlob(String word) {
    return word.matches(".*[*?\\[].*");
  }

  /** Whether a command has the pattern's name, whatever its arguments. */
  boolean matchesName(RecordedCommand entry) {
    return matchesWords(entry, Math.min(globs.size(), entry.nameWords()));
  }

  /**
   * @throws IllegalArgumentException if the answer depends on a password, or on what was cut
   */
  @Override
  public boolean test(RecordedCommand entry) {
    return globs.equals(entry.shownWords()) || matchesWords(entry, globs.size());
  }

  private boolean matchesWords(RecordedCommand command, int words) {
    boolean isNamed = !isGlob(globs.get(0));
    if (command.handshake() && !isNamed) {
      return false;
    }
    Match result = Match.YES;
    for (int i = 0; i < words; i++) {
      boolean anyCase = i < command.nameWords() || globs.get(i).matches("[A-Z]+");
      Match match = match(globs.get(i), command, i, anyCase);
      if (match == Match.NO || (match == Match.REDACTED && !isNamed)) {
        return false;
      }
      result = match == Match.YES ? result : match;
    }
    if (result == Match.REDACTED) {
      throw new IllegalArgumentException(
          "the pattern '" + text + "' names an argument that the journal redacts. Write * for it");
    }
    if (result == Match.CUT) {
      throw undecided(text, command);
    }
    return true;
  }

  /**
   * Whether any key of a command matches a glob.
   *
   * @throws IllegalArgumentException if the answer depends on what was cut
   */
  static boolean matchesKey(String glob, RecordedCommand command) {
    String raw = raw(glob);
    List<Match> keys =
        command.keyIndexes().stream().map(i -> match(raw, command, i, false)).toList();
    if (!keys.contains(Match.YES) && keys.contains(Match.CUT)) {
      throw undecided(glob, command);
    }
    return keys.contains(Match.YES);
  }

  static boolean matchesClient(String glob, String name) {
    return matches(raw(glob), raw(name), false);
  }

  private static IllegalArgumentException undecided(String pattern, RecordedCommand command) {
    return new IllegalArgumentException(
        "the pattern '"
            + pattern
            + "' may match a part that the journal has cut: it keeps 4 KiB of an argument, and"
            + " 64 KiB of a command. Narrow the pattern, or check the stored data instead:\n  "
            + command);
  }

  /** The answer for one word, or the reason why there is none. */
  private enum Match {
    YES,
    NO,
    REDACTED,
    CUT
  }

  private static Match match(String glob, RecordedCommand command, int index, boolean anyCase) {
    if (command.isCut(index)) {
      return index > command.keptWords()
          ? Match.CUT
          : matchBeginning(glob, command.keptPart(index), anyCase);
    }
    if (index >= command.words().size()) {
      return Match.NO;
    }
    String word = command.words().get(index);
    if (word.equals(RecordedCommand.REDACTED) && !glob.equals("*") && !glob.equals(word)) {
      return Match.REDACTED;
    }
    return matches(glob, word, anyCase) ? Match.YES : Match.NO;
  }

  /**
   * Decides for a word of which only the beginning is known, if any ending gives the same answer.
   */
  private static Match matchBeginning(String glob, String kept, boolean anyCase) {
    if (glob.endsWith("*") && !glob.endsWith("\\*") && matches(glob, kept, anyCase)) {
      return Match.YES;
    }
    int literal = Math.min(glob.split("[*?\\[\\\\]", 2)[0].length(), kept.length());
    boolean isTooShort = !glob.contains("*") && glob.length() < kept.length();
    return isTooShort || !glob.regionMatches(anyCase, 0, kept, 0, literal) ? Match.NO : Match.CUT;
  }

  /** A word also matches itself, although {@code [1,2]} is another glob. */
  private static boolean matches(String glob, String word, boolean anyCase) {
    return glob.equals(word)
        || GlobPattern.matches(
            glob.getBytes(ISO_8859_1),
            0,
            glob.length(),
            word.getBytes(ISO_8859_1),
            0,
            word.length(),
            anyCase);
  }
}
