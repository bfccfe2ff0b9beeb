package io.miniredis.server.cluster.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Sentinel events to which one client has subscribed. They are separate from the server's
 * channels, on which any client could publish a false event.
 */
final class SentinelSubscriptions {
  private static final int MAX_NAMES = 64;
  private static final int MAX_NAME_LENGTH = 256;
  private static final CommandError TOO_MANY =
      CommandError.of(
          String.format(
              Locale.ROOT,
              "ERR A Sentinel client has at most %s subscriptions, of %s characters each",
              MAX_NAMES,
              MAX_NAME_LENGTH));

  private final ReplyWriter out;
  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();

  SentinelSubscriptions(ReplyWriter out) {
    this.out = out;
  }

  int count() {
    return channels.size() + patterns.size();
  }

  int patterns() {
    return patterns.size();
  }

  void subscribe(boolean byPattern, List<String> names) {
    if (count() + names.size() > MAX_NAMES
        || names.stream().anyMatch(name -> name.length() > MAX_NAME_LENGTH)) {
      throw TOO_MANY;
    }
    for (String name : names) {
      (byPattern ? patterns : channels).add(name);
      confirm(byPattern ? "psubscribe" : "subscribe", name);
    }
  }

  /** Ends these subscriptions, or all of their kind if there are no names. */
  void unsubscribe(boolean byPattern, List<String> names) {
    Set<String> own = byPattern ? patterns : channels;
    String kind = byPattern ? "punsubscribe" : "unsubscribe";
    if (names.isEmpty() && own.isEmpty()) {
      confirm(kind, null);
    }
    for (String name : names.isEmpty() ? List.copyOf(own) : names) {
      own.remove(name);
      confirm(kind, name);
    }
  }

  private void confirm(String kind, @Nullable String name) {
    out.push(3);
    out.bulk(kind);
    if (name == null) {
      out.nil();
    } else {
      out.bulk(name);
    }
    out.integer(count());
  }

  void deliver(String channel, String message) {
    if (channels.contains(channel)) {
      push(List.of("message", channel, message));
    }
    for (String pattern : patterns) {
      if (GlobPattern.matches(
          Slice.of(pattern.getBytes(UTF_8)), Slice.of(channel.getBytes(UTF_8)))) {
        push(List.of("pmessage", pattern, channel, message));
      }
    }
  }

  private void push(List<String> words) {
    out.push(words.size());
    words.forEach(out::bulk);
  }
}
