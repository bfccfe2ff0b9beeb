package io.miniredis.client;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The interceptor chains of a client. A put or a job uses the chain that exists when it starts. */
final class Interceptors {
  private volatile List<PutInterceptor> ofPuts = List.of();
  private volatile List<JobInterceptor> ofJobs = List.of();

  synchronized void addForPuts(PutInterceptor interceptor) {
    ofPuts =
        with(ofPuts, interceptor).sorted(Comparator.comparing(PutInterceptor::defersPuts)).toList();
  }

  synchronized void addForJobs(JobInterceptor interceptor) {
    ofJobs = with(ofJobs, interceptor).toList();
  }

  private static <T> Stream<T> with(List<T> chain, T interceptor) {
    return Stream.concat(chain.stream(), List.of(interceptor).stream()).distinct();
  }

  List<PutInterceptor> ofPuts() {
    return ofPuts;
  }

  /** Runs a handler within the chain. Returns its result; null if it has none, or has not run. */
  byte @Nullable [] run(RawJob job, JobRunner.Body handler) throws Exception {
    List<JobInterceptor> chain = ofJobs;
    if (chain.isEmpty()) {
      return handler.run(job);
    }
    Invocation invocation = new Invocation(chain, job, handler);
    invocation.proceed(0);
    return invocation.result;
  }

  private static final class Invocation {
    private final List<JobInterceptor> chain;
    private final RawJob job;
    private final JobRunner.Body handler;
    private byte @Nullable [] result;

    Invocation(List<JobInterceptor> chain, RawJob job, JobRunner.Body handler) {
      this.chain = chain;
      this.job = job;
      this.handler = handler;
    }

    void proceed(int position) throws Exception {
      if (position == chain.size()) {
        result = handler.run(job);
      } else {
        chain.get(position).intercept(job.decode(Codec.bytes()), () -> proceed(position + 1));
      }
    }
  }
}
