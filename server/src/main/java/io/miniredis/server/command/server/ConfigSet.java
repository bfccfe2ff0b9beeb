package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.command.shared.ClusterMode;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.SettingReplication;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes settings, all or none. Checked in this order: that every name has a value; for each pair
 * that the setting exists, may be changed, and is not repeated; each value; whether the server can
 * apply them.
 *
 * <p>It locks all shards: no other command sees only some of the new values. In a group,
 * {@linkplain Settings#isShared shared settings} and the password change on all members.
 */
final class ConfigSet implements Command {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigSet.class);
  private static final CommandError SECRET_FIRST =
      CommandError.of(
          "ERR requirepass changes on all nodes, but cluster-secret only on this one: set the"
              + " secret on every node first, and the password by another command");

  private final Config config;
  private final LoadingState loading;
  private final Users users;
  private final ClusterMode cluster;
  private final SettingReplication replication;

  ConfigSet(
      Config config,
      LoadingState loading,
      Users users,
      ClusterMode cluster,
      SettingReplication replication) {
    this.config = config;
    this.loading = loading;
    this.users = users;
    this.cluster = cluster;
    this.replication = replication;
  }

  static final CommandSpec CONFIG_SET =
      CommandSpec.server("CONFIG SET", -4, "parameter value [parameter value ...]")
          .admin()
          .locksAll()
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
      pairs.add(new Config.Pair(text(call, i), text(call, i + 1)));
    }
    List<Setting<?>> shared = new ArrayList<>();
    boolean setsPassword = false;
    for (Config.Pair pair : pairs) {
      Setting<?> setting = Settings.find(pair.name());
      setsPassword |= Settings.REQUIREPASS.equals(setting);
      if (setting != null && replication.covers(setting)) {
        shared.add(setting);
      }
    }
    if (setsPassword && cluster.hasLog() && pairs.stream().anyMatch(ConfigSet::isBusSecret)) {
      throw SECRET_FIRST; // the new secret would cut the connections that show an open peer
    }
    if (setsPassword) {
      cluster.beforeUserChange(call);
    } else if (!shared.isEmpty()) {
      cluster.beforeSharedChange(call);
    }
    boolean local = call.session().clientConnection().isLocal();
    List<User> before = setsPassword ? users.save() : List.of();
    try {
      if (cluster.hasLog() && pairs.stream().anyMatch(this::repeatsRequirepass)) {
        reapplyRequirepass();
      }
      config.set(pairs, local, loading.isOn()).forEach(LOG::warn);
    } catch (ConfigException e) {
      if (setsPassword) { // the old requirepass lacks the passwords that ACL has set
        users.restore(before);
      }
      throw ConfigSubcommands.of(e);
    }
    replication.changed(call, shared);
    if (setsPassword) {
      cluster.usersChanged(call, List.of(users.defaultUser()));
    }
    call.reply().simple(SharedReplies.OK);
  }

  private static boolean isBusSecret(Config.Pair pair) {
    Setting<?> setting = Settings.find(pair.name());
    return Settings.CLUSTER_SECRET.equals(setting)
        || Settings.CLUSTER_PREVIOUS_SECRET.equals(setting);
  }

  private boolean repeatsRequirepass(Config.Pair pair) {
    return Settings.REQUIREPASS.equals(Settings.find(pair.name()))
        && pair.value().equals(config.get(Settings.REQUIREPASS));
  }

  /** The setting stays as it is, but another member may have changed the password meanwhile. */
  private void reapplyRequirepass() {
    try {
      users.reapplyRequirepass();
    } catch (ConfigException e) {
      throw CommandError.of("ERR " + e.getMessage());
    }
  }

  private static String text(Call call, int arg) {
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
