package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.journal.CommandJournal;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that clients have sent, in the order of their arrival, with assertions on them:
 *
 * <pre>{@code
 * server.journal().assertCount(1, "GET price:*");
 * server.journal().assertNever("KEYS");
 * server.journal().client("checkout").assertOrder("WATCH stock", "MULTI", "EXEC");
 * }</pre>
 *
 * <p>A <i>pattern</i> is the beginning of a command: its name, and any number of its first
 * arguments, with blanks between them. Each word is a glob pattern as KEYS takes it. Names, and
 * words of capital letters alone such as {@code NX}, match in any case. All methods throw {@link
 * IllegalArgumentException} for a pattern whose name is no command.
 *
 * <p>The journal also has refused and blocked commands, and those of transactions and scripts. It
 * lacks those of {@link MiniRedis#execute}. A command is there before its client has the reply.
 *
 * <p>This object is a live view, and thread-safe.
 */
public final class Journal {
  /** The number of commands that a journal keeps by default. */
  public static final int DEFAULT_LENGTH = 10_000;

  private static final int MAX_SHOWN_COMMANDS = 20;

  private final CommandJournal journal;
  private final CommandTable commands;
  private final String scope; // for messages
  private final Predicate<JournalEntry> filter;

  private Journal(
      CommandJournal journal, CommandTable commands, String scope, Predicate<JournalEntry> filter) {
    this.journal = journal;
    this.commands = commands;
    this.scope = scope;
    this.filter = filter;
  }

  static Journal of(@Nullable CommandJournal journal, CommandTable commands) {
    if (journal == null) {
      throw new IllegalStateException(
          "the journal is off: call journal() on the builder, or set journal-max-len");
    }
    return new Journal(journal, commands, "", entry -> true);
  }

  /** Returns the view of one node of a cluster. */
  Journal node(String runId) {
    return only(" on this node", entry -> entry.recorded().runId().equals(runId));
  }

  /** Returns a view of the commands of clients whose name (CLIENT SETNAME) matches a glob. */
  public Journal client(String namePattern) {
    return only(
        " from client " + namePattern,
        entry -> CommandPattern.matches(namePattern, entry.clientName().getBytes(UTF_8), false));
  }

  /**
   * Returns a view of the commands that meet a condition, such as {@code JournalEntry::isError}.
   */
  public Journal where(Predicate<JournalEntry> condition) {
    return only(" with the given condition", condition);
  }

  private Journal only(String words, Predicate<JournalEntry> condition) {
    return new Journal(journal, commands, scope + words, filter.and(condition));
  }

  /** The commands, the oldest first. */
  public List<JournalEntry> entries() {
    return entries(journal.contents());
  }

  /** The commands that match a pattern, the oldest first. */
  public List<JournalEntry> entries(String pattern) {
    return entries().stream().filter(new CommandPattern(pattern, commands)).toList();
  }

  private List<JournalEntry> entries(CommandJournal.Contents contents) {
    return contents.commands().stream().map(JournalEntry::new).filter(filter).toList();
  }

  /** The number of old commands that the journal has dropped to stay within its bounds. */
  public long dropped() {
    return journal.contents().dropped();
  }

  /** Empties the whole journal, also through a view. A reset of the server does so too. */
  public void clear() {
    journal.clear();
  }

  /**
   * Asserts that no command matches a pattern.
   *
   * @throws AssertionError also if the journal has {@linkplain #dropped dropped} commands
   */
  public void assertNever(String pattern) {
    assertCount(0, pattern);
  }

  /**
   * Asserts that exactly so many commands match a pattern.
   *
   * @throws AssertionError also if the journal has {@linkplain #dropped dropped} commands
   */
  public void assertCount(int expected, String pattern) {
    if (expected < 0) {
      throw new IllegalArgumentException("the count must not be negative, was " + expected);
    }
    CommandPattern wanted = new CommandPattern(pattern, commands);
    CommandJournal.Contents contents = journal.contents();
    List<JournalEntry> all = entries(contents);
    List<JournalEntry> found = all.stream().filter(wanted).toList();
    String claim = "Expected '" + pattern + "'" + scope + " " + times(expected);
    if (found.size() > expected) {
      throw new AssertionError(
          claim + ", but found it " + times(found.size()) + ":" + lines(found));
    }
    if (contents.dropped() > 0) {
      throw new AssertionError(claim + ", but cannot count it." + incompleteness(contents));
    }
    if (found.size() < expected) {
      List<JournalEntry> similar = all.stream().filter(wanted::matchesName).toList();
      throw new AssertionError(
          claim
              + (found.isEmpty()
                  ? ", but did not find it"
                  : ", but found it " + times(found.size()))
              + (similar.isEmpty()
                  ? ". The last commands:" + lines(all)
                  : ". Commands of that name:" + lines(similar)));
    }
  }

  /**
   * Asserts that commands match the patterns in this order. Other commands may come before, between
   * and after them.
   *
   * @throws AssertionError with the first pattern that is missing
   */
  public void assertOrder(String first, String... others) {
    List<String> texts = Stream.concat(Stream.of(first), Stream.of(others)).toList();
    List<CommandPattern> patterns =
        texts.stream().map(text -> new CommandPattern(text, commands)).toList();
    CommandJournal.Contents contents = journal.contents();
    List<JournalEntry> all = entries(contents);
    int found = 0;
    for (JournalEntry entry : all) {
      found += found < patterns.size() && patterns.get(found).test(entry) ? 1 : 0;
    }
    if (found < patterns.size()) {
      List<JournalEntry> similar =
          all.stream().filter(e -> patterns.stream().anyMatch(p -> p.matchesName(e))).toList();
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "Expected the order %s%s, but found no '%s'%s.%s %s",
              texts.stream().collect(joining("', '", "'", "'")),
              scope,
              texts.get(found),
              found == 0 ? "" : " after '" + texts.get(found - 1) + "'",
              incompleteness(contents),
              similar.isEmpty()
                  ? "The last commands:" + lines(all)
                  : "Commands of these names:" + lines(similar)));
    }
  }

  private static String times(int count) {
    return count == 0 ? "never" : count == 1 ? "once" : count + " times";
  }

  private static String incompleteness(CommandJournal.Contents contents) {
    return contents.dropped() == 0
        ? ""
        : " The journal has dropped its oldest "
            + contents.dropped()
            + " commands: clear() it earlier, or raise journal-max-len and journal-max-bytes.";
  }

  private static String lines(List<JournalEntry> entries) {
    int hidden = Math.max(0, entries.size() - MAX_SHOWN_COMMANDS);
    return (entries.isEmpty() ? "\n  (none)" : hidden > 0 ? "\n  (" + hidden + " earlier)" : "")
        + entries.stream().skip(hidden).map(entry -> "\n  " + entry).collect(joining());
  }

  /** The last 20 commands, one on each line. */
  @Override
  public String toString() {
    return "Last commands" + scope + ":" + lines(entries());
  }
}
