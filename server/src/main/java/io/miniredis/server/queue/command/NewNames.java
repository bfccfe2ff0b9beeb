package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatingJob;
import io.miniredis.server.queue.value.jobs.JobFlow;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a new name that is not UTF-8. Clients decode names and send them back, so other bytes
 * would come back as another name.
 *
 * <p>A loaded queue may have names of any bytes. They stay usable for as long as it has them, so
 * that their jobs can finish. A command that only looks a name up checks nothing.
 */
final class NewNames {
  private NewNames() {}

  static void checkId(@Nullable QueueValue queue, Slice id, long now) {
    check(
        id.isUtf8()
            || (queue != null && (queue.find(id) != null || queue.finished(id, now) != null)));
  }

  static void checkGroup(@Nullable QueueValue queue, Slice name) {
    check(
        name.isUtf8()
            || (queue != null && (queue.group(name) != null || isScheduled(queue, name))));
  }

  /** Whether a repeating job puts its jobs into this group, which is empty between two runs. */
  private static boolean isScheduled(QueueValue queue, Slice group) {
    boolean[] found = {false};
    queue.repeats().forEach(repeat -> found[0] |= isInGroup(repeat, group));
    return found[0];
  }

  private static boolean isInGroup(RepeatingJob repeat, Slice group) {
    return repeat.schedule().groupName().contentEquals(group);
  }

  static void checkSchedule(@Nullable QueueValue queue, Slice name) {
    check(
        name.isUtf8()
            || (queue != null
                && (queue.repeats().find(name) != null || queue.repeats().wasRemoved(name))));
  }

  static void checkStep(JobFlow flow, Slice name) {
    DeferredGather deferred = flow.deferred();
    check(
        name.isUtf8()
            || flow.step(name) != null
            || flow.sent(name) != null
            || flow.hasFailedIn(name)
            || (deferred != null && deferred.name().contentEquals(name)));
  }

  /**
   * Checks the consumer that the argument {@code arg} names, for the keys from 1 to {@code keys}.
   */
  static void checkConsumer(Call call, int keys, int arg) {
    boolean isUsable = call.arg(arg).isUtf8();
    for (int key = 1; key <= keys && !isUsable; key++) {
      QueueValue queue = call.find(key, QueueValue.TYPE);
      isUsable = queue != null && queue.hasConsumer(call.arg(arg));
    }
    check(isUsable);
  }

  private static void check(boolean isTextOrStored) {
    if (!isTextOrStored) {
      throw QueueErrors.NOT_TEXT;
    }
  }
}
