package io.miniredis.client.internal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.miniredis.client.BatchInterceptor;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.PutInterceptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The interceptor chains of a client. A put or a job uses the chain that exists when it starts. */
final class Interceptors {
  private static final Logger LOG = LoggerFactory.getLogger(Interceptors.class);

  private volatile List<PutInterceptor> ofPuts = List.of();
  private volatile List<JobInterceptor> ofJobs = List.of();

  synchronized void addForPuts(PutInterceptor interceptor) {
    ofPuts =
        with(ofPuts, interceptor)
            .sorted(Comparator.comparing(each -> each instanceof Framework))
            .toList();
  }

  synchronized void addForJobs(JobInterceptor interceptor) {
    ofJobs = with(ofJobs, interceptor).toList();
  }

  private static <T> Stream<T> with(List<T> chain, T interceptor) {
    return Stream.concat(chain.stream(), List.of(interceptor).stream()).distinct();
  }

  void beforeStep(String name) {
    for (PutInterceptor each : ofPuts) {
      if (each instanceof Framework framework) {
        framework.beforeStep(name);
      }
    }
  }

  List<PutInterceptor> ofPuts() {
    return ofPuts;
  }

  /** Throws an {@link IllegalStateException} if an interceptor cannot run around a batch. */
  void requireBatchSupport() {
    for (JobInterceptor each : ofJobs) {
      if (!(each instanceof BatchInterceptor)) {
        throw new IllegalStateException(
            "the interceptor "
                + each.getClass().getName()
                + " is for single jobs, so it cannot run around a batch: make it a"
                + " BatchInterceptor, which says what jobs may share a call");
      }
    }
  }

  /** Divides a batch into the jobs that may share a call of the handler. */
  Collection<List<LeasedJob>> partition(List<LeasedJob> batch) {
    List<JobInterceptor> chain = ofJobs;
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
    proceed(ofJobs, 0, jobs, handler);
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
