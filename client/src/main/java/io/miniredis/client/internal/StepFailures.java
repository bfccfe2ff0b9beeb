package io.miniredis.client.internal;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.StepFailedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ForkJoinTask;
import org.jspecify.annotations.Nullable;

/**
 * The failures of the steps of one delivery, and which of them are final.
 *
 * <p>A failure is final once the handler goes on from it. With one thread, that is any later step.
 * With several, a later step may belong to a task that merely runs beside the failed one, and
 * nothing tells who has caught an exception. {@link #follows} decides that from the threads and
 * their stacks. The handler's own next step always counts, since it may have joined the task.
 *
 * <p>Threads alone cannot decide it: a pool's thread runs both the catch block of a task, whose
 * fallback must not be followed by a second try, and the next task, which must not cost the first
 * its retries. Two calls from the same line count as two tasks, so a loop over fallbacks in another
 * thread makes its failures final only at the handler's next step or wait.
 */
final class StepFailures {
  private static final int MAX_MESSAGE_LENGTH = 1000;
  private static final String SEPARATOR = ": ";

  /** A failure that is not final, with the threads that were working on steps at the time. */
  private record Pending(
      StepFailedException failure, Thread thread, boolean inHandler, Set<Thread> working) {}

  /** The step that an exception comes from, and whether a retry would meet it again. */
  private record Source(String step, boolean isFinal) {}

  private final Thread handler;
  private final List<Pending> pending = new ArrayList<>();
  private final IdentityHashMap<Throwable, Source> sources = new IdentityHashMap<>(2);
  private final IdentityHashMap<Throwable, Exception> originals = new IdentityHashMap<>(2);
  private final List<Pending> interrupted = new ArrayList<>(); // a replay knows nothing of these
  private int raised; // failures, also replayed ones
  private int passed; // those before the latest step in the handler's thread

  StepFailures(Thread handler) {
    this.handler = handler;
  }

  /** Describes an exception for the server. The failure of an inner step stays what it was. */
  static byte[] encode(Exception thrown) {
    if (thrown instanceof StepFailedException inner) {
      return PendingCalls.key(inner.errorType() + SEPARATOR + inner.errorMessage());
    }
    String message = Objects.requireNonNullElse(thrown.getMessage(), "");
    String start = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    return PendingCalls.key(thrown.getClass().getName() + SEPARATOR + start);
  }

  static StepFailedException decode(String step, byte[] stored) {
    String[] parts = Replies.text(stored).split(SEPARATOR, 2);
    return new StepFailedException(step, parts[0], parts.length > 1 ? parts[1] : "");
  }

  boolean isHandlerThread() {
    return handler.equals(Thread.currentThread());
  }

  /** Notes that the work of a step has thrown in this thread, and returns what to throw instead. */
  synchronized StepFailedException add(String step, Exception original, Set<Thread> working) {
    StepFailedException failure = decode(step, encode(original));
    List<Throwable> inner = ErrorText.chain(original);
    pending.removeIf(each -> inner.contains(each.failure)); // this failure stands for them
    pending.add(new Pending(failure, Thread.currentThread(), isInHandler(failure), working));
    originals.put(failure, original);
    raised++;
    return blame(failure, step, false);
  }

  /** Returns a stored failure, to be thrown again. */
  synchronized StepFailedException replayed(String step, byte[] stored) {
    raised++;
    return blame(decode(step, stored), step, true);
  }

  /** The number of failures that the handler's thread has gone on from. */
  synchronized int passed() {
    return passed;
  }

  /**
   * Notes that the handler has interrupted a step, unless another has failed beside it: a replay
   * then interrupts it again, as a structured task scope does.
   *
   * @param passedAtStart the value of {@link #passed()} when its work began
   */
  synchronized void addInterrupted(String step, int passedAtStart, Set<Thread> working) {
    if (raised == passedAtStart) {
      StepFailedException here = new StepFailedException(step, "", "");
      interrupted.add(new Pending(here, Thread.currentThread(), isInHandler(here), working));
    }
  }

  /** An interrupted step that a step of this thread, or a wait, goes on from; null for none. */
  synchronized @Nullable String interruptedBefore(boolean waits, boolean isNested) {
    for (Pending each : interrupted) {
      if (waits || follows(each, new Throwable(), isNested)) {
        return each.failure.step();
      }
    }
    return null;
  }

