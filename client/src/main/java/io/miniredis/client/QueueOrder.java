package io.miniredis.client;

/** The order in which a queue delivers its jobs. */
public enum Order {
  /** First in, first out. */
  FIFO,
  /** Last in, first out. */
  LIFO,
  /** The lowest priority number first; equal ones in the order of their puts. */
  PRIORITY
}
