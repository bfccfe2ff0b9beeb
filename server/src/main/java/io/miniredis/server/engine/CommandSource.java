package io.miniredis.server.engine;

import java.util.List;

/** A group of commands that the {@link CommandTable} builds when they are first used. */
public interface CommandSource {
  /**
   * The beginnings of the commands' names, in lower case; empty if they have none in common. A name
   * that begins otherwise does not build this group.
   */
  List<String> prefixes();

  /** Builds the commands that the list wants. */
  void addTo(CommandList list);
}
