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
 * What the files, the environment and the command line of this node said about users and shared
 * settings at its start, or at the last ACL LOAD. Thread-safe.
 */
public final class ConfigFiles {
  private final Users parser;
  private final String aclFile;
  private final String userOfRequirepass;
  private final boolean areReported;
  private final Map<String, String> atStart;
  private volatile Map<String, String> users;

  /**
   * Reads users and settings, before those of the log replace them.
   *
   * @param areReported false in an embedded group, whose nodes have one configuration
   */
  public ConfigFiles(ConfigLines syntax, Users parser, Config config, boolean areReported) {
    this.parser = parser;
    this.areReported = areReported;
    aclFile = config.path(Settings.ACLFILE);
    atStart = syntax.ofSettings(config);
    atStart.putAll(ConfigLines.ofUsers(parser.defined()));
    List<String> rules = Users.rulesOfRequirepass(config.get(Settings.REQUIREPASS));
    userOfRequirepass = syntax.changed(Users.DEFAULT, parser.unconfiguredLine(), rules);
    if (!syntax.isUnconfigured(userOfRequirepass)) {
      atStart.putIfAbsent(ConfigLines.DEFAULT_USER, userOfRequirepass);
    }
    users = syntax.usersOf(atStart);
  }

  /** The lines that this node has started with: see {@link ConfigLines}. */
  public Map<String, String> lines() {
    return atStart;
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

  /** The users that this node would have with these in its {@code aclfile}. */
  Map<String, String> withDefault(List<User> ofAclFile) {
    Map<String, String> lines = ConfigLines.ofUsers(ofAclFile);
    lines.putIfAbsent(ConfigLines.DEFAULT_USER, userOfRequirepass);
    return lines;
  }

  /** The users that this node would start with now. It blocks on the disk. */
  Map<String, String> readUsers() {
    try {
      return aclFile.isEmpty()
          ? users
          : withDefault(new AclFile(parser, Path.of(aclFile)).readValid().users());
    } catch (ConfigException e) {
      throw CommandError.of("ERR " + e.getMessage());
    }
  }
}
