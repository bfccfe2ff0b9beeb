package io.miniredis.server.config;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.SettingType;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one server. Thread-safe: a read is a volatile load and an array load. All values
 * are replaced at once, so a reader never sees half of a {@code CONFIG SET}.
 *
 * <p>Changes must not overlap: the engine runs {@code CONFIG SET} exclusively.
 */
public final class Config {
  /** What {@code CONFIG GET} shows in place of a value that no client may learn. */
  public static final String REDACTED = "(redacted)";

  /**
   * Applies the new value of a setting during {@code CONFIG SET}. All new values can be read here
   * already.
   *
   * @param <T> the type of the value
   */
  @FunctionalInterface
  public interface Listener<T> {
    /**
     * Applies the value. A listener may be called again with the same value.
     *
     * @throws ConfigException to reject the value, with the reason: {@code CONFIG SET} fails,
     *     restores all values, and calls the earlier listeners with the old ones
     */
    void changed(T value);
  }

  /** A name and a value in {@code CONFIG GET} and {@code CONFIG SET}. */
  public record Pair(String name, String value) {}

  private final @Nullable Path file;
  private volatile Runnable afterChange = () -> {};
  private volatile SettingValues values = SettingValues.defaults();
  private final Map<Setting<?>, List<Listener<?>>> listeners = new ConcurrentHashMap<>();
  private volatile Map<String, String> renamedCommands = Map.of();
  private volatile List<ConfigDirective> loaded = List.of();
  private volatile @Nullable StoredUsers storedUsers;
  private volatile List<String> warnings = List.of();
  private volatile Map<Setting<?>, ConfigDirective> secretsFromFiles = Map.of();
  private volatile @Nullable Path temporaryDirectory;
  private volatile Set<Setting<?>> given = Set.of();
  private volatile @Nullable AppendOnlyDefault appendOnlyDefault;

  /** All settings at their defaults, without a file. */
  public Config() {
    this(null);
  }

  /**
   * All settings at their defaults.
   *
   * @param file the file that {@code CONFIG REWRITE} writes; null if there is none
   */
  public Config(@Nullable Path file) {
    this.file = file;
  }

  /** The file that {@code CONFIG REWRITE} writes; null if there is none. */
  public @Nullable Path file() {
    return file;
  }

  /** The value of a setting. */
  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /**
   * The path in a setting, empty if it is not set. Relative paths start from {@code dir}, which is
   * Redis's working directory.
   */
  public String path(Setting<String> setting) {
    String name = get(setting);
    return name.isEmpty() || new File(name).isAbsolute()
        ? name
        : new File(workingDirectory().toFile(), name).getPath();
  }

  /** Where the user's relative paths start: {@code dir}, unless that is a temporary directory. */
  public Path workingDirectory() {
    return hasTemporaryDirectory() ? Settings.DIR.defaultValue() : get(Settings.DIR);
  }

  /** Sets {@code dir} to a directory that need not exist yet, before the server serves clients. */
  public void useTemporaryDirectory(Path directory) {
    temporaryDirectory = directory;
    SettingValues next = values.copy();
    next.put(Settings.DIR, directory);
    replaceValues(next);
  }

  /** Whether {@code dir} is still the {@linkplain #useTemporaryDirectory temporary} one. */
  public boolean hasTemporaryDirectory() {
    return get(Settings.DIR).equals(temporaryDirectory);
  }

  /** The local address for a connection to another server; null if the system chooses it. */
  public @Nullable InetSocketAddress sourceAddress() {
    String address = get(Settings.BIND_SOURCE_ADDR);
    return address.isEmpty() ? null : new InetSocketAddress(address, 0);
  }

  /**
   * Returns user data for a text that may be logged, or a placeholder if {@code
   * hide-user-data-from-log} is on.
   */
  public String loggable(Object userData) {
    return isOn(Settings.HIDE_USER_DATA_FROM_LOG) ? "*redacted*" : userData.toString();
  }

  /** The value of a numeric setting, without boxing. */
  public long number(Setting<? extends Number> setting) {
    return values.number(setting);
  }

