package io.miniredis.server.config;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns {@code loadmodule} of a module that is built in into the settings that its arguments name.
 */
final class BuiltInModules {
  /** The beginnings of the settings of each module, by the name of its file. */
  private static final Map<String, List<String>> PREFIXES =
      Map.of(
          "redisearch", List.of("search"),
          "redistimeseries", List.of("ts"),
          "redisbloom", List.of("bf", "cf"),
          "rejson", List.of(),
          "rediscompat", List.of());

  // The names of arguments are in lower case, without hyphens and underscores.
  private static final Map<String, String> OLDER_NAMES =
      Map.of("maxexpansions", "maxprefixexpansions", "chunktype", "encoding");
  private static final Set<String> SWITCHES =
      Set.of("nogc", "nomempools", "safemode", "concurrentwritemode");
  private static final Set<String> WITHOUT_SETTING =
      Set.of(
          "safemode",
          "concurrentwritemode",
          "gcpolicy",
          "mtmode",
          "workerthreads",
          "indexthreads",
          "privilegedthreadsnum",
          "forkgccleannumericemptynodes",
          "partitions",
          "ossglobalpassword",
          "globalpassword");

  /** The limit of results for the argument -1, which stands for none. */
  private static final String UNLIMITED = Long.toString(1L << 31);

  private BuiltInModules() {}

  /**
   * Returns the directives for the arguments of a module.
   *
   * @param notes gets the lines for the log
   * @throws ConfigException if the module is not built in, or an argument is unknown
   */
  static List<ConfigDirective> settingsOf(ConfigDirective load, Consumer<String> notes) {
    if (load.args().isEmpty()) {
      throw load.error(load.shownName() + ": wrong number of arguments");
    }
    String file = load.args().get(0);
    List<String> prefixes = PREFIXES.get(moduleOf(file));
    if (prefixes == null) {
      throw load.error(
          load.shownName()
              + ": modules are not supported, and "
              + file
              + " is not a built-in module");
    }
    notes.accept(file + " is not loaded: the module is built in");
    List<ConfigDirective> settings = new ArrayList<>();
    for (int i = 1; i < load.args().size(); i++) {
      String argument = load.args().get(i);
      String name = OLDER_NAMES.getOrDefault(letters(argument), letters(argument));
      Setting<?> setting = find(prefixes, name);
      if (setting == null && !WITHOUT_SETTING.contains(name)) {
        throw load.error(load.shownName() + ": " + file + " has no argument '" + argument + "'");
      }
      if (!SWITCHES.contains(name) && ++i == load.args().size()) {
        throw load.error(load.shownName() + ": " + argument + " needs a value");
      }
      if (setting == null) {
        notes.accept(argument + " has no effect");
      } else {
        String value = SWITCHES.contains(name) ? "yes" : value(setting, load.args().get(i));
        settings.add(new ConfigDirective(load.where(), setting.name(), List.of(value)));
      }
    }
    return settings;
  }

  /** Takes {@code rejson} from {@code /lib/librejson.so} and {@code rejson.Linux-x86_64.2.8.so}. */
  private static String moduleOf(String file) {
    String name = file.substring(file.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
    return name.replaceFirst("^lib", "").replaceFirst("[-.].*", "");
  }

  private static @Nullable Setting<?> find(List<String> prefixes, String name) {
    for (Setting<?> setting : Settings.all()) {
      String letters = letters(setting.name());
      for (String prefix : prefixes) {
        if (setting.name().startsWith(prefix + "-")
            && (letters.equals(name) || letters.equals(prefix + name))) {
          return setting;
        }
      }
    }
    return null;
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
  }

  private static String value(Setting<?> setting, String text) {
    if (setting.defaultValue() instanceof Boolean) {
      return switch (text.toLowerCase(Locale.ROOT)) {
        case "true", "1" -> "yes";
        case "false", "0" -> "no";
        default -> text;
      };
    }
    return text.equals("-1") && setting.name().endsWith("-results") ? UNLIMITED : text;
  }
}
