package io.miniredis.server.queue.value.jobs;

/**
 * A job that has failed permanently in another queue, and is now in a dead-letter queue.
 *
 * @param diedAt the tick at which it died
 * @param serial a local sequence number that orders letters with the same {@code diedAt}
 */
public record DeadLetter(QueueJob job, long diedAt, long serial) {}
