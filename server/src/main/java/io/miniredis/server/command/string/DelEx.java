package io.miniredis.server.command.string;

import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.Use.VARIABLE_FLAGS;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;
import static io.miniredis.server.engine.spec.KeySpec.remove;

import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;

/**
 * Deletes a key, optionally on a condition, and replies 1, or 0 if it is absent or the condition
 * does not hold.
 *
 * <p>Checked in this order: the number of arguments, that the key exists (else 0), with a condition
 * the type, its name, the length of a digest.
 */
final class DelEx implements Command {
  private static final CommandError ARITY =
      CommandError.of("ERR wrong number of arguments for 'delex' command");
  private static final CommandError NO_STRING =
      CommandError.of("ERR Key should be of string type if conditions are specified");
  private static final CommandError CONDITION =
      CommandError.of("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");

  /** Adds the access to the value that a condition needs. */
  @Override
  public KeySpec use(KeySpec key, Arguments args) {
    return args.argc() == 2 ? remove(1, DELETE) : readWrite(1, DELETE);
  }

  static final CommandSpec DELEX =
      CommandSpec.string(
              "DELEX",
              -2,
              "key [IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE ifdne-digest]")
          .frees()
          .flags(CommandFlag.FAST, CommandFlag.WRITE)
          .keys(readWrite(1, DELETE, VARIABLE_FLAGS))
          .countsLookups()
          .docs(
              "8.4.0",
              "O(1); O(N) for the digest of N bytes",
              "Deletes a key, optionally on a condition about its value.");

  @Override
  public void execute(Call call) {
    int argc = call.argc();
    if (argc != 2 && argc != 4) {
      throw ARITY;
    }
    if (argc == 2 ? !call.has(1) : !holds(call)) {
      call.reply().integer(0);
      return;
    }
    call.delete(1);
    call.changed(1, KeyspaceEvent.DEL);
    StatePropagation.ofExpiry(call, 1);
    call.reply().integer(1);
  }

  private static boolean holds(Call call) {
    Slice value = call.findStringOrNull(1);
    if (value == null) {
      if (call.has(1)) {
        throw NO_STRING;
      }
      return false;
    }
    ValueCondition condition = ValueCondition.at(call, 2);
    if (condition == null) {
      throw CONDITION;
    }
    return condition.holds(value, call.arg(3));
  }
}
