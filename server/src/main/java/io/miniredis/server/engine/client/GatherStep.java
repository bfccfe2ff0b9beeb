package io.miniredis.server.engine.client;

import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The step that a command runs for a query on all groups of a cluster. Each group replies with its
 * part, as one bulk string in a format of the command. Then one node merges the parts.
 */
public sealed interface GatherStep {
  /** The command is not part of such a query, and covers the keys of this node. */
  GatherStep NONE = new None();

  /** See {@link #NONE}. */
  record None() implements GatherStep {}

  /**
   * The command replies with the part of this group.
   *
   * @param hidden accepts the keys here that belong to another group; null if there are none
   */
  record Part(@Nullable Predicate<Slice> hidden) implements GatherStep {}

  /** The command replies from the parts of all groups, in the order of their slots. */
  record Merge(List<byte[]> parts) implements GatherStep {}
}
