package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueStats;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Locale;

/** The map that Q.INFO replies with. */
final class QueueInfoReply {
  private QueueInfoReply() {}

  static void options(ReplyMap map, QueueOptions options) {
    for (QueueOption option : QueueOption.values()) {
      String name = name(option);
      if (option.isChoice()) {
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

  static void jobs(Call call, ReplyMap map, QueueValue queue) {
    for (JobState state : JobState.values()) {
      map.put(state.label(), queue.count(state));
    }
    map.put("unfinished", queue.unfinished());
    map.put("paused", queue.isPaused() ? 1 : 0);
    map.put("shutdown", queue.isShutDown() ? 1 : 0);
    QueueJob first = queue.firstReady();
    map.put("next-age", first == null ? -1 : QueueArguments.age(call, first));
  }

  /**
   * Writes the counts of all, paused, blocked and altered job groups. If there are ready jobs but
   * none can be delivered, adds the reason as {@code waits-for}, and {@code next-group} if a group
   * is the cause.
   */
  static void groups(ReplyMap map, QueueValue queue) {
    map.put("groups", queue.countGroups());
    map.put("groups-paused", queue.countPausedGroups());
    map.put("groups-held", queue.countHeldGroups());
    putUnlessZero(map, "groups-altered", queue.countAlteredGroups());
    WaitReason reason = queue.waitsFor();
    if (reason != null) {
      map.put("waits-for", reason.label());
    }
    QueueJob first = queue.firstReady();
    if (reason == WaitReason.GROUP && first != null) {
      map.put("next-group", first.group(new Slice()));
    }
  }

  /**
   * Writes the counts of finished jobs, in total and by outcome, and the age of the oldest. Unless
   * they are 0, it adds {@code dead-letters}, this queue's jobs in its dead-letter queue, and
   * {@code letters}, the dead jobs of other queues in this one.
   */
  static void ends(ReplyMap map, Call call, QueueValue queue) {
    long now = call.monotonicMillis().now();
    int[] outcomes = queue.countOutcomes(now);
    map.put("finished", Arrays.stream(outcomes).sum());
    for (JobOutcome outcome : JobOutcome.values()) {
      if (outcome != JobOutcome.DONE) {
        putUnlessZero(map, "finished-" + outcome.label(), outcomes[outcome.ordinal()]);
      }
    }
    putUnlessZero(map, "dead-letters", DeadLetters.count(call, queue));
    putUnlessZero(map, "letters", queue.letters());
    long oldest = queue.history().reachesBackTo(now);
    map.put("history-age", oldest < 0 ? -1 : Math.max(0, now - oldest));
  }

  /** Writes gathers-waiting and no-worker, which count suspended jobs, unless they are 0. */
  static void flows(ReplyMap map, QueueValue queue) {
    FlowIndex flows = queue.flowIndex();
    if (flows != null) {
      putUnlessZero(map, "gathers-waiting", flows.deferredGathers());
      putUnlessZero(map, "no-worker", flows.withoutWorker());
    }
  }

  /** Writes on-disk and disk-bytes, the number and size of the jobs there, unless they are 0. */
  static void disk(ReplyMap map, QueueValue queue) {
    putUnlessZero(map, "on-disk", queue.jobsOnDisk());
    putUnlessZero(map, "disk-bytes", queue.cachedBytes());
  }

  private static void putUnlessZero(ReplyMap map, String name, long count) {
    if (count != 0) {
      map.put(name, count);
    }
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
