package io.miniredis.server;

import static java.util.stream.Collectors.joining;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.testserver.journal.CommandJournal;
import io.miniredis.server.testserver.usage.ClientUsage;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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
 * arguments, quoted as for redis-cli. Each word matches itself, and is a glob pattern as KEYS takes
 * it. A line of a failure report is a pattern for its command. Names, and words of capital letters
 * alone such as {@code NX}, match in any case. All methods throw {@link IllegalArgumentException}
 * for a pattern that could never match: its first word names no command, it has more arguments than
 * that takes, or it spells out a password. They also do if the answer depends on a part of a long
 * command that the journal has {@linkplain JournalEntry#arguments cut}.
 *
 * <p>The <i>handshake</i> with which a client sets up a connection (HELLO, AUTH, SELECT, CLIENT
 * SETNAME, SETINFO and the like) is visible only to a pattern that begins with the name of such a
 * command. A command of it that fails is an ordinary entry, unless clients ignore its reply.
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
  private final ClientUsage usage;
  private final String scope; // for messages
  private final Predicate<JournalEntry> filter;
  private final List<String> clientPatterns;
  private final boolean needsKey;

  private Journal(
      CommandJournal journal,
      CommandTable commands,
      ClientUsage usage,
      String scope,
      Predicate<JournalEntry> filter,
      List<String> clientPatterns,
      boolean needsKey) {
    this.usage = usage;
    this.needsKey = needsKey;
    this.clientPatterns = clientPatterns;
    this.journal = journal;
    this.commands = commands;
    this.scope = scope;
    this.filter = filter;
  }

  static Journal of(@Nullable CommandJournal journal, CommandTable commands, ClientUsage usage) {
    if (journal == null) {
      throw new IllegalStateException(
          "the journal is off: call journal() on the builder, or set journal-max-len");
    }
    return new Journal(journal, commands, usage, "", entry -> true, List.of(), false);
  }

  /** Returns the view of one node of a cluster. */
  Journal node(Predicate<String> runIds) {
    return only(" on this node", entry -> runIds.test(entry.recorded().runId()));
  }

  /** Returns a view of the commands of clients whose name (CLIENT SETNAME) matches a glob. */
  public Journal client(String namePattern) {
    return new Journal(
        journal,
        commands,
        usage,
        scope + " from client " + namePattern,
        filter.and(entry -> CommandPattern.matchesClient(namePattern, entry.clientName())),
        Stream.concat(clientPatterns.stream(), Stream.of(namePattern)).toList(),
        needsKey);
  }

  /**
   * Returns a view of the commands that have a key, in any position, that matches a glob: {@code
   * key("session:*").assertNever("*")}. Commands that name no key, such as FLUSHALL or SCAN, are
   * not in it, and a pattern for one is refused.
   */
  public Journal key(String keyPattern) {
    return new Journal(
        journal,
        commands,
        usage,
        scope + " on key " + keyPattern,
        filter.and(entry -> CommandPattern.matchesKey(keyPattern, entry.recorded())),
        clientPatterns,
        true);
  }

  /**
   * Returns a view of the commands that meet a condition, such as {@code JournalEntry::isError}.
   */
  public Journal where(Predicate<JournalEntry> condition) {
    return only(" with the given condition", condition);
  }

  private Journal only(String words, Predicate<JournalEntry> condition) {
    return new Journal(
        journal, commands, usage, scope + words, filter.and(condition), clientPatterns, needsKey);
  }

  /**
   * The commands, the oldest first, without handshakes.
   *
   * @throws AssertionError if no client has ever had the name of this {@linkplain #client view}
   */
  public List<JournalEntry> entries() {
    requireKnownClients("Expected commands" + scope);
    return withoutHandshakes(entries(journal.contents()));
  }

  /** The commands that match a pattern: see {@link #entries()}. */
  public List<JournalEntry> entries(String pattern) {
    requireKnownClients("Expected commands" + scope);
    return entries(journal.contents()).stream().filter(parse(pattern)).toList();
  }

  private List<JournalEntry> entries(CommandJournal.Contents contents) {
    return contents.commands().stream().map(JournalEntry::new).filter(filter).toList();
  }

  private static List<JournalEntry> withoutHandshakes(List<JournalEntry> entries) {
    return entries.stream().filter(entry -> !entry.recorded().handshake()).toList();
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
   * @throws AssertionError also if the journal has {@linkplain #dropped dropped} commands, or if no
   *     client has ever {@linkplain MiniRedis#assertUsed connected}, or had the name of this
   *     {@linkplain #client view}
   */
  public void assertNever(String pattern) {
    assertCount(0, pattern);
  }

  /**
   * Asserts that exactly this many commands match a pattern.
   *
   * @throws AssertionError also if the journal has {@linkplain #dropped dropped} commands
   */
  public void assertCount(int expected, String pattern) {
    if (expected < 0) {
      throw new IllegalArgumentException("the count must not be negative, was " + expected);
    }
    CommandPattern wanted = parse(pattern);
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
    requireUse(claim);
    requireKnownClients(claim);
    if (found.size() < expected) {
      List<JournalEntry> similar = all.stream().filter(wanted::matchesName).toList();
      throw new AssertionError(
          claim
              + (found.isEmpty()
                  ? ", but did not find it"
                  : ", but found it " + times(found.size()))
              + (similar.isEmpty()
                  ? ". The last commands:" + lines(withoutHandshakes(all))
                  : ". Commands of that name:" + lines(similar)));
    }
  }

  private CommandPattern parse(String text) {
    CommandPattern pattern = new CommandPattern(text, commands);
    if (needsKey && !pattern.allowsKeys()) {
      throw new IllegalArgumentException(
          "the pattern '" + text + "' names no command with keys, so it cannot match" + scope);
    }
    return pattern;
  }

  private void requireUse(String claim) {
    if (usage.isMissing()) {
      throw new AssertionError(
          claim + ", but no client has ever connected to the test server." + ClientUsage.ADVICE);
    }
  }

  /** The view of a misspelled name is empty, so "never" would always hold. */
  private void requireKnownClients(String claim) {
    Set<String> names = journal.clientNames();
    for (String pattern : clientPatterns) {
      if (names != null
          && !CommandPattern.matchesClient(pattern, "")
          && names.stream().noneMatch(name -> CommandPattern.matchesClient(pattern, name))) {
        throw new AssertionError(
            claim
                + ", but no client has had such a name. The names so far (CLIENT SETNAME): "
                + names.stream().sorted().limit(MAX_SHOWN_COMMANDS).toList());
      }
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
    List<CommandPattern> patterns = texts.stream().map(text -> parse(text)).toList();
    CommandJournal.Contents contents = journal.contents();
    List<JournalEntry> all = entries(contents);
    int found = 0;
    for (JournalEntry entry : all) {
      found += found < patterns.size() && patterns.get(found).test(entry) ? 1 : 0;
    }
    if (found < patterns.size()) {
      requireUse("Expected '" + texts.get(found) + "'" + scope);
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
                  ? "The last commands:" + lines(withoutHandshakes(all))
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
    return "Last commands" + scope + ":" + lines(withoutHandshakes(entries(journal.contents())));
  }
}
