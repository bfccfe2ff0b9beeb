package io.miniredis.server.engine;

import java.util.List;

/** A group of commands that the {@link CommandTable} builds when one of them is first used. */
public interface CommandSource {
  /**
   * The prefixes of the commands' names, in lower case; empty if they have none in common. Looking
   * up a name with another prefix does not build this group.
   */
  List<String> prefixes();

  /** Builds the commands. Called once. */
  List<CommandDefinition> commands();
}
