package io.miniredis.client.internal.worker;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The pauses that a worker's client has sent, and that the worker's current fetch may have
 * overtaken. A fetch that is sent after the reply to Q.PAUSE cannot, so the worker restarts its
 * fetch at that reply. From then on only the server decides, and the next job starts as soon as the
 * pause ends, whoever ends it.
 *
 * <p>It is a part of {@link WorkerState}.
 */
final class PendingPauses {
  /** A job group, or a whole queue if the group is null. */
  private record Scope(String queue, @Nullable String group) {}

  private static final class Pause {
    long endsAt;
    int unanswered;
  }

  private final Map<Scope, Pause> pauses = new HashMap<>();
  private int unanswered;

  void add(String queue, @Nullable String group, long endsAt) {
    Pause pause = pauses.computeIfAbsent(new Scope(queue, group), scope -> new Pause());
    pause.endsAt = Math.max(pause.endsAt, endsAt);
    pause.unanswered++;
    unanswered++;
  }

  /** Records that a Q.PAUSE has succeeded or failed. */
  void onAnswered(String queue, @Nullable String group) {
    Objects.requireNonNull(pauses.get(new Scope(queue, group))).unanswered--;
    unanswered--;
  }

  boolean awaitsReply() {
    return unanswered > 0;
  }

  void onFetchSent() {
    if (!pauses.isEmpty()) {
      pauses.values().removeIf(pause -> pause.unanswered == 0);
    }
  }

  /** Forgets a pause that Q.RESUME has ended. One without a reply was sent after that command. */
  void onResumed(String queue, @Nullable String group) {
    pauses.computeIfPresent(
        new Scope(queue, group), (scope, pause) -> pause.unanswered == 0 ? null : pause);
  }

  /** Whether the queue or the group of a job is paused. */
  boolean covers(LeasedJob job, long now) {
    return !pauses.isEmpty()
        && (isPaused(new Scope(job.queue, null), now)
            || isPaused(new Scope(job.queue, job.raw.group()), now));
  }

  private boolean isPaused(Scope scope, long now) {
    Pause pause = pauses.get(scope);
    return pause != null && now < pause.endsAt;
  }
}
