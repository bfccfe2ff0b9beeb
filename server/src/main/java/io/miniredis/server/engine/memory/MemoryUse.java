package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;

/** The limit against which a reservation is checked, besides the hard one. */
public enum MemoryUse {
  /** Data of a command with the flag {@code denyoom}: up to {@link HeapLimits#data}. */
  DATA,
  /** The same for a command that may use the reserve: up to {@link HeapLimits#reserve} more. */
  RESERVE,

  /** Other data: up to {@link HeapLimits#growth}. */
  GROWTH,
  /** Data of a master's command: up to {@link HeapLimits#replicated}. It cannot wait for room. */
  REPLICATED,
  /** Memory that is garbage when the command has ended. */
  WORKING;

  /** The use of the memory that a command allocates. */
  public static MemoryUse of(CommandSpec spec, boolean nested) {
    if (!spec.grows) {
      return WORKING;
    }
    return spec.is(CommandFlag.DENYOOM) && !nested ? DATA : GROWTH;
  }
}
