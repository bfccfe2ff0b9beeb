package io.miniredis.server.engine.blocking;

import io.miniredis.server.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a blocked command must run again after a change of one of its keys. It spares a
 * server the work of running thousands of commands of which only one finds anything.
 */
@FunctionalInterface
public interface WakeFilter {
  /** Runs the command after every change. */
  WakeFilter ALWAYS = (value, now) -> true;

  /**
   * Returns false only if the command would block again. It must change nothing.
   *
   * @param value of the key that has changed; null if it is gone
   */
  boolean wakes(@Nullable Value value, long now);
}
