package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import io.miniredis.console.http.RequestMemory;
import io.miniredis.server.console.ConsolePermissions;
import io.miniredis.server.console.ConsoleServer;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.testserver.journal.RecordedCommand;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The lists that follow the server's traffic, with only the entries that the user may observe. */
final class LiveLists {
  private static final int MAX_ENTRIES = 200;
  private static final int MAX_BATCH_BYTES = 2 << 20;
  private static final int MAX_WORDS = 32;
  private static final int MAX_WORD_BYTES = 512;
  private static final int OBJECT_BYTES = 48;
  private static final long BATCH_MILLIS = 200;
  private static final Pattern NOTIFICATION =
      Pattern.compile("__key(space|event)@\\d+__:(.*)", Pattern.DOTALL);

  private interface Filter {
    /** Null for a message that is not shown. */
    @Nullable Object toEntry(RespValue message) throws IOException;
  }

  private LiveLists() {}

  /** Streams the commands of MONITOR that contain {@code text}. */
  static void monitor(UserRequest request) throws IOException {
    request.requirePermission("MONITOR");
    UserClient client = request.client().clientFor(List.of("MONITOR"));
    client.require("MONITOR");
    String text = request.parameters().text("text");
    request.exchange().emit(Map.of("entries", List.of(), "skipped", 0));
    follow(
        request,
        client,
        line -> {
          MonitorEntry entry = MonitorEntry.parse(line.text());
          boolean isCut =
              line.text().length() >= RespReader.MAX_STRING_BYTES; // hides which words are keys
          if (entry == null
              || (isCut && !request.permissions().mayReadAllKeys())
              || ViewAddress.matches(entry.client())
              || !contains(entry.command(), text)
              || !request.permissions().mayObserve(entry.command())) {
            return null;
          }
          return Map.of(
              "time",
              entry.millis(),
              "database",
              entry.database(),
              "client",
              entry.client(),
              "command",
              shortened(entry.command()));
        });
  }

  /**
   * Streams the messages of the channels that match {@code pattern}, or those of one {@code
   * channel}. The first event says whether it also {@code coversShardChannel} of that name.
   */
  static void subscribe(UserRequest request) throws IOException {
    boolean isPattern = request.parameters().has("pattern");
    String name = request.parameters().text(isPattern ? "pattern" : "channel");
    List<String> subscribe = List.of(isPattern ? "PSUBSCRIBE" : "SUBSCRIBE", name);
    List<String> toShard = List.of("SSUBSCRIBE", name);
    // PUBLISH reaches every node, SPUBLISH only the name's shard, and a notification no other node.
    boolean coversShardChannel =
        !isPattern
            && !NOTIFICATION.matcher(name).matches()
            && request.permissions().mayRun(toShard);
    UserClient client =
        request.client().clientFor(coversShardChannel ? List.of("TYPE", name) : subscribe);
    client.call(subscribe).orRefuse();
    if (coversShardChannel) {
      client.send(List.of(toShard)); // messages may come before its reply
    } else {
      confirm(request, false);
    }
    follow(
        request,
        client,
        push -> {
          List<String> words = push.texts();
          if (push.isError() || words.get(0).equals("ssubscribe")) {
            confirm(request, !push.isError());
            return null;
          }
          if (words.get(0).equals("sunsubscribe")) {
            throw new Refusal(503, "The channel has moved to another shard.");
          }
          String channel = words.get(words.size() - 2);
          RespValue message = push.get(words.size() - 1);
          return mayObserve(request.permissions(), channel, message.text())
              ? Map.of(
                  "channel", shortened(channel), "message", Objects.requireNonNull(message.plain()))
              : null;
        });
  }

  private static void confirm(UserRequest request, boolean coversShardChannel) throws IOException {
    request
        .exchange()
        .emit(Map.of("entries", List.of(), "skipped", 0, "coversShardChannel", coversShardChannel));
  }

