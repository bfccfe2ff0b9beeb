package io.miniredis.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Warns once for a client if a crash of the server would lose the jobs that it puts. */
final class DurabilityWarning {
  private final Logger log;
  private final AtomicBoolean asked = new AtomicBoolean();
  private volatile CompletableFuture<?> answer = CompletableFuture.completedFuture(null);

  DurabilityWarning(Logger log) {
    this.log = log;
  }

  /** To be called after a put was sent. Sends Q.INFO after it, unless that was done before. */
  void afterPut(SharedConnection link, byte[] key) {
    if (!asked.get() && asked.compareAndSet(false, true)) {
      answer =
          link.send(QueueCommands.info(key))
              .whenComplete((info, problem) -> answered(key, info, problem));
    }
  }

  private void answered(byte[] key, @Nullable QueueInfo info, @Nullable Throwable problem) {
    if (problem != null) {
      boolean forbidden = Replies.hasCode(problem, "NOPERM");
      asked.set(forbidden); // else the put has failed too, and the next one asks again
    } else if (info != null && !info.crashLoses().survivesAKill()) {
      log.warn(
          "The jobs of queue {} are not durable: a crash of the server loses {}. Set 'appendonly yes' there to keep them",
          Replies.text(key),
          info.crashLoses() == CrashLoss.EVERYTHING
              ? "all of them"
              : "those since the last snapshot");
    }
  }

  /** Waits briefly for the reply, so that a program that ends after one put is warned too. */
  void awaitAnswer() {
    answer
        .handle((info, problem) -> true)
        .completeOnTimeout(false, 500, TimeUnit.MILLISECONDS)
        .join();
  }
}
