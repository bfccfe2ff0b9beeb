package io.miniredis.server.queue.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.BackoffWalk;
import io.miniredis.server.queue.value.DeadJobWalk;
import io.miniredis.server.queue.value.GroupOrder;
import io.miniredis.server.queue.value.JobWalk;
import io.miniredis.server.queue.value.LetterWalk;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A Q.RETRY ALL that is too large to be atomic. It retries a batch of jobs, and {@linkplain
 * Call#pause pauses} while other clients run.
 *
 * <p>Each step is an ordinary write with its own unit of the log. So it waits for the log, the disk
 * and CLIENT PAUSE, and is refused after a failover or a change of the user's rights. Replicas see
 * only the retries of single jobs. The progress is kept with the client alone: whatever ends the
 * command early, the remaining jobs stay as they are, and the command can be sent again.
 */
final class SteppedRetry {
  private static final int JOBS_PER_STEP = 256;

  /** Of jobs and of logged keys. That is little enough to need no reservation of memory. */
  private static final long BYTES_PER_STEP = 128 << 10;

  /** How much a step may grow to keep the letters of one millisecond together. */
  private static final int GROWTH_FOR_TIES = 4;

  private static final CommandError NESTED =
      CommandError.of(
          "ERR Q.RETRY ALL has too many jobs for a transaction or script, and has retried none:"
              + " send it on its own, so that it can work in steps");

  /** A walk, and those of its jobs that are retried. */
  private record Pass(JobWalk walk, Predicate<QueueJob> filter) {}

  private final QueueValue queue;
  private final Deque<Pass> passes = new ArrayDeque<>();
  private long retried;

  /** Why the first jobs that were left out cannot be retried. It is the reply if no job can. */
  private @Nullable CommandError refusal;

  private SteppedRetry(Call call, QueueValue queue, QRetryOptions options) {
    this.queue = queue;
    if (options.wakes) {
      BackoffWalk walk = new BackoffWalk(queue, options.group);
      passes.add(new Pass(walk, walk::isEligible));
      return;
    }
    if (options.origin == null) {
      addDeadJobs();
    }
    List<JobState> states = RetrySelection.statesOfLetters(options);
    LetterWalk letters = new LetterWalk(queue, options.origin, call.monotonicMillis().now());
    passes.add(new Pass(letters, job -> states.contains(job.state())));
  }

  /** Jobs that hold their group return to its front, so they go last and in reverse. */
  private void addDeadJobs() {
    boolean reverses = queue.options().holdsGroups() && queue.options().ordersGroups();
    Predicate<QueueJob> isOwn = job -> job.origin() == null;
    Predicate<QueueJob> holds = job -> reverses && job.group() != null;
    passes.add(new Pass(new DeadJobWalk(queue, true), isOwn.and(holds.negate())));
    if (reverses) {
      passes.add(new Pass(new DeadJobWalk(queue, false), isOwn.and(holds)));
    }
  }

  /** Runs the first step, or refuses the command before any change. */
  static void begin(Call call, QueueValue queue, QRetryOptions options) {
    if (call.isNested() && !call.isReplayed()) {
      throw NESTED;
    }
    if (options.group == null && options.step == null) { // else only the steps find the origins
      for (String origin : queue.letterOrigins()) {
        if (options.origin == null || options.origin.equals(origin)) {
          Retries.checkOrigin(call, Slice.of(origin.getBytes(ISO_8859_1)));
        }
      }
    }
    new SteppedRetry(call, queue, options).run(call, options);
  }

  /** Runs the next step, after other clients have run. */
  void resume(Call call, QRetryOptions options) {
    if (call.peek(1) != queue || !passes.getFirst().walk().isOf(queue)) {
      if (queue.waiting() + queue.count(JobState.DEAD) > 0) {
        throw CommandError.of(
            "ERR the queue was deleted, renamed, replaced or reordered while Q.RETRY ALL ran. It"
                + " has retried "
                + retried
                + " jobs; send it again for the others");
      }
      passes.clear(); // an implicit queue ends with its last job
    } else if (QueueArguments.existing(call).isEmptied()) {
      throw QueueErrors.SHUT_DOWN;
    }
    run(call, options);
  }

  private void run(Call call, QRetryOptions options) {
    while (!passes.isEmpty()) {
      step(call, options);
      if (call.peek(1) != queue) {
        break; // it was implicit, and its last letter has left
      }
      if (!passes.isEmpty() && call.mayWait() && !call.isReplayed()) {
        throw call.pause(this);
      }
      MovingJobs.settle(call, queue);
    }
    if (retried == 0 && refusal != null) {
      throw refusal;
    }
    call.reply().integer(retried);
  }

  private void step(Call call, QRetryOptions options) {
    Pass pass = passes.getFirst();
    List<QueueJob> jobs = new ArrayList<>();
    boolean hasMore = fill(jobs, pass, options, call.length(1));
    if (pass.walk() instanceof LetterWalk) {
      jobs.sort(GroupOrder.BY_DEATH);
    }
    if (options.wakes || check(call, jobs, options.step)) {
      retried += Retries.apply(call, queue, jobs, options);
    }
    if (!hasMore && !pass.walk().repeat()) {
      passes.removeFirst();
    }
  }

  /** Collects the jobs of one step, and returns whether the walk may have more. */
  private static boolean fill(List<QueueJob> jobs, Pass pass, QRetryOptions options, int keyBytes) {
    int visited = 0;
    long bytes = 0;
    while ((visited < JOBS_PER_STEP && bytes < BYTES_PER_STEP)
        || (visited < GROWTH_FOR_TIES * JOBS_PER_STEP
            && bytes < GROWTH_FOR_TIES * BYTES_PER_STEP
            && pass.walk().isTied())) {
      QueueJob job = pass.walk().next();
      if (job == null) {
        return false;
      }
      JobOrigin origin = job.origin();
      visited++;
      bytes += job.contentBytes() + keyBytes + (origin == null ? 0 : origin.queue().length());
      if (options.covers(job) && pass.filter().test(job)) {
        jobs.add(job);
      }
    }
    return true;
  }

  /** Removes the jobs that must stay dead, and returns whether the others may be retried. */
  private boolean check(Call call, List<QueueJob> jobs, @Nullable Slice from) {
    if (from != null) {
      Retries.keepFailedIn(jobs, from);
    }
    Retries.checkOrigins(call, jobs);
    try {
      Retries.checkSteps(call, jobs, from);
      return true;
    } catch (CommandError e) {
      refusal = refusal == null ? e : refusal;
      return false;
    }
  }
}
