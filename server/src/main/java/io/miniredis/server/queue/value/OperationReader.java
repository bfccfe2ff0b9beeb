package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arguments of a {@link QueueOperation} in order, and validates them without changing the
 * queue. All commands of a {@link Call} share one instance.
 */
public final class OperationReader {
  private static final int MAX_TEXTS = 4; // of one operation
  private static final int MAX_WORD_LENGTH = 32;
  private static final int KEPT_JOBS = 4096; // the longest list whose array is reused

  /** The states that an operation requires of its jobs. */
  enum Jobs {
    ANY("job"),
    READY("ready job"),
    DELAYED("delayed job"),
    WAITING("ready or delayed job"),
    LEASED("leased job"),
    /**
     * Requires a job that its consumer may still acknowledge: it is leased, or its lease has
     * expired and it was not delivered again.
     */
    HELD("leased job"),
    DEAD("dead job"),
    DISCARDABLE("dead job"),
    SUSPENDED("suspended job"),
    /**
     * The latest version of a job: if a put has replaced it while it is leased, the replacement.
     */
    NEWEST("job");

    private final String description;

    Jobs(String description) {
      this.description = description;
    }

    boolean include(QueueJob job) {
      return switch (this) {
        case ANY, NEWEST -> true;
        case READY -> job.state() == JobState.READY;
        case WAITING -> job.isWaiting();
        case DELAYED -> job.state() == JobState.DELAYED;
        case LEASED -> job.state() == JobState.LEASED;
        case HELD -> job.isHeld();
        case SUSPENDED -> job.state() == JobState.SUSPENDED;
        case DEAD -> job.state() == JobState.DEAD;
        case DISCARDABLE -> job.isDiscardable();
      };
    }
  }

  private final Slice view = new Slice();
  private final Slice[] texts = new Slice[MAX_TEXTS];
  private List<QueueJob> jobs = new ArrayList<>();
  private @Nullable Call call;
  private @Nullable QueueValue queue;
  private @Nullable QueueOperation operation;
  private int first;
  private int next;
  private int end;
  private int textCount;

  public OperationReader() {
    for (int i = 0; i < texts.length; i++) {
      texts[i] = new Slice();
    }
  }

  /**
   * Replays an operation on the call's queue, which is created if absent.
   *
   * @param firstArgument the index of the operation's first argument
   * @return the index after its last argument
   */
  public int replay(Call applying, QueueOperation replayed, int firstArgument) {
    first = firstArgument;
    end = replayed.end(applying, first);
    queue = applying.findOrCreate(1, QueueValue.TYPE);
    call = applying;
    operation = replayed;
    next = first;
    try {
      replayed.replay(this);
      if (queue().hasFlowWork()) {
        queue().flows().dropReports(); // what has come of them is logged too
      }
      return end;
    } finally {
      release();
    }
  }

  /** Drops the references to the queue and to the client's input. */
  private void release() {
    queue = null;
    view.clear();
    while (textCount > 0) {
      texts[--textCount].clear();
    }
    if (jobs.size() > KEPT_JOBS) {
      jobs = new ArrayList<>();
    }
    jobs.clear();
  }

  Call call() {
    return Objects.requireNonNull(call);
  }

  QueueValue queue() {
    return Objects.requireNonNull(queue);
  }

  /**
   * During a replay, moves the server's monotonic time forward to that of the logged change, if it
   * is behind.
   */
  void continueFrom(long tick) {
    if (call().isReplayed()) {
      call().monotonicMillis().continueFrom(tick);
    }
  }

  boolean hasNext() {
    return next < end;
  }

  /** Reads the next argument into a slice that stays valid until the operation ends. */
  Slice text() {
    return call().arg(next++, texts[textCount++]);
  }

  Slice text(int minLength, int maxLength) {
    Slice text = text();
    if (text.length() < minLength || text.length() > maxLength) {
      throw invalid("must have from " + minLength + " to " + maxLength + " bytes");
    }
    return text;
  }

  /** Unpacks the next argument, with a parser that throws an IllegalArgumentException. */
  <T> T packed(Function<Slice, T> parser) {
    try {
      return parser.apply(word());
    } catch (IllegalArgumentException e) {
      throw invalid("is invalid");
    }
  }

  /** Reads the next argument into a slice that the next read reuses. */
  Slice word() {
    return call().arg(next++, view);
  }

  long number() {
    return number(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /**
   * Reads a number within bounds. A replay clamps it instead of failing, so that a log always
   * loads.
   */
  long number(long min, long max) {
    if (!word().isLong()) {
      throw invalid("must be an integer");
    }
    long number = view.asLong();
    if ((number < min || number > max) && !call().isReplayed()) {
      throw invalid("must be from " + min + " to " + max);
    }
    return Math.clamp(number, min, max);
  }

  /** Reads the next argument as a time in milliseconds since the epoch; 0 stands for none. */
  long time() {
    return number(0, QueueJob.LATEST);
  }

  <E extends Enum<E>> E constant(E[] constants) {
    E constant = word().oneOf(constants);
    if (constant == null) {
      throw invalid("must be one of " + List.of(constants));
    }
    return constant;
  }

  /** Reads a job id, returns that job, and wakes the clients that are blocked on it. */
  QueueJob job(Jobs wanted) {
    QueueJob job = queue().find(word());
    if (job == null || !wanted.include(job)) {
      throw error("there is no " + wanted.description + " " + shortened(view));
    }
    ResultWaiters.wake(call(), job);
    QueueJob successor = job.successor();
    return wanted == Jobs.NEWEST && successor != null ? successor : job;
  }

  /**
   * Reads all remaining arguments as job ids, and returns those jobs. Throws if an id is repeated,
   * or a job is not in a {@code wanted} state.
   */
  List<QueueJob> jobs(Jobs wanted) {
    try {
      while (hasNext()) {
        QueueJob job = job(wanted);
        if (!queue().mark(job, true)) {
          throw invalid(shortened(view) + " is repeated");
        }
        jobs.add(job);
      }
      return jobs;
    } finally {
      for (int i = 0; i < jobs.size(); i++) {
        queue().mark(jobs.get(i), false);
      }
    }
  }

  RepeatingJob repeatingJob() {
    RepeatingJob repeat = queue().repeats().find(word());
    if (repeat == null) {
      throw error("there is no repeating job " + shortened(view));
    }
    return repeat;
  }

  /** Truncates an argument so that it can be quoted in an error message. */
  public static String shortened(Slice word) {
    return new Slice()
        .wrap(word.array(), word.offset(), Math.min(word.length(), MAX_WORD_LENGTH))
        .toString();
  }

  /** The error for the argument that was read last. */
  CommandError invalid(String problem) {
    return error(Objects.requireNonNull(operation).argument(next - first - 1) + " " + problem);
  }

  CommandError error(String problem) {
    return CommandError.of(
        "ERR Q.APPLY " + Objects.requireNonNull(operation).name + ": " + problem);
  }
}
