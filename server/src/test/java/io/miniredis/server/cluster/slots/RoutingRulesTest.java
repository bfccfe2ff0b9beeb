package io.miniredis.server.cluster.slots;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.ManualLog;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.gossip.NodeStatus.Wait;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupRole;
import io.miniredis.server.cluster.group.GroupStatus;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.Leaderships;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupForm;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.ClusterRouting.Access;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a node routes commands in each status. Unless a row says otherwise, the node knows no
 * leader, has been up to date before, has its users and no alarm, and its shard owns the first half
 * of the slots. Its leader, if any, has port 2, and the other shard port 4.
 */
class RoutingRulesTest {
  private static final NodeAddress SELF = new NodeAddress("node", 1);
  private static final NodeAddress LEADER = new NodeAddress("node", 2);
  private static final NodeAddress THIRD = new NodeAddress("node", 3);
  private static final NodeAddress OTHER_SHARD = new NodeAddress("node", 4);
  private static final ConfigVersion USERS = new ConfigVersion("a", 1, 1);
  private static final int OWN_SLOT = 0;
  private static final int OTHER_SLOT = HashSlot.COUNT - 1;

  private final SimulatedScheduler time = new SimulatedScheduler(1);
  private final SimulatedScheduler.Host host = time.newHost();
  private final LocalEngine server = new LocalEngine(host);
  private final ControlLoop loop = new ControlLoop(host, server.engine.shards(), time.newRandom());
  private final Config config = server.engine.config();
  private final RoutingRules rules = new RoutingRules(config, node -> "port " + node.port());

