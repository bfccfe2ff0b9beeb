package io.miniredis.server.acl;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Creates the initial users, from the ACL file or the configuration. */
public final class InitialUsers {
  private InitialUsers() {}

  /**
   * Creates the users, and registers them for CONFIG REWRITE. A member calls this before it reads
   * its log, so only its files are judged.
   *
   * @throws ConfigException if a line is invalid, both places define users, or a definition of the
   *     default user would leave the server open despite {@code requirepass}
   */
  public static void load(Config config, Users users) {
    List<ConfigDirective> directives = config.users();
    boolean hasRequirepass = !config.get(Settings.REQUIREPASS).isEmpty();
    String file = config.path(Settings.ACLFILE);
    if (file.isEmpty()) {
      load(directives, users, hasRequirepass);
    } else if (directives.isEmpty()) {
      load(new AclFile(users, Path.of(file)).readValid(hasRequirepass), users);
    } else {
      throw new ConfigException(
          "users are defined both in the configuration and in aclfile "
              + file
              + ": use one of them");
    }
    config.storedUsers(new SavedUsers(config, users));
  }

  private static void load(AclFile.Contents contents, Users users) {
    contents.logWarnings();
    users.replace(contents);
    if (contents.users().stream().anyMatch(user -> user.name().equals(Users.DEFAULT))) {
      users.defaultIsDefined();
    }
  }

  /** A definition replaces an earlier one. Two definitions in one file are an error. */
  private static void load(List<ConfigDirective> directives, Users users, boolean hasRequirepass) {
    Map<String, ConfigDirective> definitions = new HashMap<>();
    for (ConfigDirective directive : directives) {
      if (directive.args().isEmpty()) {
        throw error(directive, "a user needs a name");
      }
      UserLine line = UserLine.of(directive);
      ConfigDirective earlier = definitions.put(line.name(), directive);
      if (earlier != null && earlier.source().equals(directive.source())) {
        throw error(directive, "Duplicate user '" + line.name() + "'");
      }
      try {
        users.put(line.name(), line.toUser(users).userPermissions());
      } catch (AclRuleException e) {
        throw error(directive, e.reason());
      }
      String oddity = line.oddity();
      if (oddity != null) {
        LoggerFactory.getLogger(InitialUsers.class).warn("{}: user: {}", directive.place(), oddity);
      }
    }
    users.markStored(users.all());
    ConfigDirective ofDefault = definitions.get(Users.DEFAULT);
    if (ofDefault != null) {
      users.defaultIsDefined();
      if (hasRequirepass && !users.needPassword()) {
        throw error(ofDefault, UserLine.OPENS_DEFAULT_USER);
      }
    }
  }

  private static ConfigException error(ConfigDirective directive, String why) {
    String where = directive.where().isEmpty() ? "" : directive.where() + ": ";
    return new ConfigException(where + "user: " + why);
  }

  /**
   * Checks, after {@link #load}, that the default user accepts {@code requirepass}. Its definition
   * wins, so a changed {@code requirepass} would revoke nothing.
   *
   * @param isMember only warns, since the Raft log decides about a member's users
   * @throws ConfigException if the default user is enabled, and refuses that password
   */
  public static void checkRequirepass(Config config, Users users, boolean isMember) {
    String password = config.get(Settings.REQUIREPASS);
    User user = users.defaultUser();
    if (user.refuses(password)) {
      String problem =
          "requirepass has no effect, since the default user in "
              + placeOfDefaultUser(config)
              + " does not accept that password. Replace the passwords in that definition with"
              + " '>' and the one of requirepass, or remove either the definition or requirepass";
      if (!isMember) {
        throw new ConfigException(problem);
      }
      LoggerFactory.getLogger(InitialUsers.class).warn(problem);
    } else if (!password.isEmpty()
        && user.isOn()
        && user.userPermissions().passwords().size() > 1) {
      LoggerFactory.getLogger(InitialUsers.class)
          .warn(
              "The default user in {} accepts other passwords besides requirepass. Remove them"
                  + " there when no client needs them any more",
              placeOfDefaultUser(config));
    }
  }

  private static String placeOfDefaultUser(Config config) {
    ConfigDirective definition = SavedUsers.definitions(config.directives()).get(Users.DEFAULT);
    return definition == null ? config.path(Settings.ACLFILE) : definition.place();
  }
}
