package io.miniredis.server.engine;

import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/**
 * Receives the commands of a group. Building a command loads its classes, so a group asks before it
 * builds each one:
 *
 * <pre>{@code
 * if (list.wants("GET")) list.add(Get.GET, new Get());
 * }</pre>
 *
 * <p>A group is listed once for each command that is built, so its commands cannot share an object
 * that the listing creates, unless that has no state.
 */
public interface CommandList {
  /** Whether the command with this name is to be built now. If so, it must be added next. */
  boolean wants(String name);

  /** Adds the command that was wanted last. */
  void add(CommandDefinition command);

  /** Adds the command that was wanted last, which runs by itself, and may have subcommands too. */
  default void add(CommandSpec spec, Command command, CommandDefinition... subcommands) {
    add(CommandDefinition.command(spec, command, subcommands));
  }

  /** Adds a whole group without asking. Only for a group with {@link CommandSource#prefixes}. */
  void addAll(List<CommandDefinition> commands);
}
