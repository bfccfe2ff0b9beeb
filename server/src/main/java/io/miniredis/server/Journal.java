package io.miniredis.server;

import io.miniredis.server.testserver.journal.JournalView;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
  public static final int DEFAULT_LENGTH = JournalView.DEFAULT_LENGTH;

  private final JournalView view;

  Journal(JournalView view) {
    this.view = view;
  }

  /** Returns a view of the commands of clients whose name (CLIENT SETNAME) matches a glob. */
  public Journal client(String namePattern) {
    return new Journal(view.client(namePattern));
  }

  /**
   * Returns a view of the commands that have a key, in any position, that matches a glob: {@code
   * key("session:*").assertNever("*")}. Commands that name no key, such as FLUSHALL or SCAN, are
   * not in it, and a pattern for one is refused.
   */
  public Journal key(String keyPattern) {
    return new Journal(view.key(keyPattern));
  }

  /**
   * Returns a view of the commands that meet a condition, such as {@code JournalEntry::isError}.
   */
  public Journal where(Predicate<JournalEntry> condition) {
    return new Journal(view.where(command -> condition.test(new JournalEntry(command))));
  }

  /** The commands, the oldest first, without handshakes. */
  public List<JournalEntry> entries() {
    return view.entries().stream().map(JournalEntry::new).toList();
  }

  /** The commands that match a pattern: see {@link #entries()}. */
  public List<JournalEntry> entries(String pattern) {
    return view.entries(pattern).stream().map(JournalEntry::new).toList();
  }

  /** The number of old commands that the journal has dropped to stay within its bounds. */
  public long dropped() {
    return view.dropped();
  }

  /** Empties the whole journal, also through a view. A reset of the server does so too. */
  public void clear() {
    view.clear();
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
   * Asserts that exactly this many commands match a pattern.
   *
   * @throws AssertionError also if the journal has {@linkplain #dropped dropped} commands
   */
  public void assertCount(int expected, String pattern) {
    view.assertCount(expected, pattern);
  }

  /**
   * Asserts that commands match the patterns in this order. Other commands may come before, between
   * and after them.
   *
   * @throws AssertionError with the first pattern that is missing
   */
  public void assertOrder(String first, String... others) {
    view.assertOrder(Stream.concat(Stream.of(first), Stream.of(others)).toList());
  }

  /** The last 20 commands, one on each line. */
  @Override
  public String toString() {
    return view.toString();
  }
}
