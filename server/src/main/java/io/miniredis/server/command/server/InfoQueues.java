package io.miniredis.server.command.server;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.QueueMetrics;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * INFO queues: the figures of each queue, by database and key. Of a large number of queues, the
 * last ones are added up in one line.
 */
final class InfoQueues {
  private static final int MAX_LISTED = 1000;

  private InfoQueues() {}

  /**
   * Writes the section. Safe for use by any thread.
   *
   * @param isVisible whether a key may be named; other queues count in the last line only
   */
  static void write(InfoText text, Engine engine, Predicate<byte[]> isVisible) {
    List<QueueMetrics> queues = engine.queueMetrics();
    queues.sort(
        Comparator.comparingInt(QueueMetrics::database)
            .thenComparing(QueueMetrics::key, Arrays::compareUnsigned));
    text.section("Queues").put("queues", queues.size());
    int listed = 0;
    QueueMetrics rest = null;
    for (QueueMetrics queue : queues) {
      if (listed < MAX_LISTED && isVisible.test(queue.key())) {
        text.put(
            "queue" + listed++,
            "db=" + queue.database() + line(queue) + ",key=" + name(queue.key()));
      } else {
        rest = rest == null ? queue : rest.plus(queue);
      }
    }
    if (rest != null) {
      text.put("queue_others", "db=*" + line(rest) + ",key=*");
    }
  }

  private static String line(QueueMetrics queue) {
    return ",waiting="
        + queue.waiting()
        + ",oldest_waiting_ms="
        + queue.oldestMillis()
        + ",delayed="
        + queue.delayed()
        + ",leased="
        + queue.leased()
        + ",suspended="
        + queue.suspended()
        + ",dead="
        + queue.dead()
        + ",total_put="
        + queue.put()
        + ",total_done="
        + queue.done()
        + ",total_failed="
        + queue.failed()
        + ",total_expired="
        + queue.expired()
        + ",total_dead="
        + queue.died()
        + ",total_stale="
        + queue.stale();
  }

  /** The key, with {@code \xNN} for each byte that does not belong into a line of UTF-8. */
  private static String name(byte[] key) {
    String text = new String(key, StandardCharsets.UTF_8);
    boolean plain = text.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c));
    if (plain && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), key)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    for (byte b : key) {
      if (b >= ' ' && b < 0x7f && b != '\\') {
        escaped.append((char) b);
      } else {
        escaped.append(String.format(Locale.ROOT, "\\x%02x", b));
      }
    }
    return escaped.toString();
  }
}