  /** Notes the step that an exception comes from, and returns the exception. */
  synchronized <E extends Throwable> E blame(E failure, String step, boolean isFinal) {
    sources.put(failure, new Source(step, isFinal));
    return failure;
  }

  /** The failures that become final by a step that this thread begins, or by a wait. */
  synchronized List<StepFailedException> leftBehind(boolean waits, boolean isNested) {
    if (isHandlerThread()) {
      passed = raised;
    }
    if (pending.isEmpty()) {
      return List.of();
    }
    Throwable here = new Throwable();
    return pending.stream()
        .filter(each -> waits || follows(each, here, isNested))
        .map(Pending::failure)
        .toList();
  }

  /** Notes that the server has a failure. */
  synchronized void stored(StepFailedException failure) {
    pending.removeIf(each -> each.failure.equals(failure));
    blame(failure, failure.step(), true);
  }

  private boolean follows(Pending earlier, Throwable here, boolean isNested) {
    Thread thread = Thread.currentThread();
    if (thread.equals(earlier.thread)) {
      return earlier.inHandler || isInHandler(here) || isSameTask(earlier.failure, here);
    }
    return !isNested
        && (isInHandler(here) || (earlier.inHandler && !earlier.working.contains(thread)));
  }

  /** The handler's thread also runs tasks of a parallel stream. */
  private boolean isInHandler(Throwable here) {
    return isHandlerThread()
        && Arrays.stream(here.getStackTrace()).noneMatch(StepFailures::isForkJoin);
  }

  /**
   * Whether one method has made both calls, from different lines, as with a try and its catch.
   * Otherwise a pool has given the thread its next task.
   */
  private static boolean isSameTask(Throwable first, Throwable second) {
    Iterator<StackTraceElement> others = callers(second).iterator();
    for (StackTraceElement frame : callers(first)) {
      StackTraceElement other = others.hasNext() ? others.next() : frame;
      if (!frame.equals(other)) {
        return frame.getClassName().equals(other.getClassName())
            && frame.getMethodName().equals(other.getMethodName());
      }
    }
    return false;
  }

  /** The frames that have led to the newest step, the outermost first. */
  private static Deque<StackTraceElement> callers(Throwable here) {
    Deque<StackTraceElement> frames = new ArrayDeque<>();
    Arrays.stream(here.getStackTrace())
        .dropWhile(frame -> !frame.getClassName().equals(DefaultSteps.class.getName()))
        .dropWhile(frame -> frame.getClassName().equals(DefaultSteps.class.getName()))
        .takeWhile(frame -> !isForkJoin(frame))
        .filter(frame -> !frame.getClassName().startsWith("java.util.stream."))
        .forEach(frames::push);
    return frames;
  }

  private static boolean isForkJoin(StackTraceElement frame) {
    return frame.getClassName().equals(ForkJoinTask.class.getName());
  }

  /**
   * Returns what decides about a job whose handler has ended with an exception. Only now do
   * failures get their causes, so that a handler cannot take another branch when they are replayed.
   */
  synchronized Throwable verdict(Throwable thrown) {
    originals.keySet().removeIf(failure -> failure.getCause() != null); // set by the handler
    originals.forEach(Throwable::initCause);
    Source source = source(thrown);
    if (source == null) {
      return thrown;
    }
    if (source.isFinal) {
      return new DoNotRetryException(
          "the outcome of step " + source.step + " is stored, so retry the job from that step",
          thrown);
    }
    Throwable original = thrown;
    while (originals.containsKey(original)) {
      original = originals.get(original);
    }
    return blame(original, source.step, false);
  }

  /** The name of the step that an exception or one of its causes comes from; null if none does. */
  synchronized @Nullable String stepOf(Throwable thrown) {
    Source source = source(thrown);
    return source == null ? null : source.step;
  }

  /** The innermost final source, or else the outermost one. */
  private @Nullable Source source(Throwable thrown) {
    Source found = null;
    for (Throwable each : ErrorText.chain(thrown)) {
      Source source = sources.get(each);
      found = source != null && (found == null || source.isFinal) ? source : found;
    }
    return found;
  }
}
