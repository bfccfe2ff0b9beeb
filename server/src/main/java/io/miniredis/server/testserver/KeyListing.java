package io.miniredis.server.testserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.testserver.journal.RecordedCommand;
import io.miniredis.server.testserver.journal.ReplySummary;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Lists the keys of a server with their types and times to live, for the report of a test. */
final class KeyListing {
  private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");
  private static final int MAX_SHOWN_KEYS = 50;
  private static final int MAX_SCANNED_KEYS = 1000;

  private final TestSupport server;

  KeyListing(TestSupport server) {
    this.server = server;
  }

  /** Returns the lines, or the reason why a stopped, busy or paused server lists nothing. */
  String text() {
    try {
      String info = string(run(0, "INFO", bytes("keyspace")));
      List<String> databases = DATABASE.matcher(info).results().map(this::database).toList();
      return databases.isEmpty() ? "No keys." : String.join("\n", databases);
    } catch (IllegalStateException e) {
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
      List<?> step = (List<?>) run(database, "SCAN", bytes(cursor));
      ((List<?>) step.get(1)).forEach(key -> keys.add((byte[]) key));
      cursor = string(step.get(0));
    } while (!cursor.equals("0") && keys.size() < MAX_SCANNED_KEYS);
    return keys;
  }

  private String describe(int database, byte[] key) {
    long millis = (Long) run(database, "PTTL", key);
    return RecordedCommand.abbreviate(ReplySummary.word(key))
        + " ("
        + string(run(database, "TYPE", key))
        + (millis < 0 ? ")" : ", expires in " + millis + " ms)");
  }

  private Object run(int database, String command, byte[] argument) {
    Object reply = server.execute(database, List.of(bytes(command), argument));
    if (reply instanceof ReplyParser.ErrorReply error) {
      throw new IllegalStateException(error.message());
    }
    return requireNonNull(reply);
  }

  private static String string(Object reply) {
    return new String((byte[]) reply, UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
