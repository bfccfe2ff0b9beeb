package io.miniredis.client.internal.queue;

import io.miniredis.client.Job;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.RawJob;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that a thread works on. Their puts into their own job groups must not wait for
 * GROUPSIZE, since such a group may not drain before they end. The server checks that a job still
 * runs.
 */
final class RunningJobs {
  /** IDs by queue and group. Only types of the JDK, since the application's threads keep them. */
  private static final ThreadLocal<Map<List<String>, String>> FETCHED =
      ThreadLocal.withInitial(Map::of);

  private final List<RawJob> handled = CurrentTask.runningJobs();
  private final Map<List<String>, String> fetched = FETCHED.get();

  private RunningJobs() {}

  /** Captures the jobs of the calling thread. */
  static RunningJobs ofCurrentThread() {
    return new RunningJobs();
  }

  /** Records the jobs that the calling thread has fetched last, without a worker. */
  static void fetched(List<? extends Job<?>> jobs) {
    Map<List<String>, String> ids = new HashMap<>();
    for (Job<?> job : jobs) {
      job.group().ifPresent(group -> ids.put(List.of(job.queue(), group), job.id()));
    }
    FETCHED.set(ids);
  }

  /** Returns the ID of the job in a job group, or null. */
  @Nullable String idIn(String queue, @Nullable String group) {
    if (group == null) {
      return null;
    }
    for (RawJob job : handled) {
      if (group.equals(job.group()) && queue.equals(job.queue())) {
        return job.id();
      }
    }
    return fetched.get(List.of(queue, group));
  }
}
