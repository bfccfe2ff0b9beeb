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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps what a single server saves consistent with the sources that it does not write.
 *
 * <p>CONFIG REWRITE and ACL SAVE each write one file, while the next start also reads the other
 * one, included files, the environment and the arguments. So they refuse, and name the source, if
 * that start would fail because of {@code requirepass} and {@code nopass}. CONFIG REWRITE also
 * refuses if that start would bring back a deleted user or a revoked password, or would fail since
 * the default user refuses {@code requirepass}. ACL SAVE only warns of the latter: a new password
 * must reach both places, and one of them has to be first.
 */
public final class SavedUsers implements StoredUsers {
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
    ConfigDirective ofDefault = definitions(included).get(Users.DEFAULT);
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
  public boolean contradictRequirepass() {
    return (!hasAclFile() && !users.needPassword())
        || users.defaultUser().refuses(config.get(Settings.REQUIREPASS));
  }

  @Override
  public void checkNextStart(List<ConfigDirective> directives) {
    if (hasAclFile()) {
      checkAclFile(directives);
    } else {
      checkDefinitions(directives);
    }
  }

  private void checkDefinitions(List<ConfigDirective> directives) {
    ConfigDirective requirepass = requirepassIn(directives);
    Map<String, ConfigDirective> definitions = definitions(directives);
    ConfigDirective ofDefault = definitions.get(Users.DEFAULT);
    if (requirepass != null && ofDefault != null && parse(ofDefault).isOpenDefault()) {
      throw new ConfigException(
          ofDefault.overridesFile()
              ? wouldFail(ofDefault.place(), "Remove it there" + restartFor(ofDefault))
              : wouldFail(requirepass));
    }
    definitions.forEach(this::checkDefinition);
    if (ofDefault == null) {
      checkRequirepassAlone(directives);
    } else if (requirepass != null && parse(ofDefault).refuses(valueOf(requirepass))) {
      throw new ConfigException(wouldRefuse(requirepass, ofDefault.place()));
    }
  }

  /** Checks the definition that counts for a user. The rewrite updates only those of the file. */
  private void checkDefinition(String name, ConfigDirective definition) {
    if (users.wasDeleted(name)) {
      throw revives(name, definition.place(), "Remove it there" + restartFor(definition));
    }
    User running = users.find(name);
    if (running == null || !definition.overridesFile()) {
      return;
    }
    User next = parse(definition);
    if (admitsMore(next, running) || (next.isOn() && !running.isOn())) {
      throw new ConfigException(
          "the user '"
              + shown(name)
              + "' would accept a revoked password at the next start, since "
              + definition.place()
              + " defines it. Change or remove it there"
              + restartFor(definition));
    }
  }

  /** Checks a start at which nothing but {@code requirepass} defines the default user. */
  private void checkRequirepassAlone(List<ConfigDirective> directives) {
    ConfigDirective last = lastRequirepassIn(directives);
    User next = new User(Users.DEFAULT, users.configured(last == null ? "" : valueOf(last)));
    if (!admitsMore(next, users.defaultUser())) {
      return;
    }
    throw new ConfigException(
        "the default user's password would change at the next start, since "
            + (last == null || last.isOfConfigFile()
                ? config.path(Settings.ACLFILE) + " does not define that user. Run ACL SAVE first"
                : last.place() + " sets another requirepass. " + howToChange(last)));
  }

