package io.miniredis.server.queue.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.GroupOrder;
import io.miniredis.server.queue.value.LetterWalk;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the jobs of a Q.RETRY ALL that is small enough to be atomic. That is decided by the number
 * and the size of the candidates, never by where they are, so jobs on disk change no reply.
 */
final class RetrySelection {
  static final int MAX_JOBS = 10_000;

  /** The jobs may take this part of the memory limit: those on disk are in memory twice. */
  private static final int SHARE_OF_MEMORY = 16;

  /** Ends a visit early, which could otherwise read gigabytes. */
  private static final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLarge() {
      super(null, null, false, false);
    }
  }

  private final QueueValue queue;
  private final QRetryOptions options;
  private final @Nullable JobGroup group;
  private final List<QueueJob> jobs = new ArrayList<>();
  private long bytesLeft;

  private RetrySelection(QueueValue queue, QRetryOptions options, long maxBytes) {
    this.queue = queue;
    this.options = options;
    group = options.group == null ? null : queue.group(options.group);
    bytesLeft = maxBytes;
  }

  /** Returns the jobs in the order of their retries, or null if they are too many or too large. */
  static @Nullable List<QueueJob> of(Call call, QueueValue queue, QRetryOptions options) {
    RetrySelection selection =
        new RetrySelection(queue, options, call.memory().limit() / SHARE_OF_MEMORY);
    try {
      return selection.select() ? selection.jobs : null;
    } catch (TooLarge _) {
      return null;
    }
  }

  /** The states in which ALL takes a dead letter. Only GROUP takes one that sleeps in a step. */
  static List<JobState> statesOfLetters(QRetryOptions options) {
    return options.group == null
        ? List.of(JobState.DEAD, JobState.DELAYED, JobState.READY)
        : List.of(JobState.values());
  }

  private boolean select() {
    if (options.group != null && group == null) {
      return true;
    }
    if (options.wakes) {
      return selectBackoffs();
    }
    List<JobState> states = statesOfLetters(options);
    long all = states.stream().mapToLong(this::count).sum();
    long dead = options.origin == null ? count(JobState.DEAD) : 0;
    long letters =
        options.origin == null
            ? queue.letters()
            : queue.lettersFrom(Slice.of(options.origin.getBytes(ISO_8859_1)));
    if (dead + Math.min(letters, all - dead) > MAX_JOBS) {
      return false;
    }
    if (letters > 0 && all <= MAX_JOBS) {
      for (JobState state : states) {
        addAll(state, job -> state == JobState.DEAD || job.origin() != null);
      }
    } else { // a backlog of other jobs is not even read
      if (dead > 0) {
        addAll(JobState.DEAD, job -> job.origin() == null);
      }
      addLetters(states);
    }
    order();
    if (options.step != null) {
      Retries.keepFailedIn(jobs, options.step);
    }
    return true;
  }

  private boolean selectBackoffs() {
    if (count(JobState.DELAYED) > MAX_JOBS) {
      return false;
    }
    addAll(JobState.DELAYED, QueueJob::awaitsRetry);
    jobs.sort(Comparator.comparingLong(QueueJob::putAt));
    return true;
  }

  private int count(JobState state) {
    return group == null ? queue.count(state) : group.count(state);
  }

  private void addAll(JobState state, Predicate<QueueJob> filter) {
    Consumer<QueueJob> visitor = job -> addIf(filter.test(job), job);
    if (group == null) {
      queue.forEach(state, 0, Integer.MAX_VALUE, visitor);
    } else {
      GroupOrder.forEach(queue, group, state, 0, Long.MAX_VALUE, visitor);
    }
  }

  private void addLetters(List<JobState> states) {
    LetterWalk walk = new LetterWalk(queue, options.origin, Long.MAX_VALUE);
    for (QueueJob job = walk.next(); job != null; job = walk.next()) {
      addIf(states.contains(job.state()), job);
    }
  }

  private void addIf(boolean isWanted, QueueJob job) {
    if (isWanted && options.covers(job)) {
      jobs.add(job);
      bytesLeft -= job.contentBytes();
      if (bytesLeft < 0 && jobs.size() > 1) {
        throw new TooLarge();
      }
    }
  }

  /** Jobs that hold their group return to its front, so they go last and in reverse. */
  private void order() {
    if (group != null) {
      jobs.sort(GroupOrder.BY_DEATH);
    }
    List<QueueJob> dead =
        group != null
            ? jobs
            : jobs.subList(0, (int) jobs.stream().takeWhile(RetrySelection::isDead).count());
    Predicate<QueueJob> holds = job -> GroupOrder.returnsToFront(queue, job);
    List<QueueJob> holding = dead.stream().filter(holds).toList();
    dead.removeIf(holds);
    dead.addAll(holding.reversed());
  }

  private static boolean isDead(QueueJob job) {
    return job.state() == JobState.DEAD;
  }
}
