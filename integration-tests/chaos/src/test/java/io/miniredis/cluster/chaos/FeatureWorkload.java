package io.miniredis.cluster.chaos;

import java.util.List;

/** Clients of one feature of a group without slots, with the check of their replies. */
interface FeatureWorkload {
  /** Runs a command on the group until a node answers it. */
  interface Query {
    String reply(int database, String command);
  }

  void start(ClientThreads clients, List<NodeProcess> nodes);

  /** Checks the replies so far against the final state, while the clients rest. */
  void check(Query group, KeyHistory.Verdict verdict);

  /** The number of operations that were checked, in a few words. */
  String summary();

  /** Notes that the group has been full until now, and may have skipped optional work. */
  default void wasFull() {}
}
