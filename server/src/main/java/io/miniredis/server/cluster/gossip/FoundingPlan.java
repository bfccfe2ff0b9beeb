package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a new group begins with, according to all its members. It does not depend on which of them
 * asks.
 */
record FoundingPlan(List<Founder> founders) {
  /** The members that have the data; none if the group begins empty. */
  List<NodeAddress> holders() {
    return founders.stream().filter(Founder::hasData).map(Founder::address).toList();
  }

  /** Why the group cannot be founded, and what to do; null if it can. */
  @Nullable String conflict() {
    for (Founder founder : founders) {
      if (!founder.problem().isEmpty()) {
        return "on " + founder.address().endpoint() + ", " + founder.problem();
      }
    }
    List<Founder> holders = founders.stream().filter(Founder::hasData).toList();
    if (holders.stream().map(Founder::fingerprint).distinct().count() > 1) {
      return "the founding members have different data: "
          + holders.stream()
              .map(each -> each.file() + " on " + each.address().endpoint())
              .collect(Collectors.joining(", "))
          + ". Keep the files of one member, move the others away, and start all members again";
    }
    for (String name : userNames()) {
      List<Founder> defining = defining(name);
      if (defining.stream().map(each -> each.users().get(name)).distinct().count() > 1) {
        return "the founding members have different rules for the user '"
            + name
            + "': "
            + defining.stream().map(each -> each.address().endpoint()).toList()
            + ". Give them the same aclfile, user lines and requirepass, and start all members"
            + " again";
      }
    }
    return null;
  }

  private List<String> userNames() {
    return founders.stream()
        .flatMap(each -> each.users().keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private List<Founder> defining(String user) {
    return founders.stream().filter(founder -> founder.users().containsKey(user)).toList();
  }

  /** The fingerprints of all files of all members. */
  List<String> fingerprints() {
    return founders.stream().flatMap(each -> each.fingerprints().stream()).distinct().toList();
  }
}
