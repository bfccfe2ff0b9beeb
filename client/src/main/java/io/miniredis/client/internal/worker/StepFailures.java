package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.StepFailedException;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the final failures of steps, and remembers which step each exception of a delivery came
 * from, so that Q.FAIL can name that step.
 */
final class StepFailures {
  private static final int MAX_MESSAGE_LENGTH = 1000;
  private static final String SEPARATOR = ": ";

  /**
   * The step that an exception came from.
   *
   * @param isFinal whether the failure is permanent, so that a retry of the job would get it again
   */
  private record Source(String step, boolean isFinal) {}

  private final IdentityHashMap<Throwable, Source> sources = new IdentityHashMap<>(2);
  private final IdentityHashMap<Throwable, Throwable> originals = new IdentityHashMap<>(2);

  /**
   * Encodes a step's permanent failure as {@code type: message} for storing on the server. Returns
   * null if the exception is transient. The stored failure of a nested step is permanent for the
   * enclosing step too.
   */
  static byte @Nullable [] encodeIfFinal(Throwable thrown) {
    StepFailedException nested = ErrorText.find(thrown, StepFailedException.class);
    if (nested != null) {
      return Utf8.bytes(nested.errorType() + SEPARATOR + nested.errorMessage());
    }
    if (!(ErrorText.verdict(thrown) instanceof DoNotRetryException reason)) {
      return null;
    }
    String message = Objects.requireNonNullElse(reason.getMessage(), "");
    String start = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    return Utf8.bytes(reason.getClass().getName() + SEPARATOR + start);
  }

  /**
   * Returns the exception that the handler sees for a stored failure.
   *
   * @param original what the work threw; null in a replay
   */
  synchronized StepFailedException decode(
      String step, byte[] stored, @Nullable Throwable original) {
    String[] parts = Replies.text(stored).split(SEPARATOR, 2);
    var failure = new StepFailedException(step, parts[0], parts.length > 1 ? parts[1] : "");
    if (original != null) {
      originals.put(failure, original);
    }
    return blame(failure, step, true);
  }

  /** Notes the step that an exception comes from, and returns the exception. */
  synchronized <E extends Throwable> E blame(E failure, String step, boolean isFinal) {
    sources.putIfAbsent(failure, new Source(step, isFinal));
    return failure;
  }

  /**
   * Returns the failure to report to the server after the handler has thrown; one that comes from a
   * stored step outcome is wrapped in a {@code DoNotRetryException}. The original causes are
   * attached to stored step failures only here: a replay lacks them, so the handler must never see
   * them.
   */
  synchronized Throwable prepareReport(Throwable thrown) {
    originals.keySet().removeIf(failure -> failure.getCause() != null); // set by the handler
    originals.forEach(Throwable::initCause);
    Source source = source(thrown);
    return source == null || !source.isFinal
        ? thrown
        : new DoNotRetryException(
            "the outcome of step "
                + LogText.escape(source.step)
                + " is stored, so retry the job from that step",
            thrown);
  }

  /** The name of the step that an exception or one of its causes comes from; null if none does. */
  synchronized @Nullable String stepOf(Throwable thrown) {
    Source source = source(thrown);
    return source == null ? null : source.step;
  }

  /**
   * Finds the step behind an exception: that of the innermost cause with a stored outcome, or else
   * of the outermost cause that came from a step.
   */
  private @Nullable Source source(Throwable thrown) {
    Source found = null;
    for (Throwable each : ErrorText.chain(thrown)) {
      Source source = sources.get(each);
      found = source != null && (found == null || source.isFinal) ? source : found;
    }
    return found;
  }
}
