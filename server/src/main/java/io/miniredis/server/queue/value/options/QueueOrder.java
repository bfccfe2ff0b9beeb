package io.miniredis.server.queue.value.options;

/** The order in which jobs are taken. */
public enum QueueOrder {
  /** The oldest first. */
  FIFO,
  /** The newest first. */
  LIFO,
  /** The lowest priority number first; among equal ones the oldest. */
  PRIORITY
}
