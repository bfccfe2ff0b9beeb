package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.DeadLetter;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Moves dead jobs to their dead-letter queue, where they are called letters, and back. */
final class DeadLetters {
  /**
   * The delay in milliseconds before the cleanup tries again to delete a dead letter that a worker
   * is still processing.
   */
  private static final long BUSY_MILLIS = 1000;

  private DeadLetters() {}

  /**
   * Moves a dead job to the dead letter queue of its queue, created if absent; its MAXSIZE does not
   * apply. The letter keeps the time of its first put, its error, its group, its headers, its
   * limits, its steps, its parent and its {@link JobOrigin}. Without such a queue the job stays, in
   * state dead. It also stays if it holds its group, if the other queue is shut down, if its key
   * has another type, or if it is this queue itself after a RENAME. And it stays if the heap has no
   * room for a copy of a large payload.
   *
   * @param leaseEnded whether the last delivery failed because its lease ended
   */
  static void deadLetter(Call call, QueueValue queue, QueueJob job, boolean leaseEnded) {
    byte[] key = queue.deadLetterKey();
    long keys = key.length + 2L * call.length(1); // the letter names its origin
    if (key.length > 0
        && !queue.holdsGroupIfDead(job)
        && call.memory().mayDeliver(0) // earlier letters may have filled the change log
        && hasRoomForCopy(call, keys + job.payload(new Slice()).length() + job.flow().size())) {
      Call other = call.linked(key);
      QueueValue target = target(other);
      if (target != null && target != queue) {
        putLetter(other, target, job, call.arg(1).toString());
        History.finish(call, 1, queue, job, JobOutcome.MOVED);
        DeadJobIds.move(call, queue, job).apply(call, queue, job, leaseEnded);
        ResultWaiters.wake(call, job);
        other.changed(1, QueueEvents.PUT);
        MovingJobs.settle(other, target, queue);
        return;
      }
    }
    QueueOperations.DIE.apply(call, queue, job, leaseEnded);
    ResultWaiters.wake(call, job);
  }

  /** Copies a job into the dead-letter queue. It keeps its id, unless that is taken there. */
  private static void putLetter(Call call, QueueValue target, QueueJob job, String from) {
    Slice id = job.id(new Slice());
    boolean keepsId = target.find(id) == null;
    Slice payload = job.payload(new Slice());
    long now = call.monotonicMillis().now();
    QueueJob letter =
        QueueOperations.PUT.apply(
            call, target, keepsId ? id : null, payload, job.putAt(), 0, job.priority(), now);
    byte[] error = job.error();
    if (error != null) {
      QueueOperations.ERROR.apply(call, target, letter, Slice.of(error));
    }
    job.showPortable(
        (name, value) -> QueueOperations.ATTRIBUTE.apply(call, 1, target, letter, name, value));
    JobOrigin origin =
        new JobOrigin(
            from,
            job.countedDeliveries(),
            job.priority(),
            keepsId ? "" : id.toString(),
            now - job.putAt());
    QueueOperations.ATTRIBUTE.apply(
        call, 1, target, letter, JobAttribute.ORIGIN, Slice.of(origin.toString()));
    History.assignId(call, target, letter);
  }

  /**
   * For a dead letter, requires the right to put jobs into its original queue: retrying it or
   * changing its payload decides what runs there.
   */
  static void requireRightAtOrigin(Call call, QueueJob job) {
    JobOrigin origin = job.origin();
    if (origin != null) {
      call.permissions().require(Right.PUT_JOBS, Slice.of(origin.key()));
    }
  }

  /** The number of the jobs of a queue that are in its dead-letter queue. */
  static int count(Call call, QueueValue queue) {
    QueueValue letters = existingTarget(call, queue);
    return letters == null ? 0 : letters.lettersFrom(call.arg(1));
  }

  private static @Nullable QueueValue existingTarget(Call call, QueueValue queue) {
    byte[] key = queue.deadLetterKey();
    if (key.length == 0 || !call.hasLocked(key)) {
      return null;
    }
    try {
      return call.linked(key).find(1, QueueValue.TYPE);
    } catch (CommandError otherType) {
      return null;
    }
  }

  /**
   * Finds a job in the dead-letter queue of {@code queue}, by the id that it had before it died;
   * null if there is none.
   */
  static @Nullable QueueJob find(Call call, QueueValue queue, Slice id) {
    QueueValue letters = existingTarget(call, queue);
    if (letters == null) {
      return null;
    }
    QueueJob letter = letters.letter(call.arg(1), id);
    if (letters.mayMoveJobs()) {
      call.linked(queue.deadLetterKey()).resized(1); // the letter may have come from the disk
    }
    return letter;
  }

