package io.miniredis.client.internal.worker;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.miniredis.client.BatchInterceptor;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.queue.Interceptors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a handler through the job interceptors that its client has at that moment. */
record JobInterceptorChain(Interceptors interceptors) {
  private static final Logger LOG = LoggerFactory.getLogger(JobInterceptorChain.class);

  /** Divides a batch into the jobs that may share a call of the handler. */
  Collection<List<LeasedJob>> partition(List<LeasedJob> batch) {
    List<JobInterceptor> chain = interceptors.ofJobs();
    if (batch.size() == 1 || chain.isEmpty()) {
      return List.of(batch);
    }
    return batch.stream()
        .collect(groupingBy(job -> batchKey(chain, job), LinkedHashMap::new, toList()))
        .values();
  }

  /**
   * Returns a key that is equal for jobs that may share a batch. If an interceptor gives no key, it
   * is the job itself, which then runs alone.
   */
  private static Object batchKey(List<JobInterceptor> chain, LeasedJob job) {
    Job<byte[]> encoded = job.raw.decode(Codec.bytes());
    List<@Nullable Object> keys = new ArrayList<>(chain.size());
    for (JobInterceptor each : chain) {
      if (!(each instanceof BatchInterceptor interceptor)) {
        return job; // it was added after the worker was built
      }
      try {
        keys.add(interceptor.batchKey(encoded));
      } catch (Throwable thrown) {
        LOG.warn(
            "{} runs alone, because an interceptor has no batch key for it",
            job,
            LogText.escapeMessages(thrown));
        return job;
      }
    }
    return keys;
  }

  /**
   * Runs the handler for a batch of jobs through the job interceptors. The interceptors see only
   * the batch's first job.
   */
  void run(List<LeasedJob> jobs, JobRunner.Body handler) throws Exception {
    proceed(interceptors.ofJobs(), 0, jobs, handler);
  }

  private static void proceed(
      List<JobInterceptor> chain, int position, List<LeasedJob> jobs, JobRunner.Body handler)
      throws Exception {
    if (position == chain.size()) {
      handler.run(jobs);
    } else {
      Job<byte[]> first = jobs.get(0).decode(Codec.bytes());
      chain.get(position).intercept(first, () -> proceed(chain, position + 1, jobs, handler));
    }
  }
}
