package io.miniredis.server.acl;

import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A user, whose permissions may change at any time. Thread-safe. */
public final class User {
  private final String name;
  private volatile State state;

  /** Permissions, with the answer that every command needs precomputed. */
  private record State(UserPermissions rights, boolean unlimited) {}

  User(String name, UserPermissions userPermissions) {
    this.name = name;
    state = new State(userPermissions, userPermissions.isUnlimited());
  }

  /** The name; bytes as Latin-1 text. */
  public String name() {
    return name;
  }

  UserPermissions userPermissions() {
    return state.rights;
  }

  void setPermissions(UserPermissions userPermissions) {
    state = new State(userPermissions, userPermissions.isUnlimited());
  }

  /** Whether the user has all permissions, so that commands need no check. */
  public boolean isUnlimited() {
    return state.unlimited;
  }

  /** Whether the user is enabled. */
  public boolean isOn() {
    return userPermissions().on();
  }

  /** Whether the user is enabled and needs no password. */
  public boolean needsNoPassword() {
    UserPermissions r = userPermissions();
    return r.on() && r.noPassword();
  }

  /** Whether this is a default user with which new connections need no authentication. */
  boolean isOpenDefault() {
    return name.equals(Users.DEFAULT) && needsNoPassword();
  }

  /** Whether the user is enabled, but not for this value of {@code requirepass}, if it is set. */
  boolean refuses(String requirepass) {
    UserPermissions permissions = userPermissions();
    return !requirepass.isEmpty()
        && permissions.on()
        && !permissions.accepts(Slice.of(SurrogateEscape.encode(requirepass)));
  }

  /** Whether the user has the rule {@code nopass}, enabled or not. */
  public boolean acceptsAnyPassword() {
    return userPermissions().noPassword();
  }

  /** Returns a test for users, enabled or not, that have one of these passwords. */
  public static Predicate<User> hasPasswordAmong(List<byte[]> passwords) {
    List<String> hashes = passwords.stream().map(PasswordHash::hash).toList();
    return user -> !Collections.disjoint(user.userPermissions().passwords(), hashes);
  }

  /** Whether a command may read every key, as SORT needs for BY and GET. */
  public boolean mayReadAnyKeyWith(int command) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allows(command, new Slice()) && selector.allowsReadingAnyKey()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a selector for one of the commands {@code readers} allows reading a key. */
  public boolean hasPatternToRead(Slice key, int[] readers) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allowsKey(key, true, false) && servesReading(selector, readers)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a selector allows a command that writes the key at its first argument. */
  public boolean mayWrite(int command, Slice key) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allows(command, key) && selector.allowsKey(key, false, true)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a selector allows a command, and writing some key. */
  public boolean mayWriteSomeKey(int command) {
    return userPermissions().selectors().stream()
        .filter(selector -> selector.allows(command, new Slice()))
        .anyMatch(selector ->
            selector.allKeys() || selector.keys().stream().anyMatch(KeyPermission::write));
  }

  /** Whether a selector for one of the commands {@code readers} allows reading every key. */
  public boolean hasPatternToReadAnyKey(int[] readers) {
    return userPermissions().selectors().stream()
        .anyMatch(selector -> selector.allowsReadingAnyKey() && servesReading(selector, readers));
  }

  /**
   * Among several selectors, one such as {@code (~* +set)} does not widen what the user may read.
   */
  private boolean servesReading(AclSelector selector, int[] readers) {
    return userPermissions().selectors().size() == 1
        || Arrays.stream(readers).anyMatch(command -> selector.allows(command, new Slice()));
  }

  /** Whether a command may read, and perhaps write, all keys with a prefix, as an index needs. */
  public boolean mayAccessPrefix(int command, Slice prefix, boolean writes) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allows(command, new Slice())
          && (selector.allKeys()
              || selector.keys().stream().anyMatch(rule -> rule.allowsPrefix(prefix, writes)))) {
        return true;
      }
    }
    return false;
  }

  /** Whether one selector allows a request, and a key that the command has found by itself. */
  public boolean allowsAlso(AclRequest request, Slice key, boolean reads, boolean writes) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allowsKey(key, reads, writes) && request.check(selector) == null) {
        return true;
      }
    }
    return false;
  }

  /** Whether the user may use a channel, or all channels of a pattern. */
  public boolean mayUseChannel(Slice channel, boolean pattern) {
    for (AclSelector selector : userPermissions().selectors()) {
      if (selector.allowsChannel(channel, pattern)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks a request: one selector alone must allow it.
   *
   * @return null if it is allowed; else the denial of the selector that got furthest
   */
  public @Nullable Denial check(AclRequest request) {
    Denial denial = null;
    for (AclSelector selector : userPermissions().selectors()) {
      Denial here = request.check(selector);
      if (here == null) {
        return null;
      }
      if (denial == null || here.isFurtherThan(denial)) {
        denial = here;
      }
    }
    return denial;
  }

  /** The permissions for ACL GETUSER. */
  public Description describe() {
    UserPermissions r = userPermissions();
    return new Description(
        r.flags(), r.passwords(), r.selectors().stream().map(User::describe).toList());
  }

  private static SelectorDescription describe(AclSelector selector) {
    return new SelectorDescription(
        String.join(" ", selector.commandRules()), selector.keyRules(), selector.channelRules());
  }

  /** The user's line in the ACL file. */
  public String toLine() {
    return "user " + name + " " + userPermissions();
  }

  /**
   * The permissions of a user for ACL GETUSER.
   *
   * @param passwords hashes
   * @param selectors the user's root selector, then the others
   */
  public record Description(
      List<String> flags, List<String> passwords, List<SelectorDescription> selectors) {}

  /** The rules of one selector. */
  public record SelectorDescription(String commands, String keys, String channels) {}
}
