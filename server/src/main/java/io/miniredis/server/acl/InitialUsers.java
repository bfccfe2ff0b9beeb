package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.settings.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Creates the initial users, from the ACL file or the configuration. */
public final class InitialUsers {
  private InitialUsers() {}

  /**
   * Creates the users, and registers them for CONFIG REWRITE.
   *
   * @throws ConfigException if a line is invalid, or both places define users
   */
  public static void load(Config config, Users users) {
    String file = config.path(Settings.ACLFILE);
    if (!file.isEmpty()) {
      if (!config.users().isEmpty()) {
        throw new ConfigException(
            "users are defined both in the configuration and in aclfile "
                + file
                + ": use one of them");
      }
      load(new AclFile(users, Path.of(file)), users);
      return;
    }
    Map<String, String> sources = new HashMap<>();
    for (ConfigDirective directive : config.users()) {
      load(directive, users, sources);
    }
    config.userLines(() -> lines(users));
  }

  private static void load(AclFile file, Users users) {
    AclFile.Contents contents = file.readValid();
    users.replace(contents);
    if (contents.users().stream().anyMatch(user -> user.name().equals(Users.DEFAULT))) {
      users.defaultIsDefined();
    }
  }

  /**
   * Creates the user of a directive, which replaces an earlier definition. Two definitions in one
   * file are an error.
   *
   * @param sources the source of each user's definition so far, by name
   */
  private static void load(ConfigDirective directive, Users users, Map<String, String> sources) {
    List<String> words =
        directive.args().stream()
            .map(word -> new String(SurrogateEscape.encode(word), ISO_8859_1))
            .toList();
    try {
      if (words.isEmpty()) {
        throw new AclRuleException("a user needs a name");
      }
      String name = words.get(0);
      if (directive.source().equals(sources.put(name, directive.source()))) {
        throw new AclRuleException("Duplicate user '" + name + "'");
      }
      List<String> rules = new ArrayList<>(words);
      rules.set(0, "reset");
      if (users.change(name, rules) == users.defaultUser()) {
        users.defaultIsDefined();
      }
    } catch (AclRuleException e) {
      String where = directive.where().isEmpty() ? "" : directive.where() + ": ";
      throw new ConfigException(where + "user: " + e.reason());
    }
  }

  /**
   * The lines of CONFIG REWRITE that define users, without the default user if it equals the user
   * that {@code requirepass} alone creates.
   */
  private static List<String> lines(Users users) {
    List<String> lines = new ArrayList<>();
    for (User user : users.all()) {
      if (!users.isAsConfigured(user)) {
        lines.add(configLine(user));
      }
    }
    return lines;
  }

  /** Quotes are ordinary characters in an ACL file, but not in a configuration file. */
  private static String configLine(User user) {
    return Stream.of(SurrogateEscape.decode(user.toLine().getBytes(ISO_8859_1)).split(" "))
        .map(
            word ->
                word.contains("'") || word.contains("\"") ? ArgumentSplitter.quoted(word) : word)
        .collect(Collectors.joining(" "));
  }

  /** A definition of the default user wins, so a changed password might revoke nothing. */
  public static void warnIfRequirepassIsOverridden(Config config, Users users) {
    String password = config.get(Settings.REQUIREPASS);
    UserPermissions permissions = users.defaultUser().userPermissions();
    if (!password.isEmpty()
        && permissions.on()
        && !permissions
            .passwords()
            .equals(List.of(PasswordHash.hash(SurrogateEscape.encode(password))))) {
      LoggerFactory.getLogger(InitialUsers.class)
          .warn(
              "requirepass has no effect: the line 'user default' in the configuration or in the"
                  + " aclfile sets other passwords, or none. Change the password in that line");
    }
  }
}
