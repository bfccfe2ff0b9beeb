package io.miniredis.client;

import org.jspecify.annotations.Nullable;

/**
 * Ends a handler whose job has to wait in {@link Steps#gather}, {@link Steps#await} or {@link
 * Steps#sleep}. The worker catches it, also as the cause of another exception, and suspends the
 * job. It is an {@link Error}, so that {@code catch (Exception e)} lets it pass. A handler that
 * swallows it and returns makes its job dead.
 */
public final class JobSuspension extends Error {
  private static final long serialVersionUID = 1;

  /** The name of the step. */
  final String step;

  /** The command that suspends the job; null if the server has ended the delivery already. */
  final transient @Nullable Request<String> request;

  JobSuspension(String step, @Nullable Request<String> request) {
    super("the job waits in its step " + step, null, false, false);
    this.step = step;
    this.request = request;
  }

  /** Returns a copy to throw again: in try-with-resources, an exception cannot suppress itself. */
  JobSuspension again() {
    return new JobSuspension(step, request);
  }
}
