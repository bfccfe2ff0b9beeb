package io.miniredis.client;

import io.miniredis.client.internal.LogText;
import org.jspecify.annotations.Nullable;

/**
 * Ends a handler before its job is finished. It is an {@link Error}, so that {@code catch
 * (Exception e)} lets it pass. The worker catches it, also as the cause of another exception.
 *
 * <ul>
 *   <li>Without a cause, the job has to wait in {@link Steps#gather}, {@link Steps#await} or {@link
 *       Steps#sleep}. A handler that swallows it and returns makes its job dead. Kotlin's {@code
 *       runCatching} does that, so keep waits out of it.
 *   <li>With a cause, the work of {@link Steps#run} has thrown that exception, which is not final.
 *       The delivery fails with it, whatever the handler catches or returns.
 * </ul>
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public abstract class JobSuspension extends Error {
  private static final long serialVersionUID = 1;

  /**
   * Creates the error for the step with this name. Only one from {@link Steps} suspends a job.
   *
   * @param failure what the work of the step has thrown; null if the step waits
   */
  protected JobSuspension(String step, @Nullable Throwable failure) {
    super(
        (failure == null ? "the job waits in its step " : "the delivery has failed in step ")
            + LogText.escape(step),
        failure,
        false,
        false);
  }
}
