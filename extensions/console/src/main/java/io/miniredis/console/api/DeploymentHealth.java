package io.miniredis.console.api;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.miniredis.server.console.ConsoleNodes;
import io.miniredis.server.console.ConsoleNodes.MemberState;
import io.miniredis.server.console.ConsoleNodes.NodeProblem;
import io.miniredis.server.console.ConsoleNodes.ShardRoute;
import io.miniredis.server.console.ConsoleNodes.Survey;
import io.miniredis.server.console.ConsolePermissions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The banners, and the table of members. A user who may not run INFO gets only the problems that
 * the errors of commands reveal as well.
 */
final class DeploymentHealth {
  private final ConsoleNodes nodes;

  DeploymentHealth(ConsoleNodes nodes) {
    this.nodes = nodes;
  }

  /** Runs SCRIPT KILL or FUNCTION KILL on the {@code node}. */
  static void killScript(UserRequest request) throws IOException {
    request
        .client()
        .clientOf(request.parameters().text("node"))
        .require(request.parameters().isTrue("function") ? "FUNCTION" : "SCRIPT", "KILL");
    request.exchange().reply(Map.of());
  }

  Map<String, Object> report(ConsolePermissions permissions) {
    Survey survey = nodes.survey();
    boolean seesAll = permissions.mayRun(List.of("INFO"));
    List<NodeProblem> problems = new ArrayList<>(ofGroups(survey.members(), nodes.self()));
    problems.addAll(survey.problems());
    problems.removeIf(problem -> !seesAll && !problem.isCritical());
    problems.sort(Comparator.comparing(problem -> !problem.isCritical()));
    List<ShardRoute> shards = nodes.shards();
    String leader =
        shards.stream()
            .filter(ShardRoute::isOwn)
            .map(ShardRoute::leader)
            .filter(Objects::nonNull)
            .filter(node -> survey.members().stream().anyMatch(member -> leads(member, node)))
            .findFirst()
            .orElse(null);
    return Map.of(
        "self", nodes.self(),
        "node", leader == null ? nodes.self() : leader,
        "isMember", !survey.members().isEmpty(),
        "hasLeader", leader != null,
        "shards", shards.size(),
        "members", seesAll ? survey.members().stream().map(this::row).toList() : List.of(),
        "problems", banners(problems));
  }

  private static boolean leads(MemberState member, String node) {
    return member.node().equals(node) && member.role().equals("leader");
  }

  private Map<String, @Nullable Object> row(MemberState member) {
    Map<String, @Nullable Object> row = new LinkedHashMap<>();
    row.put("address", member.node());
    row.put("slots", member.slots());
    row.put("role", member.role());
    row.put("state", member.state());
    row.put("lag", member.lag());
    row.put("version", member.version());
    row.put("silentMillis", member.silentMillis());
    return row;
  }

  /** Nodes with the same problem share a banner. */
  private static List<Map<String, Object>> banners(List<NodeProblem> problems) {
    return problems.stream()
        .collect(groupingBy(p -> p.title() + p.advice(), LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(same ->
            Map.<String, Object>of(
                "kind", same.get(0).kind(),
                "critical", same.get(0).isCritical(),
                "title", same.get(0).title(),
                "advice", same.get(0).advice(),
                "nodes",
                    same.stream()
                        .map(NodeProblem::node)
                        .filter(node -> !node.isEmpty())
                        .sorted()
                        .toList()))
        .toList();
  }

  /** The problems that no node has by itself: a group without a leader, and lost members. */
  static List<NodeProblem> ofGroups(List<MemberState> members, String self) {
    List<NodeProblem> problems = new ArrayList<>();
    for (List<MemberState> group :
        members.stream()
            .collect(groupingBy(MemberState::shard, LinkedHashMap::new, toList()))
            .values()) {
      String slots = group.get(0).slots();
      String name = slots.isEmpty() ? "replication group" : "shard with slots " + slots;
      List<MemberState> lost = group.stream().filter(m -> m.state().equals("down")).toList();
      String names = lost.stream().map(MemberState::node).collect(joining(", "));
      int spare = group.size() - lost.size() - (group.size() / 2 + 1);
      if (group.stream().allMatch(member -> member.state().matches("not-added|.*removed.*"))) {
        problems.add(
            new NodeProblem(
                "",
                "no-leader",
                true,
                "This node is not a member",
                "It serves no data. Open the console of a member, or add it with CLUSTER MEET."));
      } else if (group.stream().noneMatch(member -> member.role().equals("leader"))) {
        String scope;
        if (!slots.isEmpty()) {
          scope =
              "Its keys and queues are missing from all views. With cluster-require-full-coverage, the other shards refuse commands too. ";
        } else {
          scope = "This page shows only its own node, " + self + ", and writes fail. ";
        }
        problems.add(
            new NodeProblem(
                "",
                "no-leader",
                true,
                "The " + name + (spare < 0 ? " has no majority" : " has no leader"),
                scope
                    + (spare < 0
                        ? "Start "
                            + names
                            + " again, or repair the network. If the disks are lost, restore a backup."
                        : "An election takes a few seconds. If this lasts, see the members' logs.")));
      } else if (!lost.isEmpty()) {
        problems.add(
            new NodeProblem(
                "",
                "lost-member",
                false,
                lost.size() == 1
                    ? "The member " + names + " is down"
                    : "The members " + names + " are down",
                (spare > 0
                        ? "The "
                            + name
                            + " tolerates "
                            + spare
                            + " more failure"
                            + (spare > 1 ? "s. " : ". ")
                        : "One more failure stops the " + name + ". ")
                    + "Restart a lost member, or replace it with CLUSTER FORGET and CLUSTER MEET."));
      }
    }
    return problems;
  }
}
