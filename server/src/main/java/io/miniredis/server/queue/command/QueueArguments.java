package io.miniredis.server.queue.command;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.queue.value.OperationReader;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of queue commands: numbers within bounds, ids, and the queues and jobs they name.
 */
final class QueueArguments {

  private static final int MAX_ID_LENGTH = 512;

  private static final int MAX_LIST_LENGTH = 4096;

  private QueueArguments() {}

  /**
   * Parses the argument at index {@code arg} as a duration in milliseconds.
   *
   * @param name the option's name, for the error message
   * @param min the shortest valid duration
   */
  static long millis(Call call, int arg, String name, long min) {
    Slice text = call.arg(arg);
    if (!text.isLong() || text.asLong() < min || text.asLong() > QueueOptions.MAX_MILLIS) {
      throw CommandError.of(
          "ERR "
              + name
              + " must be from "
              + min
              + " to "
              + QueueOptions.MAX_MILLIS
              + " milliseconds");
    }
    return text.asLong();
  }

  /**
   * Parses the argument at index {@code arg} as a Unix time in milliseconds, and returns the
   * milliseconds until then; 0 if it has passed.
   *
   * @param name the option's name, for the error message
   */
  static long millisUntil(Call call, int arg, String name) {
    long at = integer(call, arg, name);
    if (at < 0 || at - call.time() > QueueOptions.MAX_MILLIS) {
      throw CommandError.of(
          "ERR " + name + " must be a Unix time in milliseconds within the next 100 years");
    }
    return Math.max(0, at - call.time());
  }

  /**
   * Parses the argument at index {@code arg} as a positive 32-bit integer.
   *
   * @param name the option's name, for the error message
   */
  static int positive(Call call, int arg, String name) {
    long value = integer(call, arg, name);
    if (value < 1 || value > Integer.MAX_VALUE) {
      throw CommandError.of("ERR " + name + " must be from 1 to " + Integer.MAX_VALUE);
    }
    return (int) value;
  }

  /**
   * Parses the argument at index {@code arg} as an integer.
   *
   * @param name the option's name, for the error message
   */
  static long integer(Call call, int arg, String name) {
    long value = Numbers.parseLong(call.buffer(), call.offset(arg), call.length(arg), 0);
    if (value == 0 && !call.arg(arg).isLong()) {
      throw CommandError.of("ERR " + name + " must be an integer");
    }
    return value;
  }

  /**
   * Passes over the values of an option that has just been read with their count, and returns that.
   *
   * @param wrong the error if fewer follow
   */
  static int skipList(Call call, OptionReader options, CommandError wrong) {
    int count = (int) call.longArg(options.value(), 0, call.argc() - options.value() - 1L, wrong);
    options.skip(count);
    return count;
  }

  /** The error for an option that is unknown, lacks its value, or contradicts an earlier one. */
  static CommandError unexpected(Slice word) {
    return CommandError.of("ERR syntax error at " + OperationReader.shortened(word));
  }

  /**
   * Parses the argument at index {@code arg} as an integer; throws unless it is from {@code min} to
   * {@code max}, inclusive.
   */
  static long within(Call call, int arg, long min, long max) {
    long n = call.longArg(arg);
    if (n < min || n > max) {
      throw CommandError.OUT_OF_RANGE;
    }
    return n;
  }

  /**
   * Parses the options in the arguments from 2 up to {@code end}, exclusive. Those not given keep
   * their value from {@code others}.
   */
  static QueueOptions options(Call call, int end, QueueOptions others) {
    QueueOptions options = others;
    boolean linked = false;
    for (int i = 2; i < end; i += 2) {
      QueueOption option = call.arg(i).oneOf(QueueOption.values());
      if (option == null) {
        throw CommandError.of("ERR a queue has no option " + call.arg(i));
      }
      if (i + 1 == end) {
        throw CommandError.of("ERR " + option + " needs a value");
      }
      call.requireFeatures(option.featureVersion(), option.name());
      if (option == QueueOption.DEADLETTER) {
        checkDeadLetter(call, i, linked);
        linked = true;
      }
      try {
        options = options.with(option, call.arg(i + 1));
      } catch (IllegalArgumentException e) {
        throw CommandError.of("ERR " + e.getMessage());
      }
    }
    return options;
  }

  /**
   * Checks that the user may make this change of options, and returns {@code wanted}. A new
   * DEADLETTER requires the right to put jobs into that queue, and a new IDLE the right to delete
   * this one.
   */
  static QueueOptions permitted(Call call, QueueOptions present, QueueOptions wanted) {
    byte[] letters = wanted.deadLetterKey();
    if (letters.length > 0 && !Arrays.equals(letters, present.deadLetterKey())) {
      call.permissions().require(Right.PUT_JOBS, Slice.of(letters));
    }
    long idle = wanted.value(QueueOption.IDLE);
    if (idle != 0 && idle != present.value(QueueOption.IDLE)) {
      call.permissions().require(Right.DELETE_KEYS, call.arg(1));
    }
    return wanted;
  }

