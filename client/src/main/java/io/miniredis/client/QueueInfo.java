package io.miniredis.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Options and statistics of a queue, from Q.INFO.
 *
 * @param options the options of the queue
 * @param ready number of jobs that wait for a consumer
 * @param delayed number of jobs that are not ready yet
 * @param leased number of jobs that were delivered and not acknowledged yet
 * @param dead number of dead jobs
 * @param unfinished number of jobs that {@link Queue#join} waits for: ready, delayed or leased
 * @param nextAge time since the put of the next job to be delivered; empty if there is none
 * @param put number of puts since the queue was created
 * @param delivered number of deliveries
 * @param done number of acknowledged jobs
 * @param failed number of failed attempts
 * @param expired number of expired leases
 * @param died number of jobs that became dead
 * @param stale number of jobs that were dropped because they were not delivered within their TTL
 * @param discarded number of dead jobs that were dropped because of their age or number
 * @param skipped number of times at which a schedule put no job
 * @param waitingGets number of clients that wait in Q.GET
 * @param waitingPuts number of clients that wait in a put
 * @param waitingJoins number of clients that wait in Q.JOIN
 * @param finished number of finished jobs that the queue keeps
 * @param throttled whether the rate limit allows no delivery now
 * @param crashLoses the changes that a crash of the server would lose
 */
public record QueueInfo(
    QueueOptions options,
    long ready,
    long delayed,
    long leased,
    long dead,
    long unfinished,
    boolean paused,
    boolean shutDown,
    Optional<Duration> nextAge,
    long put,
    long delivered,
    long done,
    long failed,
    long expired,
    long died,
    long stale,
    long discarded,
    long skipped,
    long waitingGets,
    long waitingPuts,
    long waitingJoins,
    long finished,
    boolean throttled,
    CrashLoss crashLoses) {

  static QueueInfo read(@Nullable Object reply) {
    Facts facts = new Facts(reply);
    long age = facts.number("next-age");
    return new QueueInfo(
        QueueOptions.read(facts),
        facts.number("ready"),
        facts.number("delayed"),
        facts.number("leased"),
        facts.number("dead"),
        facts.number("unfinished"),
        facts.number("paused") != 0,
        facts.number("shutdown") != 0,
        age < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(age)),
        facts.number("total-put"),
        facts.number("total-delivered"),
        facts.number("total-done"),
        facts.number("total-failed"),
        facts.number("total-expired"),
        facts.number("total-dead"),
        facts.number("total-stale"),
        facts.number("total-discarded"),
        facts.number("total-skipped"),
        facts.number("waiting-gets"),
        facts.number("waiting-puts"),
        facts.number("waiting-joins"),
        facts.number("finished"),
        facts.number("throttled") != 0,
        CrashLoss.valueOf(facts.text("crash-loses").toUpperCase(Locale.ROOT).replace('-', '_')));
  }

  /** A reply of alternating names and values. Unknown names of newer servers are ignored. */
  static final class Facts {
    private final Map<String, @Nullable Object> values = new HashMap<>();

    Facts(@Nullable Object reply) {
      List<@Nullable Object> pairs = Replies.list(reply);
      for (int i = 0; i + 1 < pairs.size(); i += 2) {
        values.put(Replies.text(pairs.get(i)), pairs.get(i + 1));
      }
    }

    @Nullable Object get(String name) {
      return values.get(name);
    }

    String text(String name) {
      return Replies.text(values.get(name));
    }

    /** Returns empty for nil. */
    Optional<String> optional(String name) {
      Object value = values.get(name);
      return value == null ? Optional.empty() : Optional.of(Replies.text(value));
    }

    long number(String name) {
      return Replies.number(values.get(name));
    }

    Duration millis(String name) {
      return Duration.ofMillis(number(name));
    }
  }
}