  @AfterEach
  void close() {
    loop.close();
    server.close();
    time.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # status                                    | write       | read        | stale read  | channel
          serving                                     | ok          | ok          | ok          | ok
          following                                   | MOVED 2     | MOVED 2     | ok          | ok
          following dirty                             | MOVED 2     | MOVED 2     | MOVED 2     | ok
          election-overdue reads-when-down lacks-time | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          following lacks-time reads-overdue          | MOVED 2     | MOVED 2     | MOVED 2     | ok
          following lacks-time                        | MOVED 2     | MOVED 2     | wait        | ok
          leaderless                                  | wait        | wait        | wait        | ok
          elected                                     | wait        | wait        | wait        | ok
          starting                                    | wait        | wait        | wait        | ok
          preparing                                   | wait        | wait        | wait        | ok
          handing-over                                | wait        | wait        | wait        | ok
          election-overdue                            | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          election-overdue stale-reads                | CLUSTERDOWN | CLUSTERDOWN | ok          | ok
          election-overdue stale-reads never-current  | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          election-overdue reads-when-down            | CLUSTERDOWN | CLUSTERDOWN | ok          | ok
          isolated partial-coverage                   | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          serving other-shard-failed                  | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          serving other-shard-failed reads-when-down  | CLUSTERDOWN | ok          | ok          | ok
          serving other-shard-failed partial-coverage | ok          | ok          | ok          | ok
          serving handoff                             | wait        | wait        | wait        | ok
          serving handoff handoff-overdue             | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | ok
          following handoff                           | MOVED 2     | MOVED 2     | MOVED 2     | ok
          serving stalled                             | ok          | ok          | ok          | ok
          serving diverged                            | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | ok
          following stalled                           | MOVED 2     | MOVED 2     | MOVED 2     | ok
          following disk-full                         | MOVED 2     | MOVED 2     | ok          | ok
          following excluded                          | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN
          """)
  void routesACommandForASlotOfItsOwnShard(
      String facts, String write, String read, String stale, String channel) {
    assertThat(answers(status(true, facts), OWN_SLOT, false))
        .containsExactly(write, read, stale, channel);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # status               | after ASKING | any command
          serving                | false        | MOVED 4
          serving                | true         | MOVED 4
          leaderless             | false        | MOVED 4
          serving importing      | false        | MOVED 4
          serving importing      | true         | ok
          following importing    | true         | MOVED 4
          handing-over importing | true         | MOVED 4
          """)
  void routesACommandForASlotOfAnotherShard(String facts, boolean asking, String answer) {
    assertThat(answers(status(true, facts), OTHER_SLOT, asking)).containsOnly(answer);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # status                            | slots | write       | read        | stale read  | read index
          serving                             | false | ok          | ok          | ok          | false
          serving handoff                     | true  | wait        | ok          | ok          | false
          following                           | false | READONLY    | READONLY    | ok          | true
          following                           | true  | READONLY    | ok          | ok          | true
          following stale-reads               | false | READONLY    | READONLY    | ok          | false
          following stale-reads never-current | false | READONLY    | READONLY    | ok          | true
          following dirty                     | false | READONLY    | READONLY    | LOADING     | true
          following lacks-time                | false | READONLY    | READONLY    | wait        | true
          following stalled                   | false | READONLY    | MASTERDOWN  | MASTERDOWN  | true
          stalled                             | false | wait        | wait        | wait        | true
          handing-over                        | false | wait        | wait        | wait        | true
          election-overdue                    | false | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | true
          election-overdue                    | true  | CLUSTERDOWN | CLUSTERDOWN | CLUSTERDOWN | true
          election-overdue stale-reads        | false | MASTERDOWN  | MASTERDOWN  | ok          | false
          election-overdue stale-reads dirty  | false | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | false
          election-overdue pending            | false | LOADING     | LOADING     | LOADING     | true
          election-overdue pending starting   | true  | LOADING     | LOADING     | LOADING     | true
          election-overdue pending diverged   | false | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | true
          election-overdue pending excluded   | false | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | true
          election-overdue loading            | false | LOADING     | LOADING     | LOADING     | true
          pending                             | false | wait        | wait        | wait        | true
          following excluded                  | false | MASTERDOWN  | MASTERDOWN  | MASTERDOWN  | true
          """)
  void routesACommandWithoutASlot(
      String facts, boolean hasSlots, String write, String read, String stale, boolean readIndex) {
    NodeStatus status = status(hasSlots, facts);
    assertThat(answers(status, HashSlot.NONE, false)).startsWith(write, read, stale);
    assertThat(rules.needsReadIndex(status)).isEqualTo(readIndex);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # status                                  | data        | administration | the same during a load
          following                                 | ok          | ok             | ok
          following never-current                   | ok          | wait           | wait
          never-current                             | ok          | wait           | LOADING
          never-current election-overdue            | ok          | ok             | ok
          following no-users                        | wait        | wait           | wait
          following no-users reads-overdue          | LOADING     | ok             | ok
          following no-users reads-overdue diverged | MASTERDOWN  | ok             | ok
          no-users election-overdue                 | CLUSTERDOWN | ok             | ok
          serving users-of-files                    | wait        | wait           | wait
          serving users-of-files users-overdue      | CLUSTERDOWN | ok             | ok
          """)
  void holdsOrRefusesCommandsWhileTheNodeMayLackItsUsers(
      String facts, String data, String admin, String adminInLoad) {
    NodeStatus status = status(true, facts);
    assertThat(brief(RoutingRules.refusalWithoutUsers(status))).isEqualTo(data);
    assertThat(brief(RoutingRules.refusalOfPrivileged(status, false))).isEqualTo(admin);
    assertThat(brief(RoutingRules.refusalOfPrivileged(status, true))).isEqualTo(adminInLoad);
  }

  @ParameterizedTest
  @CsvSource({
    "leaderless, is electing a master",
    "handing-over, is electing a master",
    "election-overdue, has no quorum",
    "election-overdue stalled, has no quorum",
    "election-overdue pending, LOADING",
    "election-overdue pending diverged, the alarm diverged",
    "serving stalled, the alarm stalled"
  })
  void onlyALostQuorumIsReportedAsOne(String facts, String error) {
    assertThat(RoutingRules.noLeader(status(false, facts))).contains(error);
  }

  private List<String> answers(NodeStatus status, int slot, boolean asking) {
    return Stream.of(Access.WRITE, Access.READ, Access.STALE_READ, Access.CHANNEL)
        .map(access -> brief(rules.refusal(status, slot, access, asking)))
        .toList();
  }

