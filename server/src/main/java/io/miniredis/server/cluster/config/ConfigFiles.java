package io.miniredis.server.cluster.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.topology.FilesId;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * What the files, the environment and the command line of this member say about users and shared
 * settings: what it has started with, and what it has written or loaded since. Thread-safe.
 */
public final class ConfigFiles {
  /**
   * @param lines see {@link ConfigLines}
   */
  record Contents(FilesId id, Map<String, String> lines) {}

  private final ConfigLines syntax;
  private final Users users;
  private final Config config;
  private final LongSupplier ids;
  private volatile Contents contents;

  /** Reads users and settings, before those of the log replace them. */
  public ConfigFiles(ConfigLines syntax, Users users, Config config, LongSupplier ids) {
    this.syntax = syntax;
    this.users = users;
    this.config = config;
    this.ids = ids;
    contents = newReading(of(users.defined()));
  }

  private Map<String, String> of(Collection<User> defined) {
    Map<String, String> lines = syntax.ofSettings(config);
    lines.putAll(ConfigLines.ofUsers(defined));
    ConfigLines.put(lines, ConfigLines.REQUIREPASS, ConfigLines.ofRequirepass(config));
    return lines;
  }

  private Contents newReading(Map<String, String> lines) {
    return new Contents(new FilesId(ids.getAsLong(), 0), lines);
  }

  public FilesId id() {
    return contents.id;
  }

  /** See {@link ConfigLines}. */
  public Map<String, String> lines() {
    return contents.lines;
  }

  Contents contents() {
    return contents;
  }

  void set(Contents next) {
    contents = next;
  }

  /** The contents when the {@code aclfile} with these users is loaded or saved. */
  Contents withAclFile(Collection<User> all) {
    Map<String, String> next = new HashMap<>(lines());
    next.keySet().removeIf(ConfigLines::isOfUsers);
    next.putAll(ConfigLines.ofUsers(all));
    return newReading(next);
  }

  /** What the next start reads after a CONFIG REWRITE: variables and options override the file. */
  Contents rewritten() {
    Map<String, String> next = rewrittenFile();
    for (ConfigDirective directive : config.directivesOutsideFile()) {
      Setting<?> setting = Settings.find(directive.name());
      String key = setting == null ? userOf(directive) : setting.name();
      ConfigLines.put(next, key, ConfigLines.get(lines(), key));
    }
    return new Contents(new FilesId(id().reading(), id().rewrites() + 1), next);
  }

  private Map<String, String> rewrittenFile() {
    if (config.path(Settings.ACLFILE).isEmpty()) {
      return of(users.all().stream().filter(user -> !users.isAsConfigured(user)).toList());
    }
    Map<String, String> next = of(List.of());
    next.putAll(ConfigLines.usersOf(lines()));
    return next;
  }

  private static String userOf(ConfigDirective directive) {
    String name = directive.args().isEmpty() ? "" : directive.args().get(0);
    return directive.name() + " " + new String(SurrogateEscape.encode(name), ISO_8859_1);
  }
}
