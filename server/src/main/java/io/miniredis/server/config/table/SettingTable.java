package io.miniredis.server.config.table;

import io.miniredis.server.config.type.ByteSizeType;
import io.miniredis.server.config.type.SettingType;
import io.miniredis.server.config.type.SettingTypes;
import io.miniredis.server.config.type.SettingValidators;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The rows of one group: a section of the documentation. */
public final class SettingTable {
  private final String group;
  private final List<Setting<?>> rows = new ArrayList<>();

  public SettingTable(String group) {
    this.group = group;
  }

  public List<Setting<?>> rows() {
    return List.copyOf(rows);
  }

  public Setting<Boolean> bool(String name, boolean defaultValue) {
    return row(name, SettingTypes.BOOLEAN, defaultValue);
  }

  public Setting<Integer> integer(String name, int defaultValue, int min, int max) {
    return row(name, SettingTypes.integer(min, max), defaultValue);
  }

  /** An int from 0 on. */
  public Setting<Integer> count(String name, int defaultValue) {
    return integer(name, defaultValue, 0, Integer.MAX_VALUE);
  }

  public Setting<Long> number(String name, long defaultValue, long min) {
    return row(name, SettingTypes.longInteger(min, Long.MAX_VALUE), defaultValue);
  }

  public Setting<Long> memory(String name, long defaultValue, long min) {
    return row(name, new ByteSizeType(min), defaultValue);
  }

  public <E extends Enum<E>> Setting<E> oneOf(String name, E defaultValue) {
    return row(name, SettingTypes.choice(defaultValue.getDeclaringClass(), '-'), defaultValue);
  }

  /** One of several words, without an enum. */
  public Setting<String> choice(String name, String defaultValue, String... choices) {
    return row(name, SettingTypes.choice(List.of(choices)), defaultValue);
  }

  /** The path of a file or a directory; empty by default. */
  public Setting<String> path(String name) {
    return text(name, "", "text", SettingValidators::path);
  }

  public Setting<String> text(String name, String defaultValue) {
    return text(name, defaultValue, "text", UnaryOperator.identity());
  }

  public Setting<String> text(
      String name, String defaultValue, String takes, UnaryOperator<String> rule) {
    return row(name, SettingTypes.text(takes, rule), defaultValue);
  }

  public <T> Setting<T> row(String name, SettingType<T> settingType, T defaultValue) {
    Setting<T> setting = new Setting<>(group, name, settingType, defaultValue);
    rows.add(setting);
    return setting;
  }
}
