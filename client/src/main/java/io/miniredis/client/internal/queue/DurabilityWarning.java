package io.miniredis.client.internal.queue;

import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Warns, once per client, if the server's persistence settings would lose jobs in a crash. */
final class DurabilityWarning {
  private static final Map<String, String> LOSSES =
      Map.of("everything", "all of them", "since-snapshot", "those since the last snapshot");

  private final Logger log;
  private final AtomicBoolean asked = new AtomicBoolean();
  private volatile CompletableFuture<?> answer = CompletableFuture.completedFuture(null);

  DurabilityWarning(Logger log) {
    this.log = log;
  }

  /** Checks the server's durability with Q.INFO after the client's first put. */
  void afterPut(RequestRouter router, byte[] key) {
    if (!asked.get() && asked.compareAndSet(false, true)) {
      var request =
          new Request<>(CommandName.INFO, Request.arguments().addKey(key), true, Fields::new);
      answer = router.send(request).whenComplete((info, problem) -> onAnswer(key, info, problem));
    }
  }

  private void onAnswer(byte[] key, @Nullable Fields info, @Nullable Throwable problem) {
    if (problem != null) {
      boolean forbidden = Replies.hasCode(problem, "NOPERM");
      asked.set(forbidden); // else the put has failed too, and the next one asks again
    } else if (info != null && LOSSES.containsKey(info.text("crash-loses"))) {
      log.warn(
          "The jobs of queue {} are not durable: a crash of the server loses {}. Set 'appendonly yes' there to keep them",
          Replies.text(key),
          LOSSES.get(info.text("crash-loses")));
    }
  }

  /** Waits briefly for the reply, so that a program that ends after one put is warned too. */
  void awaitAnswer() {
    Futures.awaitUninterruptibly(answer, TimeUnit.MILLISECONDS.toNanos(500));
  }
}
