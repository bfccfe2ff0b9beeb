package io.miniredis.server.config;

import io.miniredis.server.config.Config.Pair;
import io.miniredis.server.config.Config.Refusal;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One {@code CONFIG SET}. Checked in this order, before anything changes: for each pair, that the
 * setting exists, is mutable (now, for this client) and not a duplicate; then the values; then the
 * listeners.
 */
final class ConfigUpdate {
  private final Config config;
  private final boolean local;
  private final boolean loading;

  ConfigUpdate(Config config, boolean local, boolean loading) {
    this.config = config;
    this.local = local;
    this.loading = loading;
  }

  List<String> apply(List<Pair> pairs) {
    List<Setting<?>> settings = new ArrayList<>();
    for (Pair pair : pairs) {
      Setting<?> setting = allowed(pair.name());
      if (settings.contains(setting)) {
        throw failed(pair.name(), "duplicate parameter");
      }
      settings.add(setting);
    }
    SettingValues next = config.values().copy();
    for (int i = 0; i < pairs.size(); i++) {
      parse(next, settings.get(i), pairs.get(i));
    }
    Refusal refusal = config.publish(next, settings);
    if (refusal != null) {
      String name = pairs.get(settings.indexOf(refusal.setting())).name();
      throw failed(name.toLowerCase(Locale.ROOT), refusal.reason().getMessage());
    }
    return settings.stream()
        .filter(next::withoutEffect)
        .map(setting -> setting.name() + " " + setting.warning())
        .toList();
  }

  private Setting<?> allowed(String name) {
    Setting<?> setting = Settings.find(name);
    if (setting == null) {
      throw new ConfigException(
          "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'");
    }
    if (!setting.mutable()) {
      throw failed(name, "can't set immutable config");
    }
    if (setting.has(Setting.Trait.PROTECTED) && !protectedAllowed()) {
      throw failed(name, "can't set protected config");
    }
    if (loading && setting.has(Setting.Trait.DENY_LOADING)) {
      throw new ConfigException("LOADING Redis is loading the dataset in memory");
    }
    return setting;
  }

  private boolean protectedAllowed() {
    return switch (config.get(Settings.ENABLE_PROTECTED_CONFIGS)) {
      case NO -> false;
      case YES -> true;
      case LOCAL -> local;
    };
  }

  private static <T> void parse(SettingValues next, Setting<T> setting, Pair pair) {
    try {
      next.parse(setting, setting.settingType().arguments(pair.value()), false);
      next.requireSupported(setting);
    } catch (ConfigException e) {
      throw failed(pair.name().toLowerCase(Locale.ROOT), e.getMessage());
    }
  }

  private static ConfigException failed(String name, @Nullable String reason) {
    return new ConfigException(
        String.format(
            Locale.ROOT,
            "ERR CONFIG SET failed (possibly related to argument '%s') - %s",
            name,
            Objects.requireNonNull(reason)));
  }
}
