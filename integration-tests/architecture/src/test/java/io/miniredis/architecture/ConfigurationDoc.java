package io.miniredis.architecture;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.beans.Introspector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates {@code docs/reference/configuration.md} from the table of settings. The descriptions
 * are the Javadoc of the rows.
 */
final class ConfigurationDoc {
  /** A Javadoc comment without its period, and the setting's name. */
  private static final Pattern ROW =
      Pattern.compile("/\\*\\*[\\s*]+([^\"{]+)\\.[\\s*]+/\\s+Setting<[^\"]+\"([^\"]+)\"");

  private static final Map<String, String> DESCRIPTIONS = descriptions();

  private ConfigurationDoc() {}

  /** Returns the description of a setting in one line; empty if it has none. */
  static String description(Setting<?> setting) {
    return DESCRIPTIONS.getOrDefault(setting.name(), "");
  }

  private static Map<String, String> descriptions() {
    Map<String, String> descriptions = new HashMap<>();
    Repository.mainSources()
        .filter(source -> source.toString().endsWith("Settings.java"))
        .flatMap(source -> ROW.matcher(Repository.read(source)).results())
        .forEach(
            row -> {
              String text = row.group(1).replaceAll("\n +\\* ", " ");
              descriptions.put(row.group(2), Introspector.decapitalize(text));
            });
    return descriptions;
  }

  static String text() {
    return """
    # Configuration

    This page lists the settings. Put them into a `redis.conf` (the file of a real Redis works) or on the command line, which has
    priority: `bin/mini-redis redis.conf --port 7000 --save ""`. [Operations](../guides/operations.md#settings) shows all ways.

    - **At run time**: whether `CONFIG SET` can change the setting; *guarded* ones require
      `enable-protected-configs`.
    - **Works**: a setting has its effect, or its absence is harmless.
      - *standalone*: an embedded server leaves the process and the log to its host, and logs a warning.
      - *ignored*: any value is accepted, so that existing files load. The description says why nothing is lost, and the server logs that reason if you might miss the effect.
      - *refused*: ignoring it would be unsafe, so any value but the default stops the start, and fails in `CONFIG SET`.
    - Units of bytes: `k`, `m`, `g` are thousands, `kb`, `mb`, `gb` are 1024.
    - `rename-command`, `include` and `user` are supported too; `loadmodule` takes [the modules that are built in](../guides/migrating.md#from-redis-stack). `sentinel` is rejected.

    This file is generated from the table of settings: `%s`
    """
            .formatted(ConfigurationDocTest.COMMAND)
        + Settings.all().stream()
            .map(Setting::group)
            .distinct()
            .map(ConfigurationDoc::section)
            .collect(Collectors.joining());
  }

  /** Hidden settings that users need cannot be changed at run time. */
  private static boolean isForTests(Setting<?> setting) {
    return setting.hidden() && setting.mutable();
  }

  private static String section(String group) {
    List<Setting<?>> settings =
        Settings.all().stream()
            .filter(setting -> setting.group().equals(group) && !isForTests(setting))
            .toList();
    return settings.stream()
        .map(ConfigurationDoc::row)
        .collect(
            Collectors.joining(
                "",
                """

                ## %s

                | setting | default | values | at run time | works | description |
                | --- | --- | --- | --- | --- | --- |
                """
                    .formatted(group),
                ""));
  }

  private static String row(Setting<?> setting) {
    String names =
        Stream.concat(Stream.of("`" + setting.name() + "`"), setting.aliases().stream())
            .collect(Collectors.joining(", also "));
    String runTime =
        !setting.mutable() ? "no" : setting.has(Setting.Trait.PROTECTED) ? "guarded" : "yes";
    return "| %s | %s | %s | %s | %s | %s |\n"
        .formatted(
            names,
            setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`",
            escaped(setting.takes()),
            runTime,
            verdict(setting),
            escaped(description(setting) + reason(setting)));
  }

  private static String verdict(Setting<?> setting) {
    if (setting.effective()) {
      return setting.has(Setting.Trait.STANDALONE) ? "standalone" : "yes";
    }
    return setting.refuses() ? "refused" : "ignored";
  }

  private static String reason(Setting<?> setting) {
    return setting.reason().isEmpty()
        ? ""
        : (setting.refuses() ? ". Refused: " : ". Ignored: ") + setting.reason();
  }

  private static String escaped(String text) {
    return text.replace("*", "\\*").replace("|", "\\|").replace("<", "&lt;");
  }
}
