package io.miniredis.server.cluster.command;

import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;
import static io.miniredis.server.engine.spec.CommandFlag.ADMIN;
import static io.miniredis.server.engine.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.miniredis.server.engine.spec.CommandFlag.STALE;
import static io.miniredis.server.engine.spec.CommandGroup.CLUSTER;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.command.shared.ClusterMode;
import io.miniredis.server.command.shared.HelpCommand;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * CLUSTER and its relatives. Without {@code cluster-enabled} they reply that cluster support is
 * disabled.
 */
public final class ClusterCommands {
  private static final CommandError DISABLED =
      CommandError.of("ERR This instance has cluster support disabled");

  private ClusterCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    return List.of(
        container(
            CLUSTER,
            "CLUSTER",
            "3.0.0",
            "Commands about Redis Cluster.",
            command(
                ClusterChanges.CLUSTER_ADDSLOTS,
                onNode(ClusterChanges::addSlots, server.cluster())),
            command(
                ClusterChanges.CLUSTER_ADDSLOTSRANGE,
                onNode(ClusterChanges::addSlotsRange, server.cluster())),
            command(
                ClusterChanges.CLUSTER_BUMPEPOCH,
                onNode(ClusterChanges::bumpEpoch, server.cluster())),
            command(
                ClusterConfig.CLUSTER_CONFIG_DIFF, onMember(ClusterConfig::diff, server.cluster())),
            command(
                ClusterConfig.CLUSTER_CONFIG_REVERT,
                onMember(ClusterConfig::revert, server.cluster())),
            command(
                TopologyReplies.CLUSTER_COUNT_FAILURE_REPORTS,
                onNode(TopologyReplies::failureReports, server.cluster())),
            command(
                SlotQueries.CLUSTER_COUNTKEYSINSLOT,
                onNode(SlotQueries::countKeys, server.cluster())),
            command(
                ClusterChanges.CLUSTER_DELSLOTS,
                onNode(ClusterChanges::delSlots, server.cluster())),
            command(
                ClusterChanges.CLUSTER_DELSLOTSRANGE,
                onNode(ClusterChanges::delSlotsRange, server.cluster())),
            command(
                ClusterChanges.CLUSTER_FAILOVER,
                onMember(ClusterChanges::failover, server.cluster())),
            command(
                ClusterChanges.CLUSTER_FLUSHSLOTS,
                onNode(ClusterChanges::flushSlots, server.cluster())),
            command(
                ClusterChanges.CLUSTER_FORGET, onMember(ClusterChanges::forget, server.cluster())),
            command(
                SlotQueries.CLUSTER_GETKEYSINSLOT, onNode(SlotQueries::getKeys, server.cluster())),
            command(CLUSTER_HELP, inCluster(ClusterCommands::help, server.cluster())),
            command(TopologyReplies.CLUSTER_INFO, onNode(TopologyReplies::info, server.cluster())),
            command(SlotQueries.CLUSTER_KEYSLOT, onNode(SlotQueries::keySlot, server.cluster())),
            command(
                TopologyReplies.CLUSTER_LINKS, onNode(TopologyReplies::links, server.cluster())),
            command(ClusterChanges.CLUSTER_MEET, onMember(ClusterChanges::meet, server.cluster())),
            command(
                ClusterMembers.CLUSTER_MEMBERS,
                onMember(ClusterMembers::execute, server.cluster())),
            command(
                ClusterMigration.CLUSTER_MIGRATION,
                onNode(ClusterMigration::execute, server.cluster())),
            command(
                TopologyReplies.CLUSTER_MYID, onMember(TopologyReplies::myId, server.cluster())),
            command(
                TopologyReplies.CLUSTER_MYSHARDID,
                onNode(TopologyReplies::myShardId, server.cluster())),
            command(
                TopologyReplies.CLUSTER_NODES, onNode(TopologyReplies::nodes, server.cluster())),
            command(
                TopologyReplies.CLUSTER_REPLICAS,
                onNode(TopologyReplies::replicas, server.cluster())),
            command(
                ClusterRefusals.CLUSTER_REPLICATE,
                inCluster(ClusterRefusals::replicate, server.cluster())),
            command(
                ClusterRefusals.CLUSTER_RESET, inCluster(ClusterRefusals::reset, server.cluster())),
            command(
                ClusterChanges.CLUSTER_SAVECONFIG,
                onNode(ClusterChanges::saveConfig, server.cluster())),
            command(
                ClusterRefusals.CLUSTER_SET_CONFIG_EPOCH,
                inCluster(ClusterRefusals::setConfigEpoch, server.cluster())),
            command(
                ClusterChanges.CLUSTER_SETSLOT, onNode(ClusterChanges::setSlot, server.cluster())),
            command(
                TopologyReplies.CLUSTER_SHARDS, onNode(TopologyReplies::shards, server.cluster())),
            command(
                TopologyReplies.CLUSTER_SLAVES,
                onNode(TopologyReplies::replicas, server.cluster())),
            command(
                SlotQueries.CLUSTER_SLOT_STATS,
                onNode(new SlotQueries(engine.config())::stats, server.cluster())),
            command(
                TopologyReplies.CLUSTER_SLOTS, onNode(TopologyReplies::slots, server.cluster())),
            command(
                ClusterRefusals.CLUSTER_SYNCSLOTS,
                inCluster(ClusterRefusals::syncslots, server.cluster())),
            command(
                ClusterChanges.CLUSTER_REPAIR, onMember(ClusterChanges::repair, server.cluster())),
            command(
                ClusterChanges.CLUSTER_VERIFY, onMember(ClusterChanges::verify, server.cluster()))),
        command(ClusterChanges.TRIMSLOTS, onNode(ClusterChanges::trimSlots, server.cluster())),
        command(ClusterClientMode.ASKING, inCluster(ClusterClientMode::asking, server.cluster())),
        command(
            ClusterClientMode.READONLY, inCluster(ClusterClientMode::readonly, server.cluster())),
        command(
            ClusterClientMode.READWRITE,
            inCluster(ClusterClientMode::readwrite, server.cluster())));
  }

  /** A subcommand that changes the cluster. */
  static CommandSpec.Builder change(String name, int arity, String usage) {
    return subcommand(name, arity, usage).flags(ADMIN, NO_ASYNC_LOADING, STALE);
  }

  static CommandSpec.Builder subcommand(String name, int arity, String usage) {
    return CommandSpec.command(CLUSTER, name, arity, usage);
  }

  static CommandSpec.Builder ofClient(String name) {
    return CommandSpec.command(CLUSTER, name, 1, "").acl(AclCategory.CONNECTION);
  }

  private static final CommandSpec CLUSTER_HELP =
      subcommand("CLUSTER HELP", 2, "")
          .anytime()
          .docs("5.0.0", "O(1)", "Describes the subcommands.");

  private static void help(Call call) {
    HelpCommand.reply(call);
  }

  private static Command inCluster(Command body, ClusterMode cluster) {
    return onNode((call, node) -> body.execute(call), cluster);
  }

  private static Command onNode(BiConsumer<Call, ClusterNode> body, ClusterMode cluster) {
    Command command = onMember(body, cluster);
    return call -> {
      if (!cluster.hasSlots()) {
        throw DISABLED;
      }
      command.execute(call);
    };
  }

  /** A command that manages members, which a group without slots has too. */
  private static Command onMember(BiConsumer<Call, ClusterNode> body, ClusterMode cluster) {
    return call -> {
      ClusterNode node = cluster.node();
      if (node == null) {
        throw DISABLED;
      }
      body.accept(call, node);
    };
  }
}
