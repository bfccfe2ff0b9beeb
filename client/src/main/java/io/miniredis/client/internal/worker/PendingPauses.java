package io.miniredis.client.internal.worker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pauses that a worker's client has sent, and that the worker's current fetch may have
 * overtaken. A fetch that is sent after the reply to Q.PAUSE cannot, so the worker restarts its
 * fetch at that reply. From then on only the server decides, and the next job starts as soon as the
 * pause ends, whoever ends it.
 *
 * <p>The worker's lock guards this object.
 */
final class PendingPauses {
  /** A job group, or a whole queue if the group is null. */
  private record Scope(String queue, @Nullable String group) {}

  /**
   * @param endsAt by {@link System#nanoTime}
   * @param replies each completes when a Q.PAUSE has succeeded or failed
   */
  private record Pause(long endsAt, List<CompletableFuture<?>> replies) {
    boolean isAnswered() {
      return replies.stream().allMatch(CompletableFuture::isDone);
    }

    Pause merge(Pause other) {
      return new Pause(
          endsAt - other.endsAt > 0 ? endsAt : other.endsAt,
          Stream.concat(replies.stream().filter(reply -> !reply.isDone()), other.replies.stream())
              .toList());
    }
  }

  private final Map<Scope, Pause> pauses = new HashMap<>();

  void add(String queue, @Nullable String group, long nanos, CompletableFuture<?> answered) {
    pauses.merge(
        new Scope(queue, group),
        new Pause(System.nanoTime() + nanos, List.of(answered)),
        Pause::merge);
  }

  void onFetchSent() {
    if (!pauses.isEmpty()) {
      pauses.values().removeIf(Pause::isAnswered);
    }
  }

  /** Forgets a pause that Q.RESUME has ended. One without a reply was sent after that command. */
  void onResumed(String queue, @Nullable String group) {
    pauses.computeIfPresent(
        new Scope(queue, group), (scope, pause) -> pause.isAnswered() ? null : pause);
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
