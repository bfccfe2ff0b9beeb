package io.miniredis.server.config;

import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One line of a configuration file, or one option of the command line.
 *
 * @param where its position, such as {@code redis.conf:2}; empty for the command line
 * @param name the first word, in lower case
 * @param args the other words
 * @param isOfConfigFile whether it is in the server's configuration file or in one that this
 *     includes, and so may have changed by the next start
 * @param valueFile the file from which a {@code _FILE} variable has its value; otherwise empty
 */
public record ConfigDirective(
    String where, String name, List<String> args, boolean isOfConfigFile, String valueFile) {
  public ConfigDirective {
    name = name.toLowerCase(Locale.ROOT);
    args = List.copyOf(args);
  }

  /** A directive from another source than the configuration file. */
  public ConfigDirective(String where, String name, List<String> args) {
    this(where, name, args, false, "");
  }

  /** Returns the {@code user} directives, in order. */
  public static List<ConfigDirective> usersIn(List<ConfigDirective> directives) {
    List<ConfigDirective> users = new ArrayList<>();
    for (ConfigDirective directive : directives) {
      if (directive.name.equals("user")) {
        users.add(directive);
      }
    }
    return users;
  }

  /** Whether its source takes precedence over the configuration file. */
  public boolean overridesFile() {
    return !isOfConfigFile && !EnvironmentSettings.isDefault(this);
  }

  /** The position for a sentence: {@code redis.conf:2}, or {@code the command line}. */
  public String place() {
    return where.isEmpty() ? "the command line" : where;
  }

  /** The file or other source of this directive. */
  public String source() {
    int colon = where.lastIndexOf(':');
    return colon < 0 ? where : where.substring(0, colon);
  }

  /** Returns an error with the position: {@code redis.conf:2: why}. */
  ConfigException error(String why) {
    return new ConfigException(where.isEmpty() ? why : where + ": " + why);
  }

  /** Returns an error with the position and the directive: {@code redis.conf:2: port x: why}. */
  ConfigException errorWithText(String why) {
    return error(shownName() + " " + ArgumentSplitter.join(args) + ": " + why);
  }

  /** The name as the user wrote it. */
  String shownName() {
    return where.isEmpty() ? "--" + name : name;
  }
}
