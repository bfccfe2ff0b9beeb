package io.miniredis.client.internal;

import io.miniredis.client.JobSuspension;
import org.jspecify.annotations.Nullable;

/** A suspension with its command. */
final class Suspension extends JobSuspension {
  private static final long serialVersionUID = 1;

  /** The name of the step. */
  final String step;

  /** The command that suspends the job; null if the server has ended the delivery already. */
  final transient @Nullable Request<String> request;

  Suspension(String step, @Nullable Request<String> request) {
    super(step);
    this.step = step;
    this.request = request;
  }

  /** Returns a copy to throw again: in try-with-resources, an exception cannot suppress itself. */
  Suspension again() {
    return new Suspension(step, request);
  }
}
