package io.miniredis.server.config;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.KeyspaceEventMask;
import io.miniredis.server.config.type.SettingType;
import io.miniredis.server.settings.ConfigException;
import java.util.List;

/** The values of all settings. Immutable once published by {@link Config}. */
public final class SettingValues {
  private final Object[] values;
  private final long[] numbers;

  private SettingValues(Object[] values, long[] numbers) {
    this.values = values;
    this.numbers = numbers;
  }

  public static SettingValues defaults() {
    int room = Settings.all().size();
    SettingValues defaults = new SettingValues(new Object[room], new long[room]);
    for (Setting<?> setting : Settings.all()) {
      defaults.reset(setting);
    }
    return defaults;
  }

  SettingValues copy() {
    return new SettingValues(values.clone(), numbers.clone());
  }

  @SuppressWarnings("unchecked")
  <T> T get(Setting<T> setting) {
    return (T) values[setting.index()];
  }

  long number(Setting<?> setting) {
    return numbers[setting.index()];
  }

  <T> String text(Setting<T> setting) {
    return setting.settingType().print(get(setting));
  }

  public <T> List<List<String>> lines(Setting<T> setting) {
    return setting.settingType().lines(get(setting));
  }

  boolean isDefault(Setting<?> setting) {
    return get(setting).equals(setting.defaultValue());
  }

  /** Whether the setting has a value that this server ignores with a warning. */
  boolean withoutEffect(Setting<?> setting) {
    return setting.warns() && !isDefault(setting);
  }

  /**
   * Checks that this server supports the value of a setting.
   *
   * @throws ConfigException with the reason if it does not
   */
  void requireSupported(Setting<?> setting) {
    if (setting.refuses() && !isDefault(setting)) {
      throw new ConfigException("not supported: " + setting.reason());
    }
  }

  boolean same(Setting<?> setting, SettingValues other) {
    return get(setting).equals(other.get(setting));
  }

  <T> void take(Setting<T> setting, SettingValues from) {
    put(setting, from.get(setting));
  }

  <T> void reset(Setting<T> setting) {
    put(setting, setting.defaultValue());
  }

  public <T> void put(Setting<T> setting, T value) {
    values[setting.index()] = value;
    numbers[setting.index()] = number(value);
  }

  /** The value as a number, for reading without boxing; 0 if it is not one. */
  private static long number(Object value) {
    if (value instanceof Number number) {
      return number.longValue();
    } else if (value instanceof Boolean yes) {
      return yes ? 1 : 0;
    } else if (value instanceof Enum<?> constant) {
      return constant.ordinal();
    } else if (value instanceof KeyspaceEventMask events) {
      return events.bits();
    }
    return 0;
  }

  /**
   * Parses the arguments of a setting and sets its value.
   *
   * @param again whether the source has set the setting before: some types then add to the value
   * @throws ConfigException if the value is invalid
   */
  <T> void parse(Setting<T> setting, List<String> args, boolean again) {
    SettingType<T> settingType = setting.settingType();
    T current = get(setting);
    put(setting, again ? settingType.parseAgain(args, current) : settingType.parse(args, current));
  }
}
