package io.miniredis.client.internal.queue;

import io.miniredis.client.Outcome;
import io.miniredis.client.internal.LogText;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * How a job, a child or an awaited value has ended.
 *
 * @param failure creates the exception that {@link #orElseThrow} throws
 */
public record DefaultOutcome<V>(
    String queue,
    String id,
    Outcome.State state,
    @Nullable V value,
    Optional<String> error,
    Function<Outcome<?>, RuntimeException> failure)
    implements Outcome<V> {

  public static <V> Outcome<V> of(
      String queue, String id, State state, @Nullable V value, @Nullable String error) {
    return new DefaultOutcome<>(
        queue,
        id,
        state,
        value,
        Optional.ofNullable(error),
        outcome ->
            new NoSuchElementException("no result in queue " + outcome.queue() + ": " + outcome));
  }

  @Override
  public boolean isDone() {
    return state == State.DONE;
  }

  @Override
  @NullUnmarked
  public V orElseThrow() {
    if (!isDone()) {
      throw failure.apply(this);
    }
    return value;
  }

  @Override
  public String toString() {
    return LogText.escape(
        state == State.TIMEOUT
            ? "the wait for job " + id + " has timed out"
            : "job "
                + id
                + " is "
                + state.name().toLowerCase(Locale.ROOT)
                + error.map(text -> ": " + text).orElse(""));
  }
}