  /** The value of an int setting, without boxing. */
  public int integer(Setting<Integer> setting) {
    return (int) values.number(setting);
  }

  /** The value of a yes/no setting, without boxing. */
  public boolean isOn(Setting<Boolean> setting) {
    return values.number(setting) != 0;
  }

  /** The value of a setting as {@code CONFIG GET} shows it. */
  public String text(Setting<?> setting) {
    return values.text(setting);
  }

  public boolean isDefault(Setting<?> setting) {
    return values.isDefault(setting);
  }

  /** Whether a {@linkplain #load directive} has named the setting, even with its default. */
  public boolean isSet(Setting<?> setting) {
    return given.contains(setting);
  }

  /**
   * Gives {@code appendonly} its {@linkplain AppendOnlyDefault default} unless it is set, before
   * the start of a single server that keeps its files.
   */
  public void applyAppendOnlyDefault() {
    if (!isSet(Settings.APPENDONLY)) {
      AppendOnlyDefault assumed = AppendOnlyDefault.of(values);
      appendOnlyDefault = assumed;
      put(Settings.APPENDONLY, assumed.isOn());
    }
  }

  /** Whether the default has turned the append-only file on at the start. */
  public boolean appendsByDefault() {
    AppendOnlyDefault assumed = appendOnlyDefault;
    return assumed != null && assumed.isOn() && !isSet(Settings.APPENDONLY);
  }

  /**
   * Returns the reply of {@code CONFIG GET}: each setting that matches a pattern, once. Hidden
   * settings match only by their full name. An alias counts as a setting of its own.
   */
  public List<Pair> match(List<String> patterns) {
    return ConfigLookup.match(values, patterns);
  }

  /**
   * Runs {@code CONFIG SET}: sets all pairs or none.
   *
   * @param local whether the client is on this machine, for {@code enable-protected-configs local}
   * @param loading whether a dataset is being loaded
   * @return warnings to log, about settings without effect
   * @throws ConfigException with the error to reply, including its code
   */
  public List<String> set(List<Pair> pairs, boolean local, boolean loading) {
    return new ConfigUpdate(this, local, loading).apply(pairs);
  }

  /**
   * Applies directives in order, before the server starts.
   *
   * @throws ConfigException at the first invalid directive; then none is applied
   */
  public void load(List<ConfigDirective> directives) {
    ConfigLoader loader = new ConfigLoader(values.copy());
    directives.forEach(loader::apply);
    loader.requireSupported();
    values = loader.values();
    renamedCommands = joined(renamedCommands, loader.renamed());
    secretsFromFiles = joined(secretsFromFiles, loader.secretsFromFiles());
    loaded = Stream.concat(loaded.stream(), directives.stream()).toList();
    warnings = loader.warnings();
    given = Set.copyOf(Stream.concat(given.stream(), loader.given().stream()).toList());
  }

  private static <K, V> Map<K, V> joined(Map<K, V> a, Map<K, V> b) {
    Map<K, V> both = new LinkedHashMap<>(a);
    both.putAll(b);
    return Collections.unmodifiableMap(both);
  }

  /** Warnings of {@link #load} to log at the start, about settings without effect. */
  public List<String> warnings() {
    return warnings;
  }

  /** Warnings about the settings whose values have no effect in an embedded server. */
  public List<String> embeddedWarnings() {
    List<String> lines = new ArrayList<>();
    for (Setting<?> setting : Settings.all()) {
      if (values.withoutEffect(setting)) {
        lines.add(setting + " " + setting.warning());
      } else if (setting.has(Setting.Trait.STANDALONE) && !values.isDefault(setting)) {
        lines.add(
            setting
                + " has no effect in an embedded server: the host owns the process and the log");
      }
    }
    return lines;
  }

  /**
   * The {@code rename-command} directives in order: the original name in lower case, and the new
   * one, which is empty if the command is disabled.
   */
  public Map<String, String> renamedCommands() {
    return renamedCommands;
  }

