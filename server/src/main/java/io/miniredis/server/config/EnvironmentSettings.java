package io.miniredis.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Settings from environment variables, for containers: {@code MINI_REDIS_MAXMEMORY_POLICY} is
 * {@code maxmemory-policy}. A name that ends in {@code _FILE} refers to a file with the value, for
 * container secrets. An unknown setting is an error, as in a file. The value of other directives
 * ({@code MINI_REDIS_USER}) is split into words as a line of a file is.
 *
 * <p>{@code MINI_REDIS_DEFAULT_BIND} is the default of {@code bind}: a configuration file overrides
 * it. Images use it.
 *
 * <p>Kubernetes sets similar variables for a service whose name begins with mini-redis ({@code
 * MINI_REDIS_PORT=tcp://10.0.0.11:6379}); they are ignored.
 */
public final class EnvironmentSettings {
  private static final String PREFIX = "MINI_REDIS_";
  private static final String DEFAULT = PREFIX + "DEFAULT_";
  private static final String FILE = "_FILE";
  private static final Set<String> OTHERS = Set.of("EXECUTABLE", "JAVA_OPTS", "NAME");
  private static final String KUBERNETES_SERVICE =
      "(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)";

  private EnvironmentSettings() {}

  /**
   * Returns the directives from the environment, sorted by variable name.
   *
   * @throws ConfigException if a {@code _FILE} cannot be read, or lacks the secret that guards a
   *     port
   */
  public static List<ConfigDirective> of(Map<String, String> environment) {
    return directives(environment, PREFIX);
  }

  /** Returns the directives that a configuration file overrides, sorted by variable name. */
  static List<ConfigDirective> defaults(Map<String, String> environment) {
    return directives(environment, DEFAULT);
  }

  private static List<ConfigDirective> directives(Map<String, String> environment, String prefix) {
    List<ConfigDirective> directives = new ArrayList<>();
    new TreeMap<>(environment)
        .forEach((variable, value) -> {
          boolean isDefault = variable.startsWith(DEFAULT);
          if (variable.startsWith(prefix) && isDefault == prefix.equals(DEFAULT)) {
            String name = variable.substring(prefix.length());
            if (!isOther(name, value) && !isMissingSecret(name, value)) {
              directives.add(directive(variable, name, value));
            }
          }
        });
    return directives;
  }

  private static boolean isOther(String name, String value) {
    return OTHERS.contains(name)
        || name.matches(KUBERNETES_SERVICE)
        || (name.endsWith("PORT") && value.contains("://"));
  }

  /** Compose passes an unset {@code ${PASSWORD}} as empty, which must not remove a file's. */
  private static boolean isMissingSecret(String name, String value) {
    return value.isEmpty() && opensWhenEmpty(Settings.find(setting(name)));
  }

  private static ConfigDirective directive(String variable, String name, String value) {
    String setting = setting(name);
    if (Settings.find(setting) != null) {
      return new ConfigDirective(variable, setting, List.of(value));
    }
    if (name.endsWith(FILE)) {
      String named = setting(name.substring(0, name.length() - FILE.length()));
      Setting<?> target = Settings.find(named);
      if (target != null) {
        String content = content(variable, value);
        if (content.isBlank() && opensWhenEmpty(target)) {
          throw new ConfigException(
              variable
                  + ": "
                  + value
                  + " is empty. Write the secret into it, or unset the variable to run without "
                  + target);
        }
        return new ConfigDirective(variable, named, List.of(content), false, value);
      }
    }
    List<String> words = ArgumentSplitter.split(SurrogateEscape.encode(value));
    if (words == null) {
      throw new ConfigException(variable + ": unbalanced quotes");
    }
    return new ConfigDirective(variable, setting, words);
  }

  private static boolean opensWhenEmpty(@Nullable Setting<?> setting) {
    return setting == Settings.REQUIREPASS
        || setting == Settings.CLUSTER_SECRET
        || setting == Settings.SENTINEL_PASSWORD;
  }

  /** Whether a directive of this setting has its secret from a {@code _FILE} variable. */
  static boolean isSecretFromFile(Setting<?> setting, ConfigDirective directive) {
    return setting.secret() && !directive.valueFile().isEmpty();
  }

  /**
   * Returns a directive with the current content of its {@code _FILE}. Any other stays as it is,
   * and so does one whose file is unreadable or blank now. Blocks on the disk.
   */
  static ConfigDirective readAgain(ConfigDirective directive) {
    String file = directive.valueFile();
    try {
      String content = file.isEmpty() ? "" : content(directive.where(), file);
      return content.isBlank()
          ? directive
          : new ConfigDirective(directive.where(), directive.name(), List.of(content), false, file);
    } catch (ConfigException e) {
      return directive;
    }
  }

  /** Whether a directive is one of the {@link #defaults}. */
  static boolean isDefault(ConfigDirective directive) {
    return directive.where().startsWith(DEFAULT);
  }

  private static String setting(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Reads a file's text, without the blank lines and the line end that follow it. */
  private static String content(String variable, String file) {
    try {
      List<TextFile.Line> lines = TextFile.lines(Path.of(file));
      int count = lines.size();
      while (count > 1 && lines.get(count - 1).text().isBlank()) {
        count--;
      }
      StringBuilder text = new StringBuilder();
      for (TextFile.Line line : lines.subList(0, count)) {
        text.append(line.text()).append(line.number() < count ? line.end() : "");
      }
      return SurrogateEscape.decode(text.toString().getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw new ConfigException(variable + ": cannot read " + file + ": " + FileErrors.reason(e));
    } catch (InvalidPathException e) {
      throw new ConfigException(variable + ": cannot read " + file + ": invalid path");
    }
  }
}
