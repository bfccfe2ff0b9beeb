package io.miniredis.client.internal.worker;

import io.miniredis.client.JobSuspension;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.connection.Request;
import org.jspecify.annotations.Nullable;

/** Unwinds a handler because one of its steps has to wait, or has failed and will be retried. */
final class Suspension extends JobSuspension {
  private static final long serialVersionUID = 1;

  final String step;

  /**
   * The command that suspends the job; null after a failure, or if the server has suspended it
   * already.
   */
  final transient @Nullable Request<String> request;

  Suspension(String step, @Nullable Request<String> request, @Nullable Throwable failure) {
    super(step, failure);
    this.step = step;
    this.request = request;
  }

  /** Whether an exception is a suspension, or wraps one. */
  static boolean isIn(Throwable thrown) {
    return ErrorText.find(thrown, Suspension.class) != null;
  }

  /** Returns a copy to throw again: in try-with-resources, an exception cannot suppress itself. */
  Suspension again() {
    return new Suspension(step, request, getCause());
  }
}