  /** The new name of a renamed command; empty if it is disabled. */
  public String nameOf(String command) {
    return renamedCommands.getOrDefault(command.toLowerCase(Locale.ROOT), command);
  }

  /** The {@code user} directives, in order. */
  public List<ConfigDirective> users() {
    return ConfigDirective.usersIn(loaded);
  }

  /** The directives that the server has started with, in order. */
  public List<ConfigDirective> directives() {
    return loaded;
  }

  /**
   * The directives of a restart with the same arguments and environment, and the configuration file
   * as it is now, or as it was if it cannot be read. Blocks on the disk.
   */
  public List<ConfigDirective> directivesOfNextStart() {
    try {
      return file != null && Files.isRegularFile(file)
          ? withFile(ConfigFile.read(file))
          : loaded.stream().map(EnvironmentSettings::readAgain).toList();
    } catch (ConfigException e) {
      return loaded;
    }
  }

  private List<ConfigDirective> withFile(List<ConfigDirective> ofFile) {
    List<ConfigDirective> next = new ArrayList<>();
    loaded.stream().filter(EnvironmentSettings::isDefault).forEach(next::add);
    next.addAll(ofFile);
    loaded.stream().filter(ConfigDirective::overridesFile).forEach(next::add);
    next.replaceAll(EnvironmentSettings::readAgain);
    return next;
  }

  /** Sets the users that {@link #rewrite()} saves. */
  public void storedUsers(StoredUsers users) {
    storedUsers = users;
  }

  /**
   * Runs {@code CONFIG REWRITE}: updates the file to the current values, and keeps its comments and
   * order. Blocks on the disk, so event loops must not call it.
   *
   * @throws ConfigException with the error to reply, including its code
   */
  public void rewrite() {
    rewrite(false, false);
  }

  /**
   * As {@link #rewrite()}.
   *
   * @param withDefaults rewrites every setting
   * @param isMember leaves the lines of users and replicated settings as they are. The file must
   *     then exist, since a new one would lack them
   */
  public void rewrite(boolean withDefaults, boolean isMember) {
    if (file == null) {
      throw new ConfigException("ERR The server is running without a config file");
    }
    try {
      byte[] old = isMember || Files.exists(file) ? TextFile.read(file) : new byte[0];
      StoredUsers users = isMember ? null : storedUsers;
      SettingValues now = values.copy();
      if (users != null && users.contradictRequirepass()) {
        now.reset(Settings.REQUIREPASS); // it is not in force, and a start refuses the two together
      }
      ConfigFile.write(
          file,
          ConfigRewriter.rewrite(
              file,
              old,
              now,
              users,
              secretsFromFiles,
              isMember ? Map.of() : linesNeeded(),
              withDefaults,
              isMember),
          directives -> {
            if (users != null) {
              users.checkNextStart(withFile(directives));
            }
          });
    } catch (IOException e) {
      throw new ConfigException("ERR Rewriting config file: " + FileErrors.reason(e));
    } catch (ConfigException e) {
      throw new ConfigException("ERR Rewriting config file: " + e.getMessage());
    }
  }

  /** For the settings without a fixed default: whether a restart needs a line to get the value. */
  private Map<Setting<?>, Boolean> linesNeeded() {
    AppendOnlyDefault assumed = appendOnlyDefault;
    if (assumed == null) {
      return isSet(Settings.APPENDONLY) ? Map.of(Settings.APPENDONLY, true) : Map.of();
    }
    return assumed.losesItsFile(values)
        ? Map.of(Settings.APPENDONLY, true, Settings.APPENDDIRNAME, true)
        : Map.of(Settings.APPENDONLY, !assumed.holdsFor(values));
  }

  /**
   * Sets a value from code. Immutable settings can be set too, until the server has read them.
   *
   * @throws ConfigException if the value is invalid, or a listener rejects it
   */
  public <T> void put(Setting<T> setting, T value) {
    SettingType<T> settingType = setting.settingType();
    settingType.parse(settingType.arguments(settingType.print(value)), value);
    SettingValues next = values.copy();
    next.put(setting, value);
    next.requireSupported(setting);
    Refusal refusal = publish(next, List.of(setting));
    if (refusal != null) {
      throw refusal.reason();
    }
  }

