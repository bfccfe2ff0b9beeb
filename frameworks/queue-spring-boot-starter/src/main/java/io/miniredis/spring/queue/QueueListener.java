package io.miniredis.spring.queue;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean for each job of a queue. The job is done when the method returns, and is
 * tried again when it throws. A {@link io.miniredis.client.DoNotRetryException} makes the job dead
 * at once, and a {@link io.miniredis.client.RetryLaterException} postpones it without using an
 * attempt.
 *
 * <p>The method has no parameter, or one: the payload, or a {@link io.miniredis.client.Job} of it.
 * A {@code String} is read as UTF-8, a {@code byte[]} as it is, any other type as JSON. A returned
 * value is kept as the job's result. With {@link #batchSize}, the method gets several jobs at once.
 *
 * <p>A further, last parameter may be the {@link io.miniredis.client.Steps} of the job. Such a
 * method must not be {@code @Transactional}, and cannot take batches. Flows are experimental.
 *
 * <p>The method must not be asynchronous, or a {@code suspend} function of Kotlin: use {@code
 * runBlocking} in a plain one.
 *
 * <p>All attributes may have placeholders such as <code>${mail.workers}</code>. The properties
 * {@code mini-redis.queue.listeners.QUEUE.*} override them. Times are written as for Spring Boot:
 * {@code 500ms}, {@code 10s}, {@code PT1M}. {@link #concurrency}, {@link #prefetch}, {@link
 * #grace}, {@link #batchSize} and {@link #batchWait} belong to this instance. The others are
 * options of the queue on the server, where one that is not given keeps its value.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface QueueListener {
  /** The name of the queue. */
  String value();

  /**
   * The name of a method of the same bean that is called after the last failure of a job, as the
   * hook of {@link io.miniredis.client.WorkerBuilder#onDead} is. It has the listener's parameter,
   * if any, and then a {@code Throwable}. For batches, it takes one element of the list, or a
   * {@code Job} if the listener takes a {@code Batch}. Unlike the other attributes, it has no
   * property and no placeholders.
   */
  String onDead() default "";

  /** The maximum number of concurrent calls in this instance. The default is 10. */
  String concurrency() default "";

  /**
   * The number of fetched jobs that may wait for a free slot; 0 for none. By default the worker
   * {@linkplain io.miniredis.client.WorkerBuilder#prefetch chooses it}.
   */
  String prefetch() default "";

  /** The time for running jobs when the application stops. The default is 25s. */
  String grace() default "";

  /**
   * The maximum number of jobs in one call, from 1 to 10,000. If it is set, the method is a {@link
   * io.miniredis.client.BatchHandler}: it takes a {@code List} of payloads, a {@code List} of
   * {@code Job}s, or a {@link io.miniredis.client.Batch}, with which it can fail single jobs. It
   * may return a {@code List} with the result of each job. Without this attribute, a {@code List}
   * is the payload of one job.
   */
  String batchSize() default "";

  /** The longest time that a job waits for its batch to fill. The default is 1s. */
  String batchWait() default "";

  /** The number of attempts, including the first, after which a job is dead. The default is 20. */
  String maxDeliveries() default "";

  /** The delay before the second attempt. The default is 1s. */
  String backoff() default "";

  /** The growth of the delay with each further attempt. The default is 2. */
  String backoffFactor() default "";

  /** The maximum delay before an attempt. The default is 1h. */
  String backoffMax() default "";

  /** The percentage by which a delay may be shortened at random. The default is 50. */
  String jitter() default "";

  /** The maximum duration of an attempt. The default is 1h. */
  String timeLimit() default "";

  /** The time after which the job of a crashed instance is delivered again. The default is 30s. */
  String lease() default "";

  /** The queue that dead jobs move to. */
  String deadLetter() default "";

  /** The time for which dead jobs are kept. */
  String deadAge() default "";

  /** The maximum number of dead jobs that are kept. */
  String maxDead() default "";

  /**
   * The order of delivery: fifo, lifo, or priority with the lowest number first. The default is
   * fifo.
   */
  String order() default "";

  /** The maximum number of deliveries in a sliding window, over all instances, such as 100/1m. */
  String rate() default "";

  /**
   * The maximum sum of the costs of the deliveries in a sliding window, such as 100000/1m. With a
   * {@link #rate}, both need the same window.
   */
  String costRate() default "";

  /** The rate limit of each job group, such as 10/1s. */
  String groupRate() default "";

  /** The maximum number of jobs that all instances together hold. */
  String maxLeased() default "";

  /**
   * The maximum number of jobs of one job group that all instances together hold: 1 keeps their
   * order, and 0 is fairness without a limit. The default is 1.
   */
  String groupLeased() default "";

  /**
   * The maximum number of jobs of one job group that have begun and not ended, also suspended ones.
   * It needs a {@link #groupLeased} other than 1.
   */
  String groupActive() default "";

  /**
   * Whether a dead job holds up its job group until it is retried or removed: skip or hold. The
   * default is skip.
   */
  String groupDead() default "";

  /** The time for which a put with the ID of an earlier job adds nothing. */
  String dedup() default "";

  /** The number of waiting jobs above which puts wait. */
  String maxSize() default "";

  /** The number of waiting jobs of one job group above which its puts wait. */
  String groupSize() default "";

  /** The time for which finished jobs and their results are kept. The default is 1h. */
  String results() default "";

  /** The total size of the records of finished jobs. The default is 4MB. */
  String historyBytes() default "";
}