  /** The server's own channels, such as those of keyspace notifications, name keys. */
  private static boolean mayObserve(
      ConsolePermissions permissions, String channel, String message) {
    Matcher notification = NOTIFICATION.matcher(channel);
    if (notification.matches()) {
      return permissions.mayRead(
          notification.group(1).equals("space") ? notification.group(2) : message);
    }
    return !channel.startsWith("__") || permissions.mayReadAllKeys();
  }

  /** Sends the newest entries in batches, with the number of those that were skipped. */
  private static void follow(UserRequest request, UserClient client, Filter filter)
      throws IOException {
    RequestMemory.Share memory = request.exchange().memory().newShare();
    Ticker ticker = request.exchange().ticker();
    while (true) {
      Deque<Object> entries = new ArrayDeque<>();
      long bytes = 0;
      memory.resize(0);
      long skipped = 0;
      long end = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(BATCH_MILLIS);
      while (ticker.nanos() - end < 0) {
        RespValue message = client.poll(BATCH_MILLIS);
        Object entry = message == null ? null : filter.toEntry(message);
        if (entry != null) {
          entries.add(entry);
          bytes += heapOf(entry);
          while (entries.size() > MAX_ENTRIES || bytes > MAX_BATCH_BYTES) {
            bytes -= heapOf(entries.remove());
            skipped++;
          }
          memory.resize(bytes);
        }
      }
      if (entries.isEmpty()) {
        request.exchange().keepAlive();
      } else {
        request.exchange().emit(Map.of("entries", List.copyOf(entries), "skipped", skipped));
      }
    }
  }

  /** The approximate heap of an entry, or of a part of it. */
  private static long heapOf(Object value) {
    if (value instanceof Map<?, ?> map) {
      return heapOf(map.values());
    }
    if (value instanceof Collection<?> parts) {
      return OBJECT_BYTES + parts.stream().mapToLong(LiveLists::heapOf).sum();
    }
    return OBJECT_BYTES + (value instanceof String text ? text.length() : 0);
  }

  /**
   * Replies with the newest commands of the journal that contain {@code text}. The journal shows
   * what MONITOR shows, so it needs that permission. Replies may name any key, so only a user who
   * may read all keys gets them.
   */
  static void journal(UserRequest request, ConsoleServer server) throws IOException {
    request.requirePermission("MONITOR");
    List<RecordedCommand> journal = server.journal();
    if (journal == null) {
      request.exchange().reply(Map.of());
      return;
    }
    String text = request.parameters().text("text");
    boolean withReplies = request.permissions().mayReadAllKeys();
    List<Object> entries = new ArrayList<>();
    for (int i = journal.size() - 1; i >= 0 && entries.size() < MAX_ENTRIES; i--) {
      RecordedCommand entry = journal.get(i);
      if (contains(entry.words(), text) && request.permissions().mayObserve(entry.words())) {
        String reply = withReplies ? Objects.toString(entry.reply(), "") : "";
        entries.add(
            Map.of(
                "client",
                    entry.clientName().isEmpty() ? "id " + entry.clientId() : entry.clientName(),
                "database", entry.database(),
                "command", shortened(entry.words()),
                "reply", shortened(reply)));
      }
    }
    request.exchange().reply(Map.of("entries", entries));
  }

  private static boolean contains(List<String> command, String text) {
    return text.isEmpty()
        || String.join(" ", command)
            .toLowerCase(Locale.ROOT)
            .contains(text.toLowerCase(Locale.ROOT));
  }

  private static List<String> shortened(List<String> command) {
    List<String> words =
        new ArrayList<>(command.stream().limit(MAX_WORDS).map(LiveLists::shortened).toList());
    if (command.size() > MAX_WORDS) {
      words.add("...");
    }
    return words;
  }

  private static String shortened(String word) {
    return word.length() <= MAX_WORD_BYTES ? word : word.substring(0, MAX_WORD_BYTES) + "...";
  }
}