  /**
   * Gives a setting its default, without notifying listeners. Unlike other changes, this may
   * overlap a {@code CONFIG SET}, which may then undo it.
   */
  public synchronized <T> void reset(Setting<T> setting) {
    SettingValues next = values.copy();
    next.put(setting, setting.defaultValue());
    values = next;
  }

  private synchronized void replaceValues(SettingValues next) {
    values = next;
  }

  /**
   * Registers a listener for changes of a setting. A listener of several settings is called once
   * per {@code CONFIG SET}, with the value of the first.
   */
  public <T> void onChange(Setting<T> setting, Listener<? super T> listener) {
    listeners.computeIfAbsent(setting, s -> new CopyOnWriteArrayList<>()).add(listener);
  }

  /** Sets the action that runs after any change, when its listeners have applied it. */
  public void afterChange(Runnable action) {
    afterChange = action;
  }

  /** Calls the listener with the current value, and registers it for changes. */
  public <T> void follow(Setting<T> setting, Listener<? super T> listener) {
    onChange(setting, listener);
    listener.changed(get(setting));
  }

  SettingValues values() {
    return values;
  }

  /** An independent copy, without listeners. */
  public Config copy() {
    Config copy = new Config(file);
    copy.values = values;
    copy.temporaryDirectory = temporaryDirectory;
    copy.given = given;
    copy.appendOnlyDefault = appendOnlyDefault;
    copy.renamedCommands = renamedCommands;
    copy.loaded = loaded;
    copy.warnings = warnings;
    copy.secretsFromFiles = secretsFromFiles;
    return copy;
  }

  /**
   * Takes the values of a {@link #copy}, and notifies listeners as {@link #set} does.
   *
   * @param which selects the settings
   * @throws ConfigException if a listener rejects a value; then none changes
   */
  public void restore(Config saved, Predicate<Setting<?>> which) {
    List<Setting<?>> changed =
        Settings.all().stream()
            .filter(setting -> !values.same(setting, saved.values) && which.test(setting))
            .toList();
    SettingValues next = values.copy();
    changed.forEach(setting -> next.take(setting, saved.values));
    Refusal refusal = publish(next, changed);
    if (refusal != null) {
      throw new ConfigException(
          "cannot restore " + refusal.setting() + ": " + refusal.reason().getMessage());
    }
  }

  /** A setting whose listener rejected the new value, and the reason. */
  record Refusal(Setting<?> setting, ConfigException reason) {}

  /**
   * Publishes new values and notifies the listeners. If one rejects its value, all old values are
   * restored.
   */
  @Nullable Refusal publish(SettingValues next, List<Setting<?>> changed) {
    SettingValues old = values;
    replaceValues(next);
    List<Runnable> undo = new ArrayList<>();
    Set<Listener<?>> notified = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Setting<?> setting : changed) {
      try {
        notifyListener(setting, old, next, notified, undo);
      } catch (ConfigException e) {
        replaceValues(old);
        undo.reversed().forEach(Config::restoreOldValue);
        return new Refusal(setting, e);
      }
    }
    afterChange.run();
    return null;
  }

  /** Restores a listener's old value. A listener that fails to do so has logged it. */
  private static void restoreOldValue(Runnable undo) {
    try {
      undo.run();
    } catch (ConfigException e) {
      return; // the client gets the first error
    }
  }

  @SuppressWarnings("unchecked")
  private <T> void notifyListener(
      Setting<T> setting,
      SettingValues old,
      SettingValues next,
      Set<Listener<?>> notified,
      List<Runnable> undo) {
    if (next.same(setting, old) && !setting.has(Setting.Trait.NAMES_CONTENT)) {
      return;
    }
    for (Listener<?> each : listeners.getOrDefault(setting, List.of())) {
      if (notified.add(each)) {
        Listener<? super T> listener = (Listener<? super T>) each;
        listener.changed(next.get(setting));
        undo.add(() -> listener.changed(old.get(setting)));
      }
    }
  }
}
