package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.StoredUsers;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a single server saves consistent with the sources that it does not write.
 *
 * <p>CONFIG REWRITE and ACL SAVE each write one file, while the next start also reads the other
 * one, included files, the environment and the arguments. So they refuse, and name the source, if
 * that start would fail because of {@code requirepass} and {@code nopass}. CONFIG REWRITE also
 * refuses if that would bring back a deleted user, or a revoked password of the default user.
 */
final class SavedUsers implements StoredUsers {
  private final Config config;
  private final Users users;

  SavedUsers(Config config, Users users) {
    this.config = config;
    this.users = users;
  }

  private boolean hasAclFile() {
    return !config.get(Settings.ACLFILE).isEmpty();
  }

  /**
   * Leaves out the default user where {@code requirepass} alone creates it, since its line would
   * override a later password, unless an included file defines it differently.
   */
  @Override
  public @Nullable List<String> lines(List<ConfigDirective> included) {
    if (hasAclFile()) {
      return null;
    }
    ConfigDirective ofDefault = definitionOfDefault(included);
    boolean overridesDefault =
        ofDefault != null && !parse(ofDefault).toLine().equals(users.defaultUser().toLine());
    return users.all().stream()
        .filter(user -> overridesDefault || !users.isAsConfigured(user))
        .map(SavedUsers::configLine)
        .toList();
  }

  /** Quotes are ordinary characters in an ACL file, but not in a configuration file. */
  private static String configLine(User user) {
    return Stream.of(SurrogateEscape.decode(user.toLine().getBytes(ISO_8859_1)).split(" "))
        .map(word ->
            word.contains("'") || word.contains("\"") ? ArgumentSplitter.quoted(word) : word)
        .collect(Collectors.joining(" "));
  }

  @Override
  public boolean linesOpenDefaultUser() {
    return !hasAclFile() && !users.needPassword();
  }

  @Override
  public void checkNextStart(List<ConfigDirective> directives) {
    ConfigDirective requirepass = requirepassIn(directives);
    if (hasAclFile()) {
      checkAclFile(requirepass != null);
      return;
    }
    for (ConfigDirective directive : ConfigDirective.usersIn(directives)) {
      String name = UserLine.of(directive).name();
      if (users.wasDeleted(name)) {
        throw revives(name, directive.place(), "Remove it there" + restartFor(directive));
      }
    }
    ConfigDirective ofDefault = definitionOfDefault(directives);
    if (requirepass != null && ofDefault != null && parse(ofDefault).isOpenDefault()) {
      throw new ConfigException(
          ofDefault.overridesFile()
              ? wouldFail(ofDefault.place(), "Remove it there" + restartFor(ofDefault))
              : wouldFail(requirepass));
    }
  }

  private void checkAclFile(boolean hasRequirepass) {
    String file = config.path(Settings.ACLFILE);
    List<User> saved;
    try {
      saved = new AclFile(users, Path.of(file)).read(/* hasRequirepass= */ false).users();
    } catch (IOException e) {
      return; // it fails a start whatever is written here, and the settings are worth saving
    }
    for (User user : saved) {
      if (users.wasDeleted(user.name())) {
        throw revives(user.name(), file, "Run ACL SAVE first");
      }
      if (hasRequirepass && user.isOpenDefault()) {
        throw new ConfigException(wouldFail(file, "Give it a password, and run ACL SAVE first"));
      }
      if (user.name().equals(Users.DEFAULT) && admitsMore(user, users.defaultUser())) {
        throw new ConfigException(
            "the default user's password would change at the next start, since "
                + file
                + " has another one, or none. Run ACL SAVE first");
      }
    }
  }

  /** Whether a saved user accepts a password that the running one refuses. */
  private static boolean admitsMore(User saved, User running) {
    List<String> valid = running.userPermissions().passwords();
    return !running.acceptsAnyPassword()
        && (saved.acceptsAnyPassword() || !valid.containsAll(saved.userPermissions().passwords()));
  }

  /** Checks that the next start would accept an ACL file whose default user needs no password. */
  static void requireNoRequirepass(Config config) {
    ConfigDirective requirepass = requirepassIn(config.directivesOfNextStart());
    if (requirepass != null) {
      throw new ConfigException(wouldFail(requirepass));
    }
  }

  private User parse(ConfigDirective definition) {
    try {
      return UserLine.of(definition).toUser(users);
    } catch (AclRuleException e) {
      throw new ConfigException(definition.place() + ": user: " + e.reason());
    }
  }

  /** The directive that sets a password, unless a later one removes it. */
  private static @Nullable ConfigDirective requirepassIn(List<ConfigDirective> directives) {
    return directives.stream()
        .filter(directive -> directive.name().equals(Settings.REQUIREPASS.name()))
        .reduce((earlier, later) -> later)
        .filter(directive -> !directive.args().equals(List.of("")))
        .orElse(null);
  }

  private static @Nullable ConfigDirective definitionOfDefault(List<ConfigDirective> directives) {
    return ConfigDirective.usersIn(directives).stream()
        .filter(directive -> UserLine.of(directive).name().equals(Users.DEFAULT))
        .reduce((earlier, later) -> later)
        .orElse(null);
  }

  private static ConfigException revives(String name, String place, String wayOut) {
    return new ConfigException(
        "the deleted user '"
            + SurrogateEscape.decode(name.getBytes(ISO_8859_1))
            + "' would return at the next start, since "
            + place
            + " defines it. "
            + wayOut);
  }

  private static String wouldFail(String placeOfNopass, String wayOut) {
    return "the next start would fail, since requirepass is set and the default user has 'nopass'"
        + " in "
        + placeOfNopass
        + ". "
        + wayOut;
  }

  private static String wouldFail(ConfigDirective requirepass) {
    return "the next start would fail, since the default user has 'nopass' and "
        + requirepass.place()
        + " sets requirepass. Give the default user a password, or remove requirepass there"
        + restartFor(requirepass);
  }

  /** Only the configuration file and its includes are read again. */
  private static String restartFor(ConfigDirective directive) {
    return directive.isOfConfigFile() ? "" : ", and restart the server";
  }
}