  /** Whether the heap has room to copy a payload into another job, and into the change log. */
  static boolean hasRoomForCopy(Call call, long bytes) {
    long copies = call.propagation().isPropagated() ? 2 : 1;
    return call.memory().room(MemoryPurpose.GROWTH) >= 0 && call.memory().makeRoom(copies * bytes);
  }

  /**
   * Deletes the dead jobs and letters that are too many or too old, at most {@code max} of them.
   * Returns their number.
   */
  static int discard(Call call, QueueValue queue, int max) {
    long now = call.monotonicMillis().now();
    int n = 0;
    for (QueueJob job = queue.surplus(now); job != null && n < max; job = queue.surplus(now)) {
      discard(call, queue, job);
      n++;
    }
    if (queue.nextLetterCheck() <= now) {
      queue.checkLettersAt(Long.MAX_VALUE);
      n += discardLetters(call, queue, queue, queue.lettersByAge(null), max - n);
      QueueValue target = existingTarget(call, queue);
      if (target != null && target != queue) {
        Collection<DeadLetter> own = target.lettersByAge(call.arg(1));
        n += discardLetters(call.linked(queue.deadLetterKey()), target, queue, own, max - n);
      }
    }
    return n;
  }

  private static void discard(Call call, QueueValue queue, QueueJob job) {
    History.finish(call, 1, queue, job, JobOutcome.DISCARDED);
    QueueOperations.DISCARD.apply(call, 1, queue, job);
    ResultWaiters.wake(call, job);
    call.changed(1, QueueEvents.DISCARD);
  }

  /**
   * Deletes up to {@code max} of the dead letters that exceed DEADAGE or MAXDEAD, and returns their
   * number.
   *
   * @param queue the queue that stores them
   * @param owner the queue whose limits apply, and whose next cleanup this schedules
   * @param letters the candidates, oldest first
   */
  private static int discardLetters(
      Call call, QueueValue queue, QueueValue owner, Collection<DeadLetter> letters, int max) {
    long now = call.monotonicMillis().now();
    long age = owner.options().value(QueueOption.DEADAGE);
    long kept = owner.options().value(QueueOption.MAXDEAD);
    long tooMany = kept == 0 ? 0 : letters.size() - kept;
    long next = owner.nextLetterCheck();
    List<QueueJob> surplus = new ArrayList<>();
    for (DeadLetter letter : letters) {
      long due = tooMany-- > 0 ? now : age == 0 ? Long.MAX_VALUE : letter.diedAt() + age;
      if (due > now || surplus.size() >= max) {
        next = Math.min(next, due);
        break;
      } else if (letter.job().isDiscardable()) {
        surplus.add(letter.job());
      } else {
        next = Math.min(next, call.monotonicMillis().nextCheck(BUSY_MILLIS));
      }
    }
    owner.checkLettersAt(next);
    surplus.forEach(job -> discard(call, queue, job));
    return surplus.size();
  }

  /**
   * Moves a dead letter back to its original queue, which is created if absent. Returns false if
   * that queue is shut down, or its key has another type.
   *
   * @param letters the dead-letter queue
   * @param payload a new payload, or null to keep it
   * @param from the step from which the job runs again, or null
   */
  static boolean sendBack(
      Call call,
      QueueValue letters,
      QueueJob letter,
      JobOrigin origin,
      @Nullable Slice payload,
      @Nullable Slice from) {
    Call other = call.linked(origin.key());
    QueueValue target = target(other);
    if (target == null || target == letters) {
      return false;
    }
    if (letter.state() == JobState.SUSPENDED) {
      Flows.wake(call, letters, letter);
    }
    if (from != null) {
      QueueOperations.REWIND.apply(call, letters, letter, from);
    }
    QueueJob job = CommandOperations.sendBack(call, letters, letter, other, target, payload);
    History.assignId(other, target, job);
    if (job.hasFlow()) {
      Flows.reportOnly(other, target);
    }
    other.changed(1, QueueEvents.PUT);
    MovingJobs.settle(other, target, letters);
    ResultWaiters.wake(call, letter);
    return true;
  }

  private static @Nullable QueueValue target(Call other) {
    try {
      QueueValue target = other.findOrCreate(1, QueueValue.TYPE);
      return target.isShutDown() ? null : target;
    } catch (CommandError e) {
      return null;
    }
  }
}