  /** The code of an error, with the port of a redirection. */
  private static String brief(@Nullable String refusal) {
    if (refusal == null) {
      return "ok";
    }
    return refusal.equals(ClusterRouting.WAIT)
        ? "wait"
        : refusal.replaceFirst(" (\\d+ port|.*)", "");
  }

  private NodeStatus status(boolean hasSlots, String facts) {
    SlotSet slots = hasSlots ? SlotSet.share(0, 2) : SlotSet.EMPTY;
    var own = new GroupInfo("a", 1, 1, slots, LEADER, List.of(SELF, LEADER, THIRD), USERS);
    var other =
        new GroupInfo("b", 1, 1, SlotSet.share(1, 2), OTHER_SHARD, List.of(OTHER_SHARD), USERS);
    var state = new GroupState(new GroupForm(hasSlots, 1), own);
    state.handoff =
        facts.matches(".*\\bhandoff\\b.*") ? new GroupState.Handoff("1", "b", slots) : null;
    state.importing = facts.contains("importing") ? Map.of(OTHER_SLOT, "b") : Map.of();
    NodeStatus status = NodeStatus.initial(SELF, List.of(), state).withUsers(USERS);
    status = status.with(status.topology().with(ClusterMetadata.of(hasSlots ? other : own)));
    status = status.with(status.member().with(Flag.WAS_CURRENT, true));
    for (String fact : facts.split(" ", -1)) {
      status = with(status, fact);
    }
    return status;
  }

  private NodeStatus with(NodeStatus status, String fact) {
    Topology topology = status.topology();
    return switch (fact) {
      case "handoff", "importing" -> status; // they are in the group's state
      case "excluded" -> status.withExclusion("This node was removed");
      case "no-users" -> status.withUsers(ConfigVersion.NONE);
      case "users-of-files" -> status.withUsers(new ConfigVersion("", 0, 1));
      case "election-overdue" -> status.withOverdue(Wait.ELECTION, true);
      case "handoff-overdue" -> status.withOverdue(Wait.HANDOFF, true);
      case "users-overdue" -> status.withOverdue(Wait.USERS, true);
      case "other-shard-failed" -> status.with(topology.withFailure(OTHER_SHARD, true));
      case "isolated" ->
          status.with(
              topology
                  .withFailure(LEADER, true)
                  .withFailure(THIRD, true)
                  .withFailure(OTHER_SHARD, true));
      case "stale-reads" -> set(Settings.CLUSTER_STALE_READS, true, status);
      case "reads-when-down" -> set(Settings.CLUSTER_ALLOW_READS_WHEN_DOWN, true, status);
      case "partial-coverage" -> set(Settings.CLUSTER_REQUIRE_FULL_COVERAGE, false, status);
      default -> status.with(with(status.member(), fact));
    };
  }

  private NodeStatus set(Setting<Boolean> setting, boolean value, NodeStatus status) {
    config.put(setting, value);
    return status;
  }

  private GroupStatus with(GroupStatus member, String fact) {
    Leadership leadership = Leaderships.idle(new ManualLog(), loop);
    String constant = fact.toUpperCase(Locale.ROOT).replace('-', '_');
    return switch (fact) {
      case "leaderless" -> member.with(GroupRole.LEADERLESS);
      case "following" -> member.with(new GroupRole.Following(LEADER));
      case "elected" -> member.with(new GroupRole.Elected(1, false));
      case "starting" -> member.with(new GroupRole.Starting(leadership));
      case "preparing" -> member.with(new GroupRole.Preparing(leadership));
      case "serving" -> member.with(new GroupRole.Serving(leadership, SELF));
      case "handing-over" -> member.with(new GroupRole.HandingOver(leadership));
      case "pending" -> member.withPendingLeader(SELF);
      case "never-current" -> member.with(Flag.WAS_CURRENT, false);
      case "stalled", "diverged", "disk-full" ->
          member.with(member.alarms().with(Alarm.valueOf(constant), "a test"));
      default -> member.with(Flag.valueOf(constant), true);
    };
  }
}
