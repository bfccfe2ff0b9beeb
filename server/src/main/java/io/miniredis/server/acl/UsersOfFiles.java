package io.miniredis.server.acl;

import static java.util.Objects.requireNonNull;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the users of a deployment's files do to those of a Raft log or a backup. Users are lines of
 * ACL LIST.
 */
public final class UsersOfFiles {
  private UsersOfFiles() {}

  /**
   * Applies to a user the parts in which its line has changed: the passwords, {@code on} or {@code
   * off}, and the rights. An empty line stands for no user.
   *
   * @param revoked hashes that a command has removed while the new line was being rolled out
   */
  public static String afterChange(
      Users users, String oldLine, String newLine, String inForce, List<String> revoked)
      throws AclRuleException {
    if (newLine.isEmpty()) {
      return "";
    }
    User user = users.parse(newLine);
    UserPermissions next = user.userPermissions();
    UserPermissions old = permissionsOf(users, oldLine);
    UserPermissions current = permissionsOf(users, inForce);
    List<String> passwords = without(next.passwords(), revoked);
    if (!current.noPassword()) {
      passwords = without(passwords, without(old.passwords(), current.passwords()));
    }
    boolean areAllRevoked = passwords.isEmpty() && !next.passwords().isEmpty();
    if (inForce.isEmpty() && passwords.isEmpty() && (areAllRevoked || !oldLine.isEmpty())) {
      return ""; // a command has deleted it
    }
    if (areAllRevoked) { // those that have replaced them stay, or nobody could sign in
      passwords = without(current.passwords(), old.passwords());
    }
    boolean isWhole = oldLine.isEmpty() || inForce.isEmpty();
    boolean takesPasswords =
        isWhole
            || current.noPassword() // or strangers would get what the line grants for a password
            || next.noPassword() != old.noPassword()
            || !Set.copyOf(next.passwords()).equals(Set.copyOf(old.passwords()));
    UserPermissions rights = isWhole || !next.rights().equals(old.rights()) ? next : current;
    UserPermissions merged =
        new UserPermissions(
            (isWhole || next.on() != old.on() ? next : current).on(),
            takesPasswords && next.noPassword(),
            rights.sanitizes(),
            takesPasswords ? passwords : current.passwords(),
            rights.selectors());
    String line = new User(user.name(), merged).toLine();
    return inForce.isEmpty() ? line : withoutOpening(users, inForce, line);
  }

  private static UserPermissions permissionsOf(Users users, String line) throws AclRuleException {
    return line.isEmpty() ? UserPermissions.NONE : users.parse(line).userPermissions();
  }

  private static List<String> without(List<String> all, List<String> some) {
    return all.stream().filter(each -> !some.contains(each)).toList();
  }

  /**
   * The user of the files, without what would drop the need for a password or open the default
   * user. The default user is closed if it is disabled, needs a password, or lets strangers do only
   * some things.
   *
   * @param users parses the lines; its users do not change
   * @param current the user that it replaces
   */
  public static String withoutOpening(Users users, String current, String ofFiles)
      throws AclRuleException {
    User user = users.parse(ofFiles);
    UserPermissions before = users.parse(current).userPermissions();
    UserPermissions after = user.userPermissions();
    boolean isDefault = user.name().equals(Users.DEFAULT);
    boolean keepsPasswords =
        after.noPassword()
            && !before.noPassword()
            && (before.on() || isDefault || !before.passwords().isEmpty());
    boolean noPassword = after.noPassword() && !keepsPasswords;
    boolean on = after.on() && (before.on() || !isDefault);
    boolean keepsLimits = isDefault && on && noPassword && handsOver(users, before, after);
    UserPermissions allowed =
        new UserPermissions(
            on,
            noPassword,
            after.sanitizes(),
            (keepsPasswords ? before : after).passwords(),
            (keepsLimits ? before : after).selectors());
    return new User(user.name(), allowed).toLine();
  }

  /** Whether a user gets all rights, or a further command to administer the server with. */
  private static boolean handsOver(Users users, UserPermissions before, UserPermissions after) {
    BitSet gained = new BitSet();
    after.selectors().forEach(selector -> gained.or(selector.commands()));
    before.selectors().forEach(selector -> gained.andNot(selector.commands()));
    return (after.isUnlimited() && !before.isUnlimited())
        || gained.intersects(requireNonNull(users.catalog().category("admin")));
  }

  /**
   * The users after a restore, by name. The files decide about the users that they define, so a
   * backup revives no password that they have replaced. Where they have no password, those of the
   * backup stay.
   *
   * @param defined has the default user only if the files have its line or {@code requirepass}
   */
  public static Map<String, String> afterRestore(
      Users users, Map<String, String> ofBackup, Map<String, String> defined)
      throws AclRuleException {
    Map<String, String> all = new TreeMap<>(ofBackup);
    for (Map.Entry<String, String> each : defined.entrySet()) {
      String backedUp = ofBackup.get(each.getKey());
      all.put(
          each.getKey(),
          backedUp == null ? each.getValue() : restored(users, backedUp, each.getValue()));
    }
    all.putIfAbsent(Users.DEFAULT, users.unconfiguredLine());
    return all;
  }

  private static String restored(Users users, String ofBackup, String ofFiles)
      throws AclRuleException {
    User user = users.parse(ofFiles);
    if (user.acceptsAnyPassword()) {
      return withoutOpening(users, ofBackup, ofFiles);
    }
    if (!user.isOn() || !user.userPermissions().passwords().isEmpty()) {
      return ofFiles;
    }
    List<String> hashes = users.parse(ofBackup).userPermissions().passwords();
    return users.changedLine(user.name(), ofFiles, hashes.stream().map("#"::concat).toList());
  }
}
