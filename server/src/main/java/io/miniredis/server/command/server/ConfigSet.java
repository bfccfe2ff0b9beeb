package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ReplicatedConfig;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.SettingReplication;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Changes settings, all or none. Checked in this order: that every name has a value; for each pair
 * that the setting exists, may be changed, and is not repeated; each value; whether the server can
 * apply them.
 *
 * <p>It locks all shards: no other command sees only some of the new values. In a group,
 * {@linkplain Settings#isShared shared settings} and the password change by the log, on all
 * members. A member that does not have the users of its group yet accepts only {@code
 * cluster-force-recovery}.
 */
final class ConfigSet implements Command {
  private static final int MAX_VALUE_BYTES = 64 * 1024;
  private static final CommandError SECRET_FIRST =
      CommandError.of(
          "ERR requirepass changes on all nodes, but cluster-secret only on this one: set the"
              + " secret on every node first, and the password by another command");

  private static final CommandError NO_PROOF =
      CommandError.of(
          "ERR cluster-force-recovery needs a user with a password. If this node has none, connect"
              + " over the loopback interface");

  private final LoadingState loading;
  private final CurrentMode cluster;
  private final SettingReplication replication;

  ConfigSet(LoadingState loading, CurrentMode cluster, SettingReplication replication) {
    this.loading = loading;
    this.cluster = cluster;
    this.replication = replication;
  }

  static final CommandSpec CONFIG_SET =
      CommandSpec.server("CONFIG SET", -4, "parameter value [parameter value ...]")
          .admin()
          .locksAll()
          .changesConfigIf(ConfigSet::namesReplicatedSetting)
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .secrets(ConfigSet::isSecret)
          .docs("2.0.0", "O(N) for N settings", "Changes settings, all or none.");

  @Override
  public void execute(Call call) {
    if (call.argc() % 2 != 0) {
      throw CommandError.SYNTAX;
    }
    List<Config.Pair> pairs = new ArrayList<>();
    for (int i = 2; i < call.argc(); i += 2) {
      requireShortValue(call, i);
      pairs.add(new Config.Pair(text(call, i), text(call, i + 1)));
    }
    if (cluster.get().hasLog()
        && names(pairs, Settings.REQUIREPASS)
        && (names(pairs, Settings.CLUSTER_SECRET)
            || names(pairs, Settings.CLUSTER_PREVIOUS_SECRET))) {
      throw SECRET_FIRST; // the new secret would cut the connections that show an open peer
    }
    ReplicatedConfig group = cluster.get().replicatedConfig();
    if (group != null && !group.hasUsers()) {
      checkOnEmptyMember(call.session(), pairs);
    }
    try {
      replication.set(call, pairs, loading.isOn());
    } catch (ConfigException e) {
      throw ConfigSubcommands.of(e);
    }
    call.reply().simple(SharedReplies.OK);
  }

  /** A list is parsed into many times its size, with all shards locked. */
  private static void requireShortValue(Call call, int name) {
    Setting<?> setting =
        call.length(name + 1) > MAX_VALUE_BYTES ? Settings.find(text(call, name)) : null;
    if (setting != null) {
      throw CommandError.of(
          "ERR CONFIG SET failed (possibly related to argument '"
              + setting.name()
              + "') - the value may have at most "
              + MAX_VALUE_BYTES
              + " bytes");
    }
  }

  /** The files of an empty member may admit a stranger, whose settings would outlast it. */
  private static void checkOnEmptyMember(Session client, List<Config.Pair> pairs) {
    for (Config.Pair pair : pairs) {
      Setting<?> setting = Settings.find(pair.name());
      if (setting != null && !setting.equals(Settings.CLUSTER_FORCE_RECOVERY)) {
        throw CommandError.of(
            "ERR "
                + setting.name()
                + " cannot be changed until this node has the users of its group. Change its"
                + " configuration, and restart it");
      }
    }
    if (names(pairs, Settings.CLUSTER_FORCE_RECOVERY)
        && client.user().acceptsAnyPassword()
        && !client.clientConnection().isLocal()) {
      throw NO_PROOF;
    }
  }

  private static boolean names(List<Config.Pair> pairs, Setting<?> setting) {
    return pairs.stream().anyMatch(pair -> setting.equals(Settings.find(pair.name())));
  }

  private static boolean namesReplicatedSetting(Arguments args) {
    return IntStream.iterate(2, i -> i < args.argc(), i -> i + 2)
        .anyMatch(i -> SettingReplication.covers(text(args, i)));
  }

  private static String text(Arguments call, int arg) {
    return SurrogateEscape.decode(call.arg(arg).toBytes());
  }

  private static boolean isSecret(int index, Arguments args) {
    if (index < 3) {
      return false; // beyond that also where the number of arguments is wrong
    }
    Setting<?> setting = Settings.find(SurrogateEscape.decode(args.arg(index - 1).toBytes()));
    return setting != null && setting.secret();
  }
}
