package io.miniredis.server.engine.memory;

/**
 * What a command may ask the room for, to skip or postpone work. The room is in bytes, and negative
 * if the use must stop. Asking reserves nothing.
 */
public enum Headroom {
  /**
   * Data that is dropped when memory gets short, even in a cache: up to seven eighths of the limit.
   */
  EXPENDABLE,

  /** Optional data: as {@link #EXPENDABLE}, but unlimited while other keys can be evicted. */
  OPTIONAL,

  /**
   * Data of ordinary writes: up to the limit. There is always some while keys can be evicted, and
   * none while the disks are full. Only its sign is exact.
   */
  DATA,

  /**
   * A write that a running job needs to finish. It may exceed the limit by a margin, the
   * <em>reserve</em>; the disks have one too. Only its sign is exact.
   */
  STEP,

  /**
   * As {@link #STEP}, but ignores the buffers of clients. They hold the current request, which
   * would otherwise count twice.
   */
  STEP_WITHOUT_BUFFERS,

  /** What flows may plan to store: up to the end of the reserve. Evictable keys count as free. */
  FLOW,

  /** As {@link #FLOW}, but ignores the buffers of clients. */
  FLOW_WITHOUT_BUFFERS,

  /** Data of writes without the flag {@code denyoom}: up to {@link HeapLimits#growth}. */
  GROWTH
}
