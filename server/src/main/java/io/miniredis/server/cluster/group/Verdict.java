package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.persistence.digest.DataDigest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of comparing the digests of one position in the log.
 *
 * <p>Only the leader has run the commands; the followers have all replayed them with the same code.
 * So followers that agree with each other prove nothing against the leader, and data is overwritten
 * only if the leader and a majority agree.
 *
 * @param details for the operator: who differs in what, and who was not compared and why
 * @param isLeaderConfirmed whether a majority of all members, the leader included, has its digest
 * @param diverged the followers whose data must be replaced; none unless the leader is confirmed
 */
record Verdict(
    Outcome outcome, String details, boolean isLeaderConfirmed, List<NodeAddress> diverged) {
  enum Outcome {
    /** All members have the same digest. */
    EQUAL,
    /** Some members have no digest, and the others the same. */
    INCOMPLETE,
    DIFFERENT
  }

  /**
   * @param digests those of the leader and of the members that have one
   * @param missing the reason for each other member
   */
  static Verdict of(
      NodeAddress leader, Map<NodeAddress, DataDigest> digests, Map<NodeAddress, String> missing) {
    String absent =
        missing.entrySet().stream()
            .map(each -> each.getKey().endpoint() + " " + each.getValue())
            .collect(Collectors.joining("; "));
    DataDigest own = digests.get(leader);
    if (own == null) {
      return new Verdict(Outcome.INCOMPLETE, absent, false, List.of());
    }
    List<NodeAddress> different =
        digests.keySet().stream().filter(node -> !own.equals(digests.get(node))).toList();
    boolean confirmed = 2 * (digests.size() - different.size()) > digests.size() + missing.size();
    if (different.isEmpty()) {
      Outcome outcome = missing.isEmpty() ? Outcome.EQUAL : Outcome.INCOMPLETE;
      return new Verdict(outcome, absent, confirmed, List.of());
    }
    StringBuilder details = new StringBuilder("the leader " + leader.endpoint() + " has " + own);
    digests.forEach(
        (node, digest) -> {
          if (!node.equals(leader)) {
            details.append("; ").append(node.endpoint()).append(" has ").append(digest);
          }
          if (!digest.equals(own)) {
            details.append(" (differs in ").append(String.join(", ", own.differences(digest)));
            details.append(')');
          }
        });
    details.append(absent.isEmpty() ? "" : "; " + absent);
    details.append(
        confirmed
            ? ". A majority agrees with the leader, so the others are repaired from its data"
            : ". No majority agrees with the leader, so nothing is overwritten. Run SAVE on each"
                + " member before any restart or failover, and see"
                + " docs/guides/cluster-consistency-checks.md");
    return new Verdict(
        Outcome.DIFFERENT, details.toString(), confirmed, confirmed ? different : List.of());
  }
}
