package io.miniredis.server.cluster.config;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.topology.GroupState;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides what the files of the members change. Files only propose, for each user and each setting:
 *
 * <ol>
 *   <li>The log remembers what the files last said. When a majority of the members runs with the
 *       same other line, that line replaces the one in force.
 *   <li>A line that ACL SAVE or CONFIG REWRITE has written, or that ACL LOAD has read, was in force
 *       already. It is remembered, and replaces nothing.
 *   <li>A line that would {@linkplain #opens open} a user is neither applied nor remembered.
 * </ol>
 *
 * <p>An instance holds the files of the running members at one moment.
 */
final class FilesRule {
  private final ConfigLines syntax;
  private final Collection<Map<String, String>> running;
  private final int members;

  /**
   * @param running the files of each member that has answered
   * @param members the size of the group
   */
  FilesRule(ConfigLines syntax, Collection<Map<String, String>> running, int members) {
    this.syntax = syntax;
    this.running = running;
    this.members = members;
  }

  /** The number of members that have answered. */
  int voters() {
    return running.size();
  }

  /** The files of the majority. Where it disagrees, the lines are those of {@code otherwise}. */
  Map<String, String> majority(Map<String, String> otherwise) {
    Set<String> keys = new HashSet<>(otherwise.keySet());
    running.forEach(files -> keys.addAll(files.keySet()));
    Map<String, String> agreed = new HashMap<>(otherwise);
    for (String key : keys) {
      List<String> votes = running.stream().map(files -> ConfigLines.get(files, key)).toList();
      votes.stream()
          .filter(line -> Collections.frequency(votes, line) > members / 2)
          .findAny()
          .ifPresent(line -> ConfigLines.put(agreed, key, line));
    }
    return agreed;
  }

  /**
   * Applies the rule to the keys that {@code scope} selects, and records them in the state.
   *
   * @param inForce the users or settings to change
   */
  void apply(GroupState state, Predicate<String> scope, Map<String, String> inForce) {
    Map<String, String> files = majority(state.files);

    // requirepass comes first, so that the line of the default user wins, as on a single server
    for (String key : ConfigLines.differences(files, state.files)) {
      String line = ConfigLines.get(files, key);
      if (!scope.test(key)) {
        continue;
      }
      if (state.savedFiles.values().stream().noneMatch(saved -> line.equals(saved.get(key)))) {
        if (!propose(key, files, inForce)) {

          continue;
        }
        state.savedFiles.values().forEach(saved -> saved.remove(key));
      }
      ConfigLines.put(state.files, key, line);
    }
  }

  private boolean propose(String key, Map<String, String> files, Map<String, String> inForce) {
    String line = ConfigLines.get(files, key);
    boolean isRequirepass = key.equals(ConfigLines.REQUIREPASS);
    if (isRequirepass && line.isEmpty() && files.containsKey(ConfigLines.DEFAULT_USER)) {
      return true; // that line has the passwords
    }
    String target = isRequirepass ? ConfigLines.DEFAULT_USER : key;
    String current = ConfigLines.get(inForce, target);
    if (isRequirepass || (key.equals(ConfigLines.DEFAULT_USER) && line.isEmpty())) {
      line = syntax.withRequirepass(current, ConfigLines.get(files, ConfigLines.REQUIREPASS));
    }
    if (ConfigLines.isOfUsers(key)) {
      line = withPasswordsIfDisabled(current, line);
      if (opens(syntax, current, line)) {
        return false;
      }
    }
    ConfigLines.put(inForce, target, line);
    return true;
  }

  /** {@code off nopass} must not be refused, since it revokes access. */
  private String withPasswordsIfDisabled(String current, String next) {
    if (current.isEmpty() || next.isEmpty()) {
      return next;
    }
    User user = syntax.user(next);
    if (user.isOn() || !user.acceptsAnyPassword()) {
      return next;
    }
    List<String> hashes = syntax.user(current).describe().passwords();
    return syntax.changed(user.name(), next, hashes.stream().map(hash -> "#" + hash).toList());
  }

  /**
   * Whether a line would take the password from a user, or open a default user that is closed: one
   * that is disabled, needs a password, or lets strangers do only some things.
   */
  static boolean opens(ConfigLines syntax, String current, String next) {
    if (current.isEmpty() || next.isEmpty()) {
      return false;
    }
    User before = syntax.user(current);
    User after = syntax.user(next);
    if (after.acceptsAnyPassword() && !before.describe().passwords().isEmpty()) {
      return true;
    }
    return before.name().equals(Users.DEFAULT)
        && ((after.isOn() && !before.isOn())
            || (after.acceptsAnyPassword() && !before.acceptsAnyPassword())
            || (after.needsNoPassword() && after.isUnlimited() && !before.isUnlimited()));
  }
}
