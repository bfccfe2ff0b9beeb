package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ClusterMetadata.Change;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.settings.ConfigException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the settings that change the behaviour of commands equal on the members of a group. Their
 * changes travel as those of {@link ClusterUsers} do. The caller holds the locks of all shards.
 */
public final class SharedSettings {
  private static final Logger LOG = LoggerFactory.getLogger(SharedSettings.class);

  private final ClusterView view;
  private final Heartbeats heartbeats;
  private final Config config;
  private final Clock clock;
  private final Map<String, Change> applied = new HashMap<>();

  public SharedSettings(ClusterView view, Heartbeats heartbeats, Config config, Clock clock) {
    this.view = view;
    this.heartbeats = heartbeats;
    this.config = config;
    this.clock = clock;
  }

  /** Sends the current values of these settings to the other members. */
  public void announce(Collection<Setting<?>> settings) {
    Map<String, Change> changes = new HashMap<>();
    for (Setting<?> setting : settings) {
      String key = keyOf(setting);
      Change last = view.metadata().settings().get(key);
      changes.put(key, Change.after(last, clock.micros(), config.text(setting)));
    }
    applied.putAll(changes);
    heartbeats.announce(new ClusterMetadata(Map.of(), Set.of(), Map.of(), changes));
  }

  /** The settings that a member of this group has changed. */
  public List<Setting<?>> changed() {
    Map<String, Change> changes = view.metadata().settings();
    return changes.isEmpty()
        ? List.of()
        : Settings.all().stream()
            .filter(Settings::isShared)
            .filter(setting -> changes.containsKey(keyOf(setting)))
            .toList();
  }

  /** Applies the changes of other members. */
  public void update() {
    for (Setting<?> setting : changed()) {
      String key = keyOf(setting);
      Change change = view.metadata().settings().get(key);
      if (change != null && !change.equals(applied.put(key, change))) {
        apply(setting, change.line());
      }
    }
  }

  private void apply(Setting<?> setting, String value) {
    if (value.equals(config.text(setting))) {
      return;
    }
    try {
      config.set(List.of(new Config.Pair(setting.name(), value)), true, false);
      LOG.info("CONFIG SET on another member has changed {} to '{}'", setting, value);
    } catch (ConfigException e) {
      LOG.error("The replicated value of {} is invalid on this node: {}", setting, e.getMessage());
    }
  }

  private String keyOf(Setting<?> setting) {
    return view.topology().own().id() + " " + setting.name();
  }
}
