package io.miniredis.client;

/** The order in which a queue delivers its jobs. */
public enum QueueOrder {
  /** First in, first out. */
  FIFO,
  /** Last in, first out. */
  LIFO,
  /** The lowest priority number first; equal ones in the order of their puts. */
  PRIORITY,
  /** Sent by a newer server, and not known to this client. */
  UNKNOWN
}
