package io.miniredis.client.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The pauses that a worker's client has sent, and that the worker's current fetch may have
 * overtaken. A fetch that is sent after the reply to Q.PAUSE cannot. From then on only the server
 * decides, so that Q.RESUME works at once.
 *
 * <p>The worker's lock guards this object.
 */
final class PendingPauses {
  /** A job group, or a whole queue if the group is null. */
  private record Scope(String queue, @Nullable String group) {}

  /**
   * @param endsAt by {@link System#nanoTime}
   * @param answered completes when Q.PAUSE has succeeded or failed
   */
  private record Pause(long endsAt, CompletableFuture<?> answered) {
    Pause merge(Pause other) {
      return new Pause(
          endsAt - other.endsAt > 0 ? endsAt : other.endsAt,
          CompletableFuture.allOf(answered, other.answered));
    }
  }

  private final Map<Scope, Pause> pauses = new HashMap<>();

  void add(String queue, @Nullable String group, long nanos, CompletableFuture<?> answered) {
    pauses.merge(
        new Scope(queue, group), new Pause(System.nanoTime() + nanos, answered), Pause::merge);
  }

  void onFetchSent() {
    if (!pauses.isEmpty()) {
      pauses.values().removeIf(pause -> pause.answered.isDone());
    }
  }

  boolean isEmpty() {
    return pauses.isEmpty();
  }

  /** Whether the queue or the group of a job is paused. */
  boolean covers(LeasedJob job) {
    return isPaused(new Scope(job.queue, null)) || isPaused(new Scope(job.queue, job.raw.group()));
  }

  private boolean isPaused(Scope scope) {
    Pause pause = pauses.get(scope);
    return pause != null && pause.endsAt - System.nanoTime() > 0;
  }
}
