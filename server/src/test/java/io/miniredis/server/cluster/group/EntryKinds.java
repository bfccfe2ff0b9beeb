package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.group.ReplicationEntry.Kind;

/** Tells the kinds of encoded entries apart, for a log that is simulated in another package. */
public final class EntryKinds {
  private EntryKinds() {}

  /** Whether an entry has the group's state: its slots, members, users and settings. */
  public static boolean isState(byte[] entry) {
    return entry[0] == Kind.STATE.ordinal();
  }

  /** Whether an entry has writes of clients, or nothing. */
  public static boolean isEffects(byte[] entry) {
    return entry[0] == Kind.EFFECTS.ordinal();
  }
}