  /**
   * Rejects a queue as its own dead-letter queue, and a second DEADLETTER, whose key would not be
   * locked.
   */
  private static void checkDeadLetter(Call call, int option, boolean isRepeated) {
    if (isRepeated) {
      throw unexpected(call.arg(option));
    }
    if (call.arg(option + 1).contentEquals(call.arg(1))) {
      throw QueueErrors.OWN_DEAD_LETTER;
    }
    if (call.length(option + 1) > 0) {
      call.permissions().require(call.arg(1), true, true); // the link gives its jobs away
    }
  }

  /**
   * Checks the length of the argument at index {@code arg}, the name of a job, a group or a
   * schedule. A command that stores it also checks it with {@link NewNames}.
   */
  static Slice id(Call call, int arg) {
    Slice id = call.arg(arg);
    if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
      throw QueueErrors.ID_LENGTH;
    }
    return id;
  }

  /**
   * Parses a trailing {@code GROUP name} at argument index {@code arg}, and returns the name; null
   * if the command ends before it.
   */
  static @Nullable Slice group(Call call, int arg) {
    if (arg == call.argc()) {
      return null;
    }
    if (arg + 2 != call.argc() || !call.argIs(arg, "GROUP")) {
      throw unexpected(call.arg(arg));
    }
    return groupName(call, arg + 1);
  }

  /**
   * Validates the argument at index {@code arg} as a job group's name. Returns it in a new slice,
   * which stays valid while other arguments are read.
   */
  static Slice groupName(Call call, int arg) {
    id(call, arg);
    return call.arg(arg, new Slice());
  }

  /** The call's queue; throws NOQUEUE if it is absent. */
  static QueueValue existing(Call call) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue == null) {
      throw QueueErrors.NO_QUEUE;
    }
    return queue;
  }

  /**
   * Throws if the queue is shut down and has no job left to deliver. Used by commands whose OK
   * would wrongly suggest that the queue works again.
   */
  static void checkNotClosed(QueueValue queue) {
    if (queue.isClosed()) {
      throw QueueErrors.CLOSED;
    }
  }

  /**
   * Returns the call's queue. Throws if it is absent, or was deleted while the command was blocked.
   */
  static QueueValue existingOrGone(Call call) {
    if (call.block().isValueLost()) {
      throw QueueErrors.GONE;
    }
    return existing(call);
  }

  /**
   * Finds the leased job that a command names, or returns null. If the command gives a delivery
   * number, an expired lease still counts, until the job is delivered again.
   *
   * @param id the index of the argument with the job's id
   * @param delivery the index of the argument with the delivery number; 0 if there is none
   */
  static @Nullable QueueJob find(Call call, QueueValue queue, int id, int delivery) {
    QueueJob job = queue.find(call.arg(id));
    boolean held =
        job != null
            && (delivery == 0
                ? job.state() == JobState.LEASED
                : job.isHeldBy(call.longArg(delivery)));
    return held ? job : null;
  }

  /**
   * Returns the leased job that a command names, or throws NOTLEASED. {@code id} and {@code
   * delivery} are argument indexes, as in {@link #find}.
   */
  static QueueJob held(Call call, QueueValue queue, int id, int delivery) {
    QueueJob job = find(call, queue, id, delivery);
    if (job == null) {
      throw notLeased(call.arg(id).toString());
    }
    return job;
  }

  /**
   * The time of a put that happens now, as a tick. Unlike {@code now}, the current tick, it is
   * shown as exactly the time of the command.
   */
  static long putTime(Call call, long now) {
    return call.monotonicMillis().offset().tickOf(call.time(), now);
  }

  /** The milliseconds since a job was put. */
  static long age(Call call, QueueJob job) {
    return Math.max(0, putTime(call, call.monotonicMillis().now()) - job.putAt());
  }

  /** Returns the job's step with the given name; throws if there is none. */
  static JobStep step(QueueJob job, Slice name) {
    JobStep step = job.flow().step(name);
    if (step == null) {
      throw CommandError.of(
          "ERR the job has no step "
              + OperationReader.shortened(name)
              + ": Q.STEPS lists its steps");
    }
    return step;
  }

  /**
   * The time from which TIMELIMIT counts: that of the delivery, or, if a test was advancing the
   * clock then, the end of that advance.
   */
  static long timeLimitStart(Call call, QueueJob job) {
    return call.monotonicMillis().endOfAdvance(job.deliveredAt());
  }

  static CommandError notLeased(String ids) {
    return CommandError.of(StableErrors.NOT_LEASED + ids);
  }

  /** Appends an id to the list of an error message, up to a maximal length. */
  static void appendId(StringBuilder ids, Slice id) {
    if (ids.length() > MAX_LIST_LENGTH) {
      return;
    }
    ids.append(ids.isEmpty() ? "" : " ").append(id);
    if (ids.length() > MAX_LIST_LENGTH) {
      ids.append(" ...");
    }
  }

  /**
   * Parses {@code STATE name} at argument index {@code arg}; null if the keyword STATE is not
   * there.
   */
  static @Nullable JobState parse(Call call, int arg) {
    if (arg >= call.argc() || !call.argIs(arg, "STATE")) {
      return null;
    }
    for (JobState state : JobState.values()) {
      if (arg + 1 < call.argc() && call.argIs(arg + 1, state.name())) {
        return state;
      }
    }
    throw QueueErrors.STATE;
  }
}
