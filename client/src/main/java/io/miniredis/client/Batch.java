package io.miniredis.client;

import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.LogText;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one call of a {@link BatchHandler}. The handler may fail single jobs, or give them a
 * result, from any thread until it returns.
 *
 * @param <T> the type of the payloads
 */
public final class Batch<T> {
  private final List<Job<T>> jobs;
  private final Map<Job<T>, Entry> outcomes;
  private final Codecs codecs;
  private boolean closed;

  /** Creates a batch, for example for the test of a handler. */
  public Batch(List<Job<T>> jobs) {
    this(jobs, new Codecs());
  }

  Batch(List<Job<T>> jobs, Codecs codecs) {
    this.codecs = codecs;
    this.jobs = List.copyOf(jobs);
    outcomes = new IdentityHashMap<>(jobs.size());
    this.jobs.forEach(job -> outcomes.put(job, new Entry()));
  }

  /** The jobs in the order of their delivery; unmodifiable. A worker passes at least one. */
  public List<Job<T>> jobs() {
    return jobs;
  }

  /** The payloads of the {@linkplain #jobs jobs}, in the same order; unmodifiable. */
  public List<T> payloads() {
    return jobs.stream().map(Job::payload).toList();
  }

  /**
   * Fails one job when the handler ends, as if a {@link Handler} had thrown {@code failure} for it.
   * So a {@link DoNotRetryException} makes it dead, and a {@link RetryLaterException} postpones it.
   *
   * @throws IllegalArgumentException if the job is not one of {@link #jobs}
   * @throws IllegalStateException if the handler has ended
   */
  public synchronized void fail(Job<T> job, Throwable failure) {
    requireOpen();
    outcomeOf(job).failure = Objects.requireNonNull(failure, "failure");
  }

  /**
   * Sets the result of one job, for {@link Queue#result}. It is stored if the job succeeds. A
   * result that cannot be encoded makes its job dead.
   *
   * @throws IllegalArgumentException if the job is not one of {@link #jobs}
   * @throws IllegalStateException if the handler has ended
   */
  public synchronized <R> void setResult(Job<T> job, @Nullable R result, Codec<R> codec) {
    requireOpen();
    Entry outcome = outcomeOf(job);
    try {
      outcome.result = codecs.encodeResult(codec, result);
    } catch (DoNotRetryException e) {
      outcome.failure = e;
    }
  }

  /**
   * Returns the exception that a job was {@linkplain #fail failed} with, if any.
   *
   * @throws IllegalArgumentException if the job is not one of {@link #jobs}
   */
  public synchronized Optional<Throwable> failure(Job<T> job) {
    return Optional.ofNullable(outcomeOf(job).failure);
  }

  /** Refuses further changes, and returns the encoded results in the order of {@link #jobs}. */
  synchronized List<Optional<byte[]>> close() {
    closed = true;
    return jobs.stream().map(job -> Optional.ofNullable(outcomeOf(job).result)).toList();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the handler of this batch has ended");
    }
  }

  private Entry outcomeOf(Job<T> job) {
    Entry outcome = outcomes.get(job);
    if (outcome == null) {
      throw new IllegalArgumentException(
          "job " + LogText.escape(job.id()) + " is not one of this batch's jobs()");
    }
    return outcome;
  }

  @Override
  public String toString() {
    return "Batch" + jobs.stream().map(Job::id).map(LogText::escape).toList();
  }

  private static final class Entry {
    byte @Nullable [] result;
    @Nullable Throwable failure;
  }
}
