package io.miniredis.server.cluster.config;

import io.miniredis.protocol.Docs;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.RecordedFiles;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and reports the differences between this member's configuration files and the users and
 * settings in effect.
 */
public final class ConfigDrift {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigDrift.class);
  private static final int MAX_NAMED = 10;

  /**
   * An ACL user or a setting whose value in effect differs from this member's configuration files.
   *
   * @param name the name of the setting, or {@code user NAME}
   * @param inForce the value or the ACL rules in effect; null if there is no such user
   * @param inFiles the same, according to this member's configuration files
   * @param reason why the configured value is not in effect
   */
  public record Difference(
      String name, @Nullable String inForce, @Nullable String inFiles, String reason) {}

  private final NodeAddress self;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final Config config;
  private final ControlLoop loop;
  private List<Object> compared = List.of();
  private volatile List<String> awaited = List.of();
  private volatile List<String> names = List.of();

  public ConfigDrift(
      NodeAddress self,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers users,
      Config config,
      ControlLoop loop) {
    this.self = self;
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.users = users;
    this.config = config;
    this.loop = loop;
  }

  /**
   * Returns how many ACL users and settings in effect differed from this member's configuration
   * files at the last {@link #update}.
   */
  public int count() {
    return names.size();
  }

  /**
   * Returns the nodes whose configuration files lack an edit that this member's files have. Such an
   * edit takes effect only once all nodes have it.
   */
  public List<String> awaited() {
    return awaited;
  }

  /**
   * Compares this member's configuration files with the ACL users and settings in effect, if either
   * has changed, and logs new differences. Must run on the control loop.
   */
  public CompletableFuture<Void> update() {
    List<Object> inputs =
        List.of(
            files.users(),
            users.nodes(true),
            enforced.users().version(),
            enforced.settings().version());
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
              + " ("
              + Docs.URL
              + "docs/guides/security.md)",
          EnforcedConfig.loggable(config, names.stream().limit(MAX_NAMED).toList().toString()),
          names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    } else if (names.isEmpty() && !before.isEmpty()) {
      LOG.info("The files of this member are in force again");
    }
    Map<String, String> own = inFiles();
    List<String> nodes =
        next.stream().flatMap(key -> blocking(key, ConfigLines.get(own, key))).distinct().toList();
    if (!nodes.isEmpty() && !nodes.equals(awaited)) {
      LOG.warn(
          "A change in the files of this member waits for {}. Start those nodes with the same files, or remove them with CLUSTER FORGET",
          nodes);
    }
    awaited = nodes;
  }

  private Map<String, String> inForce() {
    Map<String, String> lines = new HashMap<>(enforced.users().lines());
    lines.putAll(enforced.settings().lines());
    return lines;
  }

  private Map<String, String> inFiles() {
    Map<String, String> lines = files.settings();
    lines.putAll(files.users());
    return lines;
  }

  private RecordedFiles recorded(String key) {
    return (ConfigLines.isOfUsers(key) ? enforced.users() : enforced.settings()).files();
  }

  /**
   * Returns the other nodes whose configuration files lack this setting or ACL user line. An edited
   * line takes effect only once all nodes have it.
   */
  private Stream<String> blocking(String key, String line) {
    RecordedFiles recorded = recorded(key);
    return line.equals(ConfigLines.get(recorded.agreed(), key))
        ? Stream.of()
        : users.nodes(ConfigLines.isOfUsers(key)).stream()
            .filter(node -> !node.equals(self) && !recorded.has(node, key, line))
            .map(NodeAddress::endpoint);
  }

  /**
   * Returns the group-wide settings whose values in effect differ from the configuration files, as
   * after CONFIG SET. A backup records them, even if they have their default values.
   */
  public List<Setting<?>> settings() {
    List<String> keys =
        ConfigLines.differences(enforced.settings().lines(), enforced.settings().files().agreed());
    return syntax.sharedSettings().stream().filter(each -> keys.contains(each.name())).toList();
  }

  /**
   * Returns the ACL users and settings whose values in effect differ from this member's
   * configuration files, sorted by name.
   */
  public List<Difference> list() {
    Map<String, String> inForce = inForce();
    Map<String, String> inFiles = inFiles();
    List<Difference> all = new ArrayList<>();
    for (String key : ConfigLines.differences(inForce, inFiles)) {
      String current = ConfigLines.get(inForce, key);
      String own = ConfigLines.get(inFiles, key);
      List<String> nodes = blocking(key, own).toList();
      String reason;
      if (!nodes.isEmpty()) {
        reason = "waits until these nodes have read the same: " + String.join(", ", nodes);
      } else if (syntax.opens(key, current, own)) {
        reason = "files cannot take a password away or open a user; that needs ACL SETUSER";
      } else if (own.equals(ConfigLines.get(recorded(key).agreed(), key))) {
        reason = "changed by a command or a restore";
      } else {
        reason = "waits for the leader to record it, or for cluster-secret on all nodes";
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
