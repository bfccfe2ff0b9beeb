package io.miniredis.server.queue.value.jobs;

import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that have lost a lease and then got a new payload, until their next delivery ends. The
 * worker that lost the lease may still report on the old payload. If it sends no delivery number,
 * only its connection tells it from the worker that has the new one.
 *
 * <p>Which jobs are guarded is replicated. The connections are this server's own: after a restart
 * or a failover, none of them has fetched a job.
 */
public final class GuardedJobs {
  private static final long NOBODY = -1;
  private static final long MAP_BYTES = 128;
  private static final long ENTRY_BYTES = 48;

  private @Nullable Map<QueueJob, Long> fetchers; // client ids; null while there are none

  public boolean isEmpty() {
    return fetchers == null;
  }

  public boolean contains(QueueJob job) {
    return fetchers != null && fetchers.containsKey(job);
  }

  void add(QueueJob job) {
    if (fetchers == null) {
      fetchers = new IdentityHashMap<>(2);
    }
    fetchers.put(job, NOBODY);
  }

  void remove(QueueJob job) {
    if (fetchers != null && fetchers.remove(job) != null && fetchers.isEmpty()) {
      fetchers = null;
    }
  }

  /** Notes the client that a job is delivered to. */
  public void fetched(QueueJob job, long client) {
    if (fetchers != null) {
      fetchers.replace(job, client);
    }
  }

  /** Whether a job is guarded, and this client has not fetched it. */
  public boolean excludes(QueueJob job, long client) {
    return fetchers != null && fetchers.getOrDefault(job, client) != client;
  }

  long bytes() {
    return fetchers == null ? 0 : MAP_BYTES + ENTRY_BYTES * fetchers.size();
  }
}
