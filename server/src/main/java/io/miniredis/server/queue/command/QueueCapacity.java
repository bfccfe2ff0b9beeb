package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Blocking;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Makes a put wait for room within GROUPSIZE and MAXSIZE.
 *
 * <p>The queue and each group have a line of producers, in order of priority and arrival. A put
 * waits in the line of its group until that has room, and only then in the queue's. So a full group
 * holds up no other.
 */
final class QueueCapacity {
  private QueueCapacity() {}

  /**
   * Blocks the client and returns true if there is no room for the jobs, or earlier producers are
   * waiting. Throws QUEUEFULL instead if the command may not wait.
   */
  static boolean blockIfFull(Call call, @Nullable QueueValue queue, QPutOptions put, long jobs) {
    if (queue == null || put.force) {
      return false;
    }
    long maxSize = queue.options().maxSize();
    if (maxSize > 0 && jobs > maxSize) {
      throw QueueErrors.BATCH_TOO_LARGE;
    }
    Slice group = put.group > 0 && queue.limitsGroupSizes() ? call.arg(put.group) : null;
    if (group != null
        && (!queue.fitsGroup(group, jobs) || isBehind(call, QueueValue.PUT_IN_GROUP, group))
        && !mustPass(call, queue, put)) {
      waitForGroup(call, queue, put, jobs);
      return true;
    }
    if (!queue.fits(jobs) || isBehind(call, QueueValue.PUT, null)) {
      line(call, put, QueueErrors.FULL).kind(QueueValue.PUT).until(put.timeout, TimeoutReply.NIL);
      return true;
    }
    return false;
  }

  private static boolean isBehind(Call call, int kind, @Nullable Slice group) {
    return call.block().isBehindOthers(1, QueueValue.TYPE, kind, group);
  }

  private static void waitForGroup(Call call, QueueValue queue, QPutOptions put, long jobs) {
    long size = queue.groupSize(queue.group(call.arg(put.group)));
    if (size > 0 && jobs > size) {
      throw QueueErrors.BATCH_TOO_LARGE_FOR_GROUP;
    }
    Blocking wait = line(call, put, QueueErrors.GROUP_FULL);
    if (!call.block().partsAreWaitedFor(1, QueueValue.TYPE)) {
      queue.takeChangedParts(group -> {}); // nobody has asked since the last producer gave up
    }
    Slice group = call.arg(put.group);
    queue.awaitRoomIn(group);
    wait.part(group.toBytes()).kind(QueueValue.PUT_IN_GROUP).until(put.timeout, TimeoutReply.NIL);
  }

  private static Blocking line(Call call, QPutOptions put, CommandError full) {
    if (put.noWait || call.isNested()) {
      throw full;
    }
    return call.block().onKeys(1, 1, QueueValue.TYPE).strictFifo().rank(put.priority);
  }

  /**
   * Whether the group could not drain while this put waits: it comes from a running job of the
   * group, or replaces the dead job that holds it.
   */
  private static boolean mustPass(Call call, QueueValue queue, QPutOptions put) {
    JobGroup group = queue.group(call.arg(put.group));
    if (group == null) {
      return false;
    }
    QueueJob former = put.id > 0 && put.values == 0 ? queue.find(call.arg(put.id)) : null;
    if (former != null && DeadJobIds.holdsGroupOf(call, queue, former, put)) {
      return true;
    }
    if (put.byJob > 0) {
      QueueJob running = queue.find(call.arg(put.byJob));
      return running != null && running.isHeld() && group.equals(running.group());
    }
    Slice client = call.reusable(ConsumerName.class, ConsumerName::new).of(call.session());
    return put.followUp && group.hasLeased(job -> isLeasedTo(job, client));
  }

  private static boolean isLeasedTo(QueueJob job, Slice name) {
    QueueConsumer consumer = job.consumer();
    return consumer != null && consumer.name().contentEquals(name);
  }

  /** The number of producers that wait for room in the queue or in a group. */
  static int waitingPuts(Call call) {
    int[] n = {call.block().waiting(1, QueueValue.TYPE, QueueValue.PUT)};
    call.block()
        .forEachWaiterOfParts(
            1, QueueValue.TYPE, waiter -> n[0] += waiter.kind == QueueValue.PUT_IN_GROUP ? 1 : 0);
    return n[0];
  }
}
