package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.NodeAddress;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member in its group. It changes only under the locks of all shards.
 *
 * <pre>
 * Following --> Elected --> Starting --> Preparing --> Serving --> HandingOver
 * </pre>
 *
 * <p>A member that steps down from its {@link Leadership} is {@link Elected} again, until it begins
 * the next one, or its log reports another role.
 */
public sealed interface GroupRole {
  /** The role at the start, and during an election. */
  GroupRole LEADERLESS = new Following(null);

  /** It replays the log. The leader is null while it knows none. */
  record Following(@Nullable NodeAddress leader) implements GroupRole {}

  /**
   * The log regards it as the leader, but it has no leadership.
   *
   * @param isPostponed whether it must {@linkplain GroupListener#prepareToServe prepare} first
   */
  record Elected(long term, boolean isPostponed) implements GroupRole {}

  /** The roles with a leadership. */
  sealed interface Leading extends GroupRole {
    Leadership leadership();
  }

  /** The first entry of its leadership is not committed yet. */
  record Starting(Leadership leadership) implements Leading {}

  /** That entry is committed, and {@link GroupListener#beforeServing} runs. */
  record Preparing(Leadership leadership) implements Leading {}

  /** It runs commands. */
  record Serving(Leadership leadership, NodeAddress self) implements Leading {}

  /** It runs no more commands, and commits the last ones before another member leads. */
  record HandingOver(Leadership leadership) implements Leading {}
}
