package io.miniredis.server.config;

import io.miniredis.server.config.Config.Pair;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.value.bytes.GlobPattern;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds settings for {@code CONFIG GET}. An argument without *, ? and [ is a name, and the reply
 * repeats it as the client wrote it. Patterns list names alphabetically.
 */
final class ConfigLookup {
  /** The names that patterns find, in order. */
  private static final List<String> LISTED =
      Settings.all().stream()
          .filter(setting -> !setting.hidden())
          .flatMap(setting -> Stream.concat(Stream.of(setting.name()), setting.aliases().stream()))
          .sorted()
          .toList();

  private ConfigLookup() {}

  static List<Pair> match(SettingValues values, List<String> patterns) {
    List<Pair> found = new ArrayList<>();
    Set<String> shown = new HashSet<>();
    for (String pattern : patterns) {
      for (String name : names(pattern)) {
        Setting<?> setting = Settings.find(name);
        if (setting != null && shown.add(name.toLowerCase(Locale.ROOT))) {
          found.add(new Pair(name, shownValue(setting, values.text(setting))));
        }
      }
    }
    return found;
  }

  private static String shownValue(Setting<?> setting, String value) {
    return setting.has(Setting.Trait.WRITE_ONLY) && !value.isEmpty() ? Config.REDACTED : value;
  }

  private static List<String> names(String pattern) {
    if (!isPattern(pattern)) {
      return List.of(pattern);
    }
    byte[] glob = SurrogateEscape.encode(pattern);
    return LISTED.stream()
        .filter(name -> matches(glob, name.getBytes(StandardCharsets.US_ASCII)))
        .toList();
  }

  private static boolean matches(byte[] pattern, byte[] name) {
    return GlobPattern.matches(pattern, 0, pattern.length, name, 0, name.length, true);
  }

  private static boolean isPattern(String text) {
    return text.indexOf('*') >= 0 || text.indexOf('?') >= 0 || text.indexOf('[') >= 0;
  }
}