  private void checkAclFile(List<ConfigDirective> directives) {
    ConfigDirective requirepass = requirepassIn(directives);
    String file = config.path(Settings.ACLFILE);
    List<User> saved;
    try {
      saved = new AclFile(users, Path.of(file)).read(/* hasRequirepass= */ false).users();
    } catch (IOException e) {
      return; // it fails a start whatever is written here, and the settings are worth saving
    }
    User ofDefault = null;
    for (User user : saved) {
      if (users.wasDeleted(user.name())) {
        throw revives(user.name(), file, "Run ACL SAVE first");
      }
      if (user.name().equals(Users.DEFAULT)) {
        ofDefault = user;
      }
    }
    if (ofDefault == null) {
      checkRequirepassAlone(directives);
    } else if (requirepass != null && ofDefault.isOpenDefault()) {
      throw new ConfigException(wouldFail(file, "Give it a password, and run ACL SAVE first"));
    } else if (admitsMore(ofDefault, users.defaultUser())) {
      throw new ConfigException(
          "the default user's password would change at the next start, since "
              + file
              + " has another one, or none. Run ACL SAVE first");
    } else if (requirepass != null && ofDefault.refuses(valueOf(requirepass))) {
      throw new ConfigException(
          users.defaultUser().refuses(valueOf(requirepass))
              ? wouldRefuse(requirepass, file)
              : refusal(requirepass, file) + "Run ACL SAVE first");
    }
  }

  /** Whether a saved user accepts a password that the running one refuses. */
  private static boolean admitsMore(User saved, User running) {
    List<String> valid = running.userPermissions().passwords();
    return !running.acceptsAnyPassword()
        && (saved.acceptsAnyPassword() || !valid.containsAll(saved.userPermissions().passwords()));
  }

  /**
   * Warns if the next start would fail with the users that have just been saved in the ACL file, or
   * loaded from it. Blocks on the disk.
   */
  public static void warnIfNextStartFails(Config config, List<User> ofAclFile) {
    ConfigDirective requirepass = requirepassIn(config.directivesOfNextStart());
    if (requirepass != null
        && ofAclFile.stream()
            .anyMatch(
                user -> user.name().equals(Users.DEFAULT) && user.refuses(valueOf(requirepass)))) {
      LoggerFactory.getLogger(SavedUsers.class)
          .warn(
              "The default user in {} does not accept the requirepass of {}, so the next start"
                  + " would fail. {}",
              config.path(Settings.ACLFILE),
              requirepass.place(),
              requirepass.isOfConfigFile() ? "Run CONFIG REWRITE" : "Change or remove it there");
    }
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
    ConfigDirective last = lastRequirepassIn(directives);
    return last == null || valueOf(last).isEmpty() ? null : last;
  }

  private static @Nullable ConfigDirective lastRequirepassIn(List<ConfigDirective> directives) {
    return directives.stream()
        .filter(directive -> directive.name().equals(Settings.REQUIREPASS.name()))
        .reduce((earlier, later) -> later)
        .orElse(null);
  }

  private static String valueOf(ConfigDirective requirepass) {
    return String.join(" ", requirepass.args());
  }

  /** The last definition of each user, by name. */
  static Map<String, ConfigDirective> definitions(List<ConfigDirective> directives) {
    Map<String, ConfigDirective> byName = new LinkedHashMap<>();
    for (ConfigDirective directive : ConfigDirective.usersIn(directives)) {
      byName.put(UserLine.of(directive).name(), directive);
    }
    return byName;
  }

  private static String shown(String name) {
    return SurrogateEscape.decode(name.getBytes(ISO_8859_1));
  }

  private static ConfigException revives(String name, String place, String wayOut) {
    return new ConfigException(
        "the deleted user '"
            + shown(name)
            + "' would return at the next start, since "
            + place
            + " defines it. "
            + wayOut);
  }

  private static String refusal(ConfigDirective requirepass, String placeOfUser) {
    return "the next start would fail, since the default user in "
        + placeOfUser
        + " does not accept the requirepass of "
        + requirepass.place()
        + ". ";
  }

  private static String wouldRefuse(ConfigDirective requirepass, String placeOfUser) {
    return refusal(requirepass, placeOfUser)
        + (requirepass.isOfConfigFile()
            ? "Add that password to the definition, or remove requirepass"
            : howToChange(requirepass));
  }

  private static String howToChange(ConfigDirective requirepass) {
    return requirepass.valueFile().isEmpty()
        ? "Set the current password there, and restart the server"
        : "Write the current password into " + requirepass.valueFile() + " first";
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
