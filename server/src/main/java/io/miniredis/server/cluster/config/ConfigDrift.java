package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and reports where the files of this member differ from what is in force. */
public final class ConfigDrift {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigDrift.class);
  private static final int MAX_NAMED = 10;

  /**
   * A user or a setting that differs.
   *
   * @param name of the setting, or {@code user NAME}
   * @param inForce its value or its rules; null if there is no such user
   * @param inFiles the same for the files of this member
   * @param reason why the files are not in force
   */
  public record Difference(
      String name, @Nullable String inForce, @Nullable String inFiles, String reason) {}

  private final ClusterView view;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final Config config;
  private final ControlLoop loop;
  private List<Object> compared = List.of();
  private volatile List<String> names = List.of();

  public ConfigDrift(
      ClusterView view,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers users,
      Config config,
      ControlLoop loop) {
    this.view = view;
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.users = users;
    this.config = config;
    this.loop = loop;
  }

  /** The number of users and settings that differed at the last {@link #update}. */
  public int count() {
    return names.size();
  }

  /** Compares again if something has changed, and logs the news. For the control loop. */
  public CompletableFuture<Void> update() {
    List<Object> inputs =
        List.of(files.id(), enforced.users().version(), enforced.settings().version());
    if (inputs.equals(compared) || !users.areKnown()) {
      return Futures.done();
    }
    compared = inputs;
    return loop.compute(() -> ConfigLines.differences(inForce(), inFiles()))
        .thenAccept(this::report);
  }

  private void report(List<String> next) {
    List<String> before = names;
    names = next;
    if (!new HashSet<>(before).containsAll(names)) {
      LOG.warn(
          "The files of this member differ from what is in force, in {}{}. CLUSTER CONFIG-DIFF shows"
              + " how. Change the files, or return to them with CLUSTER CONFIG-REVERT"
              + " (docs/guides/security.md)",
          EnforcedConfig.loggable(config, names.stream().limit(MAX_NAMED).toList().toString()),
          names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    } else if (names.isEmpty() && !before.isEmpty()) {
      LOG.info("The files of this member are in force again");
    }
  }

  private Map<String, String> inForce() {
    Map<String, String> lines = new HashMap<>(enforced.users().lines());
    lines.putAll(enforced.settings().lines());
    return lines;
  }

  private Map<String, String> inFiles() {
    return syntax.resultOf(files.lines());
  }

  /** The shared settings that differ. A backup records them, even if they have their defaults. */
  public List<Setting<?>> settings() {
    List<String> keys =
        ConfigLines.differences(enforced.settings().lines(), view.committedState().files);
    return syntax.sharedSettings().stream().filter(each -> keys.contains(each.name())).toList();
  }

  /** All differences, by their names. */
  public List<Difference> list() {
    Map<String, String> inForce = inForce();
    Map<String, String> inFiles = inFiles();
    GroupState state = view.committedState();
    List<Difference> all = new ArrayList<>();
    for (String key : ConfigLines.differences(inForce, inFiles)) {
      String current = ConfigLines.get(inForce, key);
      String own = ConfigLines.get(inFiles, key);
      boolean isUser = ConfigLines.isOfUsers(key);
      String reason;
      if (isUser && users.areOrderedElsewhere()) {
        reason = "the shard with slot 0 decides about users";
      } else if (syntax.opens(key, current, own)) {
        reason = "files cannot take a password away or open a user; that needs ACL SETUSER";
      } else if (own.equals(ConfigLines.get(state.files, key))
          || state.changedSinceLoad.contains(key)) {
        reason = "changed by a command or a restore, or at the first start";
      } else if (isUser && state.hasReadBeforeLoad(view.self(), files.id().reading())) {
        reason = "ACL LOAD has read another file since this member has read its own";
      } else {
        reason = "no majority of the members runs with this value";
      }
      all.add(new Difference(key, valueOf(key, inForce), valueOf(key, inFiles), reason));
    }
    return all;
  }

  private static @Nullable String valueOf(String key, Map<String, String> lines) {
    Setting<?> setting = Settings.find(key);
    if (setting != null) {
      return ConfigLines.valueOf(setting, lines);
    }
    String line = lines.get(key);
    return line == null ? null : line.substring(key.length() + 1);
  }
}
