package io.miniredis.server.cluster.config;

import io.miniredis.server.acl.AclFile;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.settings.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The users and shared settings that this node read from its configuration files, environment and
 * command line at startup, or at the last ACL LOAD. Thread-safe.
 */
public final class ConfigFiles {
  private final Users parser;
  private final String aclFile;
  private final String userOfRequirepass;
  private final boolean hasRequirepass;
  private final boolean areReported;
  private final Map<String, String> atStart;
  private volatile Map<String, String> users;

  /**
   * Captures the ACL users and settings of this node's configuration, before those from the Raft
   * log replace them.
   *
   * @param areReported whether the node sends them to the leader, to be compared with those of the
   *     other nodes; false in an embedded group, whose nodes share one configuration
   */
  public ConfigFiles(ConfigLines syntax, Users parser, Config config, boolean areReported) {
    this.parser = parser;
    this.areReported = areReported;
    aclFile = config.path(Settings.ACLFILE);
    hasRequirepass = !config.get(Settings.REQUIREPASS).isEmpty();
    atStart = syntax.ofSettings(config);
    atStart.putAll(ConfigLines.ofUsers(parser.defined()));
    List<String> rules = Users.rulesOfRequirepass(config.get(Settings.REQUIREPASS));
    userOfRequirepass = syntax.changed(Users.DEFAULT, parser.unconfiguredLine(), rules);
    if (!syntax.isUnconfigured(userOfRequirepass)) {
      atStart.putIfAbsent(ConfigLines.DEFAULT_USER, userOfRequirepass);
    }
    users = syntax.usersOf(atStart);
  }

  /**
   * Returns the ACL users and group-wide settings that this node started with, as configuration
   * lines keyed by {@code user NAME} or by the setting's name.
   */
  public Map<String, String> lines() {
    return atStart;
  }

  /** Whether the files set {@code requirepass}, whatever a command has set since. */
  boolean hasRequirepass() {
    return hasRequirepass;
  }

  boolean areReported() {
    return areReported;
  }

  Map<String, String> settings() {
    return ConfigLines.settingsOf(atStart);
  }

  Map<String, String> users() {
    return users;
  }

  void setUsers(Map<String, String> loaded) {
    users = loaded;
  }

  /**
   * Returns the lines of these {@code aclfile} users, plus the default user from {@code
   * requirepass} if the file does not define it.
   */
  Map<String, String> withDefault(List<User> ofAclFile) {
    Map<String, String> lines = ConfigLines.ofUsers(ofAclFile);
    lines.putIfAbsent(ConfigLines.DEFAULT_USER, userOfRequirepass);
    return lines;
  }

  /**
   * Reads the ACL file again, and returns the users that this node would have if it started now. It
   * blocks on disk I/O.
   */
  Map<String, String> readUsers() {
    try {
      return aclFile.isEmpty()
          ? users
          : withDefault(new AclFile(parser, Path.of(aclFile)).readValid(hasRequirepass).users());
    } catch (ConfigException e) {
      throw CommandError.of("ERR " + e.getMessage());
    }
  }
}
