package io.miniredis.server.command.queue;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.value.queue.JobState;
import io.miniredis.server.value.queue.QueueJob;
import io.miniredis.server.value.queue.QueueOption;
import io.miniredis.server.value.queue.QueueOptions;
import io.miniredis.server.value.queue.QueueStats;
import io.miniredis.server.value.queue.QueueValue;
import java.util.Locale;

/** The map that Q.INFO replies with. */
final class QueueInfoReply {
  private QueueInfoReply() {}

  static void options(ReplyMap map, QueueOptions options) {
    for (QueueOption option : QueueOption.values()) {
      String name = name(option);
      if (option == QueueOption.ORDER) {
        map.put(name, options.text(option).toLowerCase(Locale.ROOT));
      } else if (option == QueueOption.FACTOR) {
        map.put(name, options.factor());
      } else if (option == QueueOption.DEADLETTER) {
        byte[] key = options.deadLetterKey();
        map.put(name, key.length == 0 ? null : key);
      } else {
        map.put(name, options.value(option));
      }
    }
  }

  private static String name(QueueOption option) {
    return switch (option) {
      case FACTOR -> "backoff-factor";
      case MAX -> "backoff-max";
      default -> option.name().toLowerCase(Locale.ROOT);
    };
  }

  static void jobs(ReplyMap map, QueueValue queue, long millis) {
    for (JobState state : JobState.values()) {
      map.put(state.label(), queue.count(state));
    }
    map.put("unfinished", queue.unfinished());
    map.put("paused", queue.isPaused() ? 1 : 0);
    map.put("shutdown", queue.isShutDown() ? 1 : 0);
    QueueJob first = queue.first();
    map.put("next-age", first == null ? -1 : Math.max(0, millis - first.putAt()));
  }

  static void totals(ReplyMap map, QueueStats totals) {
    map.put("total-put", totals.put());
    map.put("total-delivered", totals.delivered());
    map.put("total-done", totals.done());
    map.put("total-failed", totals.failed());
    map.put("total-expired", totals.expired());
    map.put("total-dead", totals.dead());
    map.put("total-stale", totals.stale());
    map.put("total-discarded", totals.discarded());
    map.put("total-skipped", totals.skipped());
  }
}
