package io.miniredis.client;

import org.jspecify.annotations.Nullable;

/**
 * Ends a handler whose job has to wait in {@link Steps#gather} or {@link Steps#sleep}. The worker
 * catches it, also as the cause of another exception, and suspends the job. It is an {@link Error},
 * so that {@code catch (Exception e)} lets it pass. A handler that swallows it makes its job dead.
 */
public final class JobSuspension extends Error {
  private static final long serialVersionUID = 1;

  /** The name of the step. */
  final String step;

  /** The command that suspends the job. */
  final transient Request<String> request;

  JobSuspension(String step, Request<String> request) {
    super("the job waits in its step " + step, null, false, false);
    this.step = step;
    this.request = request;
  }

  /** The failure of a handler that has gone on after this. */
  DoNotRetryException swallowed(@Nullable Throwable thrown) {
    return new DoNotRetryException(
        "the handler went on although its job has to wait in step "
            + step
            + ": it must not catch JobSuspension, Error or Throwable without throwing it again",
        thrown);
  }
}
