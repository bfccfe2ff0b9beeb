package io.miniredis.server.cluster.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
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
   * @param id random, so that a heartbeat can tell the leader of a change
   */
  private record Contents(long id, Map<String, String> lines) {}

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
    contents = new Contents(ids.getAsLong(), of(users.defined()));
  }

  private Map<String, String> of(Collection<User> defined) {
    Map<String, String> lines = syntax.ofSettings(config);
    lines.putAll(ConfigLines.ofUsers(defined));
    ConfigLines.put(lines, ConfigLines.REQUIREPASS, ConfigLines.ofRequirepass(config));
    return lines;
  }

  /** A number that changes with the {@link #lines}, and with each start. */
  public long id() {
    return contents.id;
  }

  /** See {@link ConfigLines}. */
  public Map<String, String> lines() {
    return contents.lines;
  }

  void set(Map<String, String> next) {
    if (!next.equals(lines())) {
      contents = new Contents(ids.getAsLong(), next);
    }
  }

  /** The lines if the {@code aclfile} has these users. */
  Map<String, String> withAclFile(Collection<User> all) {
    Map<String, String> next = new HashMap<>(lines());
    next.keySet().removeIf(key -> key.startsWith("user "));
    next.putAll(ConfigLines.ofUsers(all));
    return next;
  }

  /** The lines after a CONFIG REWRITE, if nothing overrides the file. */
  Map<String, String> rewritten() {
    if (config.path(Settings.ACLFILE).isEmpty()) {
      return of(users.all().stream().filter(user -> !users.isAsConfigured(user)).toList());
    }
    Map<String, String> next = of(List.of());
    lines().keySet().stream()
        .filter(key -> key.startsWith("user "))
        .forEach(key -> next.put(key, ConfigLines.get(lines(), key)));
    return next;
  }

  /** What the next start reads after a CONFIG REWRITE: variables and options override the file. */
  Map<String, String> withOverrides(Map<String, String> rewritten) {
    Map<String, String> next = new HashMap<>(rewritten);
    for (ConfigDirective directive : config.directivesOutsideFile()) {
      Setting<?> setting = Settings.find(directive.name());
      String key = setting == null ? userOf(directive) : setting.name();
      ConfigLines.put(next, key, ConfigLines.get(lines(), key));
    }
    return next;
  }

  private static String userOf(ConfigDirective directive) {
    String name = directive.args().isEmpty() ? "" : directive.args().get(0);
    return directive.name() + " " + new String(SurrogateEscape.encode(name), ISO_8859_1);
  }
}
