package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.testserver.journal.ReplySummary;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Lists the keys of a server with their types and times to live, for the report of a test. */
final class KeyListing {
  private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");
  private static final int MAX_SHOWN_KEYS = 50;
  private static final int MAX_SCANNED_KEYS = 1000;

  private final BiFunction<Integer, List<byte[]>, Reply> commands;

  /**
   * @param commands runs a command in a database
   */
  KeyListing(BiFunction<Integer, List<byte[]>, Reply> commands) {
    this.commands = commands;
  }

  /** Returns the lines, or the reason why a stopped, busy or paused server lists nothing. */
  String text() {
    try {
      String info = requireNonNull(run(0, "INFO", bytes("keyspace")).text());
      List<String> databases = DATABASE.matcher(info).results().map(this::database).toList();
      return databases.isEmpty() ? "No keys." : String.join("\n", databases);
    } catch (CommandException | IllegalStateException e) {
      return "The keys cannot be read: " + e.getMessage();
    }
  }

  private String database(MatchResult figures) {
    int database = Integer.parseInt(figures.group(1));
    long size = Long.parseLong(figures.group(2));
    StringBuilder text = new StringBuilder("Keys of database " + database + ":");
    scan(database).stream()
        .limit(MAX_SHOWN_KEYS)
        .forEach(key -> text.append("\n  ").append(describe(database, key)));
    return text + (size > MAX_SHOWN_KEYS ? "\n  (" + (size - MAX_SHOWN_KEYS) + " more)" : "");
  }

  private SortedSet<byte[]> scan(int database) {
    SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    String cursor = "0";
    do {
      List<Reply> step = run(database, "SCAN", bytes(cursor)).list();
      step.get(1).list().forEach(key -> keys.add(requireNonNull(key.bytes())));
      cursor = requireNonNull(step.get(0).text());
    } while (!cursor.equals("0") && keys.size() < MAX_SCANNED_KEYS);
    return keys;
  }

  private String describe(int database, byte[] key) {
    long millis = run(database, "PTTL", key).number();
    return JournalEntry.shortened(ReplySummary.word(key))
        + " ("
        + run(database, "TYPE", key).text()
        + (millis < 0 ? ")" : ", expires in " + millis + " ms)");
  }

  private Reply run(int database, String command, byte[] argument) {
    return commands.apply(database, List.of(bytes(command), argument));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
