package io.miniredis.client;

/**
 * Ends a handler whose job has to wait in {@link Steps#gather}, {@link Steps#await} or {@link
 * Steps#sleep}. The worker catches it, also as the cause of another exception, and suspends the
 * job. It is an {@link Error}, so that {@code catch (Exception e)} lets it pass. A handler that
 * swallows it and returns makes its job dead. Kotlin's {@code runCatching} does that, so keep waits
 * out of it.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public abstract class JobSuspension extends Error {
  private static final long serialVersionUID = 1;

  /** Creates the error for the step with this name. Only one from {@link Steps} suspends a job. */
  protected JobSuspension(String step) {
    super("the job waits in its step " + step, null, false, false);
  }
}
