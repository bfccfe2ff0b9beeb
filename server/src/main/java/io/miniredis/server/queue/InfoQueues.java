package io.miniredis.server.queue;

import io.miniredis.server.queue.value.QueueMetrics;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Builds the {@code queues} section of INFO, with one line of metrics per queue, followed by lines
 * for its largest and longest-waiting job groups. Non-empty queues come first, ordered by database
 * and key. Queues beyond the first 1000 are summed up in one line.
 */
final class InfoQueues {
  private static final int MAX_LISTED = 1000;

  private InfoQueues() {}

  /**
   * Returns the fields of the {@code queues} section of INFO, by name.
   *
   * @param isVisible whether a queue's key may be shown; hidden queues are only summed up in {@code
   *     queue_others}
   */
  static Map<String, String> lines(List<QueueMetrics> queues, Predicate<byte[]> isVisible) {
    queues.sort(
        Comparator.comparing(QueueMetrics::isEmpty)
            .thenComparingInt(QueueMetrics::database)
            .thenComparing(QueueMetrics::key, Arrays::compareUnsigned));
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("queues", Integer.toString(queues.size()));
    int listed = 0;
    QueueMetrics rest = null;
    for (QueueMetrics queue : queues) {
      if (listed < MAX_LISTED && isVisible.test(queue.key())) {
        String field = "queue" + listed++;
        lines.put(field, "db=" + queue.database() + line(queue) + ",key=" + name(queue.key()));
        addGroups(lines, field + "_largest", queue.largest(), group -> "jobs=" + group.jobs());
        addGroups(
            lines,
            field + "_oldest",
            queue.longestWaiting(),
            group -> "oldest_ready_ms=" + group.oldestMillis());
      } else {
        rest = rest == null ? queue : rest.plus(queue);
      }
    }
    if (rest != null) {
      lines.put("queue_others", "db=*" + line(rest) + ",key=*");
    }
    return lines;
  }

  private static void addGroups(
      Map<String, String> lines,
      String field,
      List<QueueMetrics.Group> groups,
      Function<QueueMetrics.Group, String> figure) {
    for (int i = 0; i < groups.size(); i++) {
      QueueMetrics.Group group = groups.get(i);
      lines.put(field + i, figure.apply(group) + ",group=" + name(group.name().toBytes()));
    }
  }

  private static String line(QueueMetrics queue) {
    return ",ready="
        + queue.ready()
        + ",oldest_ready_ms="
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
        + queue.stale()
        + ",stalled_ms="
        + queue.stalledMillis()
        + ",unattended_ms="
        + queue.unattendedMillis()
        + ",gathers_waiting="
        + queue.gathersWaiting()
        + ",no_worker="
        + queue.noWorker()
        + ",on_disk="
        + queue.onDisk()
        + ",disk_bytes="
        + queue.diskBytes()
        + ",paused="
        + (queue.paused() ? 1 : 0)
        + ","
        + queue.completions().fields();
  }

  /**
   * Formats a key for an INFO line. A key with control characters, backslashes or invalid UTF-8 is
   * escaped with {@code \xNN}.
   */
  private static String name(byte[] key) {
    String text = new String(key, StandardCharsets.UTF_8);
    boolean plain = text.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c));
    if (plain && Slice.of(key).isUtf8()) {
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
