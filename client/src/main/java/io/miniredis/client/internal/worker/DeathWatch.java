package io.miniredis.client.internal.worker;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.JobState;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.StableErrors;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.CommandName;
import io.miniredis.client.internal.queue.QueueCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Logs the jobs of a queue that die because their last lease expires, which no worker would
 * otherwise see. It polls the counters of Q.INFO, and reads the newest dead jobs when they rise.
 */
final class DeathWatch implements Runnable {
  private static final int MAX_JOBS = 20;
  private static final Set<String> ERRORS =
      Set.of(StableErrors.LEASE_EXPIRED, StableErrors.TIME_LIMIT_EXCEEDED);

  private final RequestRouter router;
  private final String queue;
  private final RateLimitedLog log;
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile long died; // both start at 0: the deaths may have killed this program before
  private volatile long expired;

  DeathWatch(RequestRouter router, String queue, RateLimitedLog log) {
    this.router = router;
    this.queue = queue;
    this.log = log;
  }

  @Override
  public void run() {
    if (asking.compareAndSet(false, true)) {
      info(queue)
          .thenCompose(this::logNewDeaths)
          .whenComplete((nothing, problem) -> asking.set(false));
    }
  }

  private CompletableFuture<QueueInfo> info(String name) {
    return router.send(QueueCommands.info(Utf8.bytes(name)));
  }

  private CompletableFuture<Void> logNewDeaths(QueueInfo info) {
    // Totals that have shrunk are those of a new queue.
    long deaths = info.totalDead() < died ? info.totalDead() : info.totalDead() - died;
    boolean leasesEnded = info.totalExpired() != expired;
    died = info.totalDead();
    expired = info.totalExpired();
    if (deaths == 0 || !leasesEnded) {
      return CompletableFuture.completedFuture(null);
    }
    String letters = info.options().deadLetter();
    return letters == null
        ? logNewest(queue, JobState.DEAD, info.dead(), deaths)
        : info(letters)
            .thenCompose(other -> logNewest(letters, JobState.READY, other.ready(), deaths));
  }

  private CompletableFuture<Void> logNewest(String name, JobState state, long all, long deaths) {
    long count = Math.min(deaths, MAX_JOBS);
    CommandArgs<byte[], byte[]> arguments =
        Request.arguments()
            .addKey(Utf8.bytes(name))
            .add("STATE")
            .add(state.name())
            .add(Math.max(0, all - count))
            .add(count);
    return router
        .send(new Request<>(CommandName.PEEK, arguments, true, Replies::list))
        .thenAccept(jobs -> jobs.forEach(job -> log(new Fields(job), state)));
  }

  private void log(Fields job, JobState state) {
    boolean isLetter = state == JobState.READY;
    String error = job.optional("error").orElse("");
    if (!ERRORS.contains(error)
        || (isLetter && !job.optional("origin").equals(Optional.of(queue)))) {
      return;
    }
    Map<String, String> headers = new HashMap<>();
    List<String> texts = job.get("headers") == null ? List.of() : Replies.texts(job.get("headers"));
    for (int i = 0; i + 1 < texts.size(); i += 2) {
      headers.put(texts.get(i), texts.get(i + 1));
    }
    log.alwaysWarn(
        JobName.of(job.text(isLetter ? "origin-id" : "id"), queue, headers)
            + " is dead after delivery "
            + job.number(isLetter ? "origin-deliveries" : "deliveries")
            + ": "
            + error
            + ". Its worker may have crashed or hung",
        null);
  }
}
