package io.miniredis.server.engine;

import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of a command. One instance serves all connections, so state belongs in the
 * {@link Call}.
 */
public interface Command {
  /**
   * Executes the command and writes exactly one reply. All checks have passed, and the shards of
   * the declared keys are locked.
   *
   * @throws CommandError replaces everything written so far as the reply
   */
  void execute(Call call);

  /**
   * Whether the command has the given flag for these arguments. By default the specification
   * decides, but scripts declare their own flags. Called without locks, also for malformed calls.
   */
  default boolean is(CommandFlag flag, CommandSpec spec, Call call) {
    return spec.is(flag);
  }

  /**
   * Whether this call may exceed the memory limit by a small margin, because work that frees memory
   * depends on it. Called without locks, also for malformed calls.
   */
  default boolean mayUseReserve(Call call) {
    return false;
  }

  /**
   * Whether this call adds waiting jobs to the queue in its first argument, within their share of
   * the memory. Called also for malformed calls.
   */
  default boolean addsBacklog(Call call) {
    return false;
  }

  /**
   * Whether the command is so cheap that consecutive calls in a pipeline may be timed together. It
   * must take at most a microsecond or two when its arguments and reply are small.
   */
  default boolean isLight(CommandSpec spec) {
    return spec.is(CommandFlag.FAST);
  }

  /**
   * Resolves {@link KeySpec.Use#VARIABLE_FLAGS}: returns how this call uses the key, which depends
   * on its options.
   */
  default KeySpec use(KeySpec key, Arguments args) {
    return key;
  }

  /**
   * Returns the timer handler for this command's data type, such as the one that releases a queue's
   * delayed jobs, or null. Only one command per type provides it.
   */
  default @Nullable TimedWork timedWork() {
    return null;
  }

  /** Whether the call names a script or function that is not loaded. It needs no lock. */
  default boolean isScriptMissing(Call call) {
    return false;
  }
}
