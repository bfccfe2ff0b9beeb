package io.miniredis.server.queue.command;

import static io.miniredis.server.queue.value.history.JobHistory.TOKENS_PER_CHECK;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.history.JobHistory;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the attempts and outcomes of jobs in a queue's history, and evicts history when memory is
 * short. Since that depends on the free memory, each decision goes to the change log.
 *
 * <p>A full server evicts history so that draining a queue frees memory; idle queues do so a little
 * earlier, to leave room for new jobs. Results and idempotency tokens, on which clients rely, are
 * evicted last.
 *
 * <p>The tokens of all queues share {@link MemoryPurpose#TOKENS}, by a dynamic threshold as ports
 * share the buffer of a switch (Choudhury and Hahne, 1998): a queue may take three quarters of what
 * the others leave. So the sum stays within the budget, a queue with few tokens keeps them during
 * another one's import, and busy queues converge to equal shares. A command evicts only the tokens
 * of its own queue, whose lock it holds; an idle queue yields at its next memory check.
 */
final class History {
  private static final int MAX_TEXT_LENGTH_WHEN_FULL = 64;
  private static final int MAX_ERROR_LENGTH = 8192;
  private static final int MAX_ERROR_LENGTH_WHEN_NEARLY_FULL = 512;

  // What is evicted before the memory is counted again:
  private static final int STEP_BYTES = 256 * 1024;
  private static final int STEP_TOKENS = 1024;

  private History() {}

  /**
   * Truncates an error or a progress message if the server is full, since these are never refused.
   */
  static Slice affordable(Call call, Slice text) {
    return text.length() > MAX_TEXT_LENGTH_WHEN_FULL && call.memory().room(MemoryPurpose.DATA) < 0
        ? new Slice().wrap(text.array(), text.offset(), MAX_TEXT_LENGTH_WHEN_FULL)
        : text;
  }

  /** Truncates a job's error, which may be a long stack trace. */
  static Slice affordableError(Call call, Slice text) {
    if (text.length() <= MAX_ERROR_LENGTH_WHEN_NEARLY_FULL) {
      return affordable(call, text);
    }
    int length =
        call.memory().room(MemoryPurpose.OPTIONAL) < 0
            ? MAX_ERROR_LENGTH_WHEN_NEARLY_FULL
            : MAX_ERROR_LENGTH;
    if (length >= text.length()) {
      return text;
    }
    return affordable(call, ErrorText.truncate(text, length));
  }

  /**
   * Removes up to roughly {@code max} expired entries from the queue's history. Returns the number
   * removed, capped at {@code max}.
   */
  static int sweep(Call call, QueueValue queue, long now, int max) {
    JobHistory history = queue.history();
    int before = history.size();
    if (history.hasExpired(now)) {
      QueueOperations.SWEEP.apply(call, queue, history.sweepTime(now, max));
    }
    return Math.min(max, before - history.size());
  }

  /**
   * If a memory check is due, evicts the tokens beyond the queue's share. On a nearly full server,
   * it also evicts finished jobs, or else results or further tokens.
   *
   * @param max the maximum number of finished jobs to evict
   * @return the number of finished jobs evicted, or {@code max} if results or tokens were evicted
   */
  static int makeRoom(Call call, QueueValue queue, long now, int max) {
    JobHistory history = queue.history();
    if (!history.isMemoryCheckDue(now)) {
      return 0;
    }
    if (limitTokens(call, queue)) {
      return max;
    }
    if (history.dispensableFinished() > 0 && call.memory().room(MemoryPurpose.OPTIONAL) < 0) {
      int n = Math.min(history.dispensableFinished(), max);
      evictFinished(call, queue, n);
      return n;
    }
    if (evictResults(call, queue, 0) || evictTokens(call, queue)) {
      return max;
    }
    history.memoryChecked(now);
    return 0;
  }

  /**
   * Evicts the oldest job results if memory is nearly exhausted, and returns whether it did. It
   * frees more than {@code addedBytes}, since results have no limit by default and must also leave
   * room for other keys.
   */
  static boolean evictResults(Call call, QueueValue queue, long addedBytes) {
    JobHistory history = queue.history();
    long limit = call.memory().limit();
    if (!history.hasDispensableResults(limit)
        || call.memory().room(MemoryPurpose.EXPENDABLE) >= 0) {
      return false;
    }
    QueueOperations.KEEPRESULTS.apply(
        call, queue, history.resultsWithout(addedBytes + STEP_BYTES, limit));
    return true;
  }

  /**
   * Evicts old idempotency tokens if memory is short, since puts can add them faster than the timer
   * evicts. Call it after storing each token; it checks only once per fixed number of tokens.
   */
  static void afterToken(Call call, QueueValue queue) {
    int tokens = queue.history().tokens();
    if (tokens % STEP_TOKENS == 0) {
      evictTokens(call, queue);
    }
    if (tokens % TOKENS_PER_CHECK == 0) {
      limitTokens(call, queue);
    }
  }

  /**
   * Evicts the oldest tokens beyond the queue's share, and returns whether it did. It leaves room
   * for the tokens that arrive before the next check.
   */
  private static boolean limitTokens(Call call, QueueValue queue) {
    JobHistory history = queue.history();
    int tokens = history.tokens();
    if (tokens <= TOKENS_PER_CHECK) {
      return false;
    }
    long bytes = history.tokenBytes();
    long share = (bytes + call.memory().room(MemoryPurpose.TOKENS)) / 4 * 3;
    long fitting = share / Math.ceilDiv(bytes, tokens) - TOKENS_PER_CHECK;
    if (fitting >= tokens) {
      return false;
    }
    long kept = Math.max(fitting, tokens - STEP_TOKENS);
    kept = Math.max(TOKENS_PER_CHECK, kept - kept % TOKENS_PER_CHECK);
    QueueOperations.KEEPTOKENS.apply(call, queue, kept);
    return true;
  }

  private static boolean evictTokens(Call call, QueueValue queue) {
    JobHistory history = queue.history();
    if (history.dispensableTokens() == 0 || call.memory().room(MemoryPurpose.EXPENDABLE) >= 0) {
      return false;
    }
    int evicted = Math.min(STEP_TOKENS, history.dispensableTokens());
    QueueOperations.KEEPTOKENS.apply(call, queue, history.tokens() - evicted);
    return true;
  }

  static boolean isKept(Call call, QueueValue queue) {
    return queue.options().results() > 0 && call.memory().room(MemoryPurpose.DATA) >= 0;
  }

  /**
   * Records a job in the history before it leaves its queue. A replacement that still waits behind
   * a leased job is not recorded.
   */
  static void finish(Call call, int key, QueueValue queue, QueueJob job, JobOutcome outcome) {
    if (isKept(call, queue) && queue.find(job.id(new Slice())) == job) {
      long now = call.monotonicMillis().now();
      QueueOperations.FINISH.apply(call, key, queue, job, now, outcome);
    }
  }

  /** Records the job's current delivery as a failed attempt. */
  static void failedAttempt(Call call, QueueValue queue, QueueJob job, Slice error) {
    if (isKept(call, queue)) {
      long now = call.monotonicMillis().now();
      QueueOperations.ATTEMPT.apply(call, queue, job, now, error);
    }
  }

  /**
   * Evicts up to eight finished jobs from the history for each of the {@code added} ones, if the
   * server is nearly full. Flows keep creating children, whose history could otherwise outgrow the
   * periodic eviction.
   */
  static void yieldToFlows(Call call, QueueValue queue, int added) {
    int dispensable = queue.history().dispensableFinished();
    if (dispensable > 0 && call.memory().room(MemoryPurpose.OPTIONAL) < 0) {
      evictFinished(call, queue, (int) Math.min(dispensable, 8L * added));
    }
  }

  /** Evicts up to {@code count} finished jobs, the oldest first. */
  static void evictFinished(Call call, QueueValue queue, int count) {
    Slice id = queue.oldestFinished();
    for (int i = 0; i < count && id != null; i++, id = queue.oldestFinished()) {
      QueueOperations.FORGET.apply(call, queue, id);
    }
  }

  /** Assigns the id of a job that was just put to its group, if DEDUP keeps the id. */
  static void assignId(Call call, QueueValue queue, QueueJob job) {
    Slice group = queue.options().dedup() > 0 ? groupToAssign(call, job) : null;
    if (group != null) {
      QueueOperations.IDGROUP.apply(call, queue, job.id(new Slice()), group);
    }
  }

  /** Assigns the results that were just stored to the groups of their jobs. */
  static void assignResults(Call call, QueueValue queue, List<QueueJob> jobs) {
    for (int i = 0; i < jobs.size() && queue.options().results() > 0; i++) {
      Slice group = groupToAssign(call, jobs.get(i));
      if (group != null) {
        QueueOperations.RESULTGROUP.apply(call, queue, jobs.get(i).id(new Slice()), group);
      }
    }
  }

  private static @Nullable Slice groupToAssign(Call call, QueueJob job) {
    return job.group() != null && call.hasFeatures(FeatureVersion.JOB_GROUP_LIMITS)
        ? job.group(new Slice())
        : null;
  }
}
