package io.miniredis.client;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link JobInterceptor} that also runs around a {@link BatchHandler}. One call cannot run in the
 * contexts of two tenants, so the worker passes only jobs with equal {@linkplain #batchKey keys} to
 * one call. {@link #intercept} gets the first of them, and its outcome counts for all.
 */
public interface BatchInterceptor extends JobInterceptor {
  /**
   * Returns what the interceptor reads from a job, such as its tenant header; a constant if it
   * treats all jobs alike. If this throws, the job runs alone.
   */
  @Nullable Object batchKey(Job<byte[]> job);

  /** Returns {@code interceptor} with a function for {@link #batchKey}. */
  static BatchInterceptor of(
      Function<Job<byte[]>, ? extends @Nullable Object> key, JobInterceptor interceptor) {
    return new BatchInterceptor() {
      @Override
      public @Nullable Object batchKey(Job<byte[]> job) {
        return key.apply(job);
      }

      @Override
      public void intercept(Job<byte[]> job, Chain chain) throws Exception {
        interceptor.intercept(job, chain);
      }
    };
  }
}
