package io.miniredis.server.cluster.group;

import io.miniredis.protocol.Docs;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.persistence.digest.DataDigest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of comparing the members' digests at one position in the log.
 *
 * <p>Only the leader has executed the commands; the followers have all replayed them with the same
 * code. So followers that agree with each other prove nothing against the leader, and data is
 * overwritten only if the leader and a majority agree. After a check without such a majority, a
 * failover would only let the other side win. The data is then <em>disputed</em>, and the operator
 * decides.
 *
 * @param details for the operator: which members differ in what, and which were not compared and
 *     why
 * @param isLeaderConfirmed whether the leader's data may replace that of followers
 * @param diverged the followers whose data must be replaced; none unless the leader is confirmed
 * @param isDisputed whether the data is disputed after this check
 */
record Verdict(
    Outcome outcome,
    String details,
    boolean isLeaderConfirmed,
    List<NodeAddress> diverged,
    boolean isDisputed) {
  enum Outcome {
    /** All members have reported the same hash of their data. */
    EQUAL,
    /** Some members have reported no hash of their data, and the hashes of the others are equal. */
    INCOMPLETE,
    DIFFERENT
  }

  /**
   * Compares the members' digests (hashes of their data), and decides which followers must be
   * repaired.
   *
   * @param digests the digests of the leader and of the other members that have reported one
   * @param missing for each remaining member, why it has none
   * @param wasDisputed whether an earlier check found differences, and no majority for the leader
   * @param isLeaderChosen whether the operator has chosen the leader's data with CLUSTER REPAIR.
   *     Followers are then repaired one at a time, so that the group can still fail over
   */
  static Verdict of(
      NodeAddress leader,
      Map<NodeAddress, DataDigest> digests,
      Map<NodeAddress, String> missing,
      boolean wasDisputed,
      boolean isLeaderChosen) {
    String absent =
        missing.entrySet().stream()
            .map(each -> each.getKey().endpoint() + " " + each.getValue())
            .collect(Collectors.joining("; "));
    DataDigest own = digests.get(leader);
    if (own == null) {
      return new Verdict(Outcome.INCOMPLETE, absent, false, List.of(), wasDisputed);
    }
    List<NodeAddress> different =
        digests.keySet().stream().filter(node -> !own.equals(digests.get(node))).toList();
    boolean hasMajority = 2 * (digests.size() - different.size()) > digests.size() + missing.size();
    if (different.isEmpty() && missing.isEmpty()) {
      return new Verdict(Outcome.EQUAL, "", true, List.of(), false);
    }
    boolean confirmed = isLeaderChosen || (hasMajority && !wasDisputed);
    if (different.isEmpty()) {
      return new Verdict(Outcome.INCOMPLETE, absent, confirmed, List.of(), wasDisputed);
    }
    StringBuilder details = new StringBuilder("the leader " + leader.endpoint() + " has " + own);
    digests.forEach((node, digest) -> {
      if (!node.equals(leader)) {
        details.append("; ").append(node.endpoint()).append(" has ").append(digest);
      }
      if (!digest.equals(own)) {
        details.append(" (differs in ").append(String.join(", ", own.differences(digest)));
        details.append(')');
      }
    });
    details.append(absent.isEmpty() ? "" : "; " + absent);
    List<NodeAddress> diverged = List.of();
    if (isLeaderChosen) {
      diverged = different.subList(0, 1);
      details.append(". CLUSTER REPAIR has chosen the leader's data");
    } else if (confirmed) {
      diverged = different;
      details.append(
          ". A majority agrees with the leader, so the others are repaired from its data");
    } else {
      details.append(
          hasMajority
              ? ". An earlier check had no majority"
              : ". No majority agrees with the leader");
      details.append(
          ", so nothing is overwritten until CLUSTER REPAIR chooses a copy. Run SAVE on each member"
              + " before any restart or failover, and see "
              + Docs.URL
              + "docs/guides/cluster-consistency-checks.md");
    }
    return new Verdict(
        Outcome.DIFFERENT, details.toString(), confirmed, diverged, wasDisputed || !hasMajority);
  }
}
