package io.miniredis.server.config;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.SettingType;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies directives to {@link SettingValues}. */
final class ConfigLoader {
  private final SettingValues values;
  private final Map<Setting<?>, ConfigDirective> given = new LinkedHashMap<>();
  private final Map<String, String> renamed = new LinkedHashMap<>();
  private final List<String> warnings = new ArrayList<>();

  ConfigLoader(SettingValues values) {
    this.values = values;
  }

  SettingValues values() {
    return values;
  }

  /** The settings that the directives have named. */
  Set<Setting<?>> given() {
    return given.keySet();
  }

  /** The renamed commands with their new names; empty names for disabled ones. */
  Map<String, String> renamed() {
    return renamed;
  }

  /** The secrets whose last directive is a {@code _FILE} variable, with that directive. */
  Map<Setting<?>, ConfigDirective> secretsFromFiles() {
    Map<Setting<?>, ConfigDirective> secrets = new LinkedHashMap<>();
    given.forEach((setting, directive) -> {
      if (EnvironmentSettings.isSecretFromFile(setting, directive)) {
        secrets.put(setting, directive);
      }
    });
    return secrets;
  }

  /** One warning for each setting without effect, and for each password that looks mistyped. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>(warnings);
    given.forEach((setting, directive) -> {
      if (values.withoutEffect(setting)) {
        lines.add(warning(directive, setting.warning()));
      }
      if (isPassword(setting)) {
        boolean isFromFile = EnvironmentSettings.isSecretFromFile(setting, directive);
        String problem = SecretText.warningAbout(values.text(setting), isFromFile);
        if (problem != null) {
          lines.add(warning(directive, problem));
        }
      }
    });
    return lines;
  }

  /** Nobody types the secrets of the cluster bus, and it ignores white space around them. */
  private static boolean isPassword(Setting<?> setting) {
    return setting.secret()
        && setting != Settings.CLUSTER_SECRET
        && setting != Settings.CLUSTER_PREVIOUS_SECRET;
  }

  /** Checks the final values, since a later directive may replace an unsupported one. */
  void requireSupported() {
    given.forEach((setting, directive) -> {
      try {
        values.requireSupported(setting);
      } catch (ConfigException e) {
        throw directive.errorWithText(String.valueOf(e.getMessage()));
      }
    });
  }

  void apply(ConfigDirective directive) {
    Setting<?> setting = Settings.find(directive.name());
    if (setting == null) {
      applyOther(directive);
    } else {
      apply(directive, setting);
    }
  }

  private void applyOther(ConfigDirective directive) {
    switch (directive.name()) {
      case "rename-command" -> rename(directive);
      case "heap-limit",
          "list-max-ziplist-entries",
          "list-max-ziplist-value",
          "lua-replicate-commands" ->
          warnings.add(warning(directive, "is obsolete and has no effect"));
      case "user" -> {} // InitialUsers reads it, when the commands are known
      case "loadmodule" ->
          BuiltInModules.settingsOf(directive, note -> warnings.add(warning(directive, note)))
              .forEach(this::apply);
      case "sentinel" ->
          throw unsupported(
              directive,
              "this server cannot be a Sentinel. For automatic failover, run three nodes with"
                  + " cluster-nodes, and set sentinel-port for Sentinel clients: see "
                  + Docs.URL
                  + "docs/guides/high-availability.md");
      default -> throw directive.error(SecretText.unknownSetting(directive));
    }
  }

  private static ConfigException unsupported(ConfigDirective directive, String why) {
    return directive.error(directive.shownName() + ": " + why);
  }

  private void rename(ConfigDirective directive) {
    if (directive.args().size() != 2) {
      throw directive.errorWithText("wrong number of arguments");
    }
    renamed.put(
        directive.args().get(0).toLowerCase(java.util.Locale.ROOT), directive.args().get(1));
  }

  private void apply(ConfigDirective directive, Setting<?> setting) {
    try {
      boolean noSavePoints = Settings.SAVE.equals(setting) && directive.args().isEmpty();
      List<String> args =
          arguments(setting.settingType(), noSavePoints ? List.of("") : directive.args());
      values.parse(setting, args, given.put(setting, directive) != null);
    } catch (ConfigException e) {
      String why = e.getMessage();
      throw setting.secret() || directive.args().isEmpty()
          ? directive.error(directive.shownName() + ": " + why)
          : directive.errorWithText(String.valueOf(why));
    }
  }

  /** As in Redis, the only argument of a list is split like a line, unlike that of CONFIG SET. */
  private static List<String> arguments(SettingType<?> settingType, List<String> args) {
    if (args.isEmpty() || args.size() > 1 && !settingType.manyArguments()) {
      throw new ConfigException("wrong number of arguments");
    }
    if (args.size() > 1 || !settingType.manyArguments()) {
      return args;
    }
    List<String> words = ArgumentSplitter.split(SurrogateEscape.encode(args.getFirst()));
    if (words == null) {
      throw new ConfigException(
          "unbalanced quotes. Close the quote, or put a word that contains one in double quotes");
    }
    return words;
  }

  private static String warning(ConfigDirective directive, String problem) {
    String line = directive.shownName() + " " + problem;
    return directive.where().isEmpty() ? line : directive.where() + ": " + line;
  }
}
