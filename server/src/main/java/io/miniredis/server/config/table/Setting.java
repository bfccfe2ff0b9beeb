package io.miniredis.server.config.table;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.type.SettingType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One row of the table of settings: name, type, default and traits. {@link Config} has a server's
 * value.
 *
 * <p>Nothing is accepted and then ignored at the user's expense, so each row has one of three
 * verdicts: it is {@link Trait#EFFECTIVE}, it is {@link #ignored} for a reason that makes its
 * absence harmless, or it has the {@link #onlyDefault} value.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {
  public enum Trait {
    /** Can only be set at the start. */
    IMMUTABLE,
    /**
     * {@code CONFIG GET} shows it by its full name only, not by a pattern. Tools set all that they
     * find to the same value again, and expect errors of Redis's own immutable settings only.
     */
    HIDDEN,
    /** The value is never logged, nor shown by MONITOR or SLOWLOG. */
    SECRET,
    /** {@code CONFIG GET} shows only whether there is a value, since no client may learn it. */
    WRITE_ONLY,
    /** Cannot be changed while a dataset is being loaded. */
    DENY_LOADING,
    /**
     * The value names a file whose contents may have changed: setting the same value again reloads
     * it.
     */
    NAMES_CONTENT,
    /** Can be changed at run time only if {@code enable-protected-configs} allows it. */
    PROTECTED,
    /** Implemented. */
    EFFECTIVE,
    /** Concerns the process or its log, which an embedded server leaves to its host. */
    STANDALONE
  }

  private int index = -1; // set once, by Settings
  private final String group;
  private final String name;
  private final SettingType<T> settingType;
  private final T defaultValue;
  private final List<String> aliases = new ArrayList<>(1);
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private String reason = "";
  private boolean silent;
  private boolean refuses;

  Setting(String group, String name, SettingType<T> settingType, T defaultValue) {
    this.group = group;
    this.name = name;
    this.settingType = settingType;
    this.defaultValue = defaultValue;
  }

  Setting<T> alias(String alias) {
    aliases.add(alias);
    return this;
  }

  public Setting<T> with(Trait... more) {
    traits.addAll(List.of(more));
    return this;
  }

  /**
   * Accepts every value without effect. A value other than the default causes a warning.
   *
   * @param reason why that is harmless, in a few words
   */
  public Setting<T> ignored(String reason) {
    this.reason = reason;
    return this;
  }

  /** As {@link #ignored}, without the warning: no user would miss the effect. */
  public Setting<T> ignoredSilently(String reason) {
    silent = true;
    return ignored(reason);
  }

  /**
   * Refuses all values but the default, since ignoring them would lose data or open access.
   *
   * @param reason why it is not implemented, and what to do instead
   */
  public Setting<T> onlyDefault(String reason) {
    refuses = true;
    return ignoredSilently(reason);
  }

  /** The name in redis.conf and {@code CONFIG}, in lower case. */
  public String name() {
    return name;
  }

  /** Older names of the setting, which {@code CONFIG GET} also finds. */
  public List<String> aliases() {
    return List.copyOf(aliases);
  }

  public T defaultValue() {
    return defaultValue;
  }

  /** The default for the documentation: bytes with their unit, {@code dir} relative. */
  public String defaultText() {
    return settingType.printDefault(defaultValue);
  }

  /** The accepted values in a few words: {@code yes or no}, {@code 0 to 65535}. */
  public String takes() {
    return settingType.describe();
  }

  /** Whether {@code CONFIG SET} can change it. */
  public boolean mutable() {
    return !traits.contains(Trait.IMMUTABLE);
  }

  /** Whether the setting is implemented; if not, it has a {@link #reason}. */
  public boolean effective() {
    return traits.contains(Trait.EFFECTIVE);
  }

  /** Whether the value must never be logged. */
  public boolean secret() {
    return traits.contains(Trait.SECRET);
  }

  /** Whether only the full name finds the setting, not a pattern. */
  public boolean hidden() {
    return traits.contains(Trait.HIDDEN);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** Why the setting is ignored or refused; empty if it is implemented. */
  public String reason() {
    return reason;
  }

  /** Whether values other than the default cause a warning. */
  public boolean warns() {
    return !effective() && !silent;
  }

  /** The warning about an ignored value, to follow the name. */
  public String warning() {
    return "is accepted but has no effect: " + reason;
  }

  /** Whether values other than the default are refused. */
  public boolean refuses() {
    return refuses;
  }

  /** The index in {@link Config}'s arrays. */
  public int index() {
    return index;
  }

  void index(int index) {
    this.index = index;
  }

  /** The title of its section in the documentation. */
  public String group() {
    return group;
  }

  public SettingType<T> settingType() {
    return settingType;
  }

  @Override
  public String toString() {
    return name;
  }
}
