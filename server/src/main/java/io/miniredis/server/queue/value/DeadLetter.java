package io.miniredis.server.queue.value;

/**
 * A job in a dead-letter queue that has died in another one.
 *
 * @param diedAt a tick
 * @param serial orders the letters of one tick, on this server
 */
public record DeadLetter(QueueJob job, long diedAt, long serial) {}
