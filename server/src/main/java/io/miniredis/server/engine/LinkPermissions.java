package io.miniredis.server.engine;

import io.miniredis.server.acl.Denial;
import io.miniredis.server.acl.User;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Checks ACL permissions for keys that a command reaches indirectly, through labels or a reference
 * in a value. A single ACL selector must allow the command, its own keys and such a key; a {@link
 * Right} may be granted by any selector. Commands check before their first change, while timers
 * follow a reference unchecked, on the authority of the user who set it.
 */
public final class LinkPermissions {
  private static final Denial DENIAL = new Denial(Denial.Reason.KEY, 0);

  /** Evaluates ACL rules, and logs denials. */
  interface Authority {
    /** The command's id in ACL rules. */
    int idOf(String fullName);

    /**
     * Whether a single ACL selector of the user permits both the command with its arguments and
     * this additional key.
     */
    boolean allowsAlso(
        User user, CommandSpec spec, Arguments args, Slice key, boolean reads, boolean writes);

    /**
     * Counts an ACL denial and adds it to ACL LOG, for a key or command that the client's command
     * uses indirectly.
     *
     * @param object the name of the denied key or command
     * @param context toplevel, multi or lua
     */
    void denied(Session session, Denial.Reason reason, String object, String context);
  }

  private final DeclaredKeys keys;
  private final Authority authority;

  LinkPermissions(DeclaredKeys keys, Authority authority) {
    this.keys = keys;
    this.authority = authority;
  }

  /**
   * Whether the user may read every key with this command, including keys that it did not declare.
   */
  public boolean mayReadAnyKey() {
    return isUnlimited()
        || keys.session.user().mayReadAnyKeyWith(authority.idOf(keys.spec.fullName()));
  }

  /** Whether the user needs no checks, so that a command need not look for linked keys. */
  public boolean isUnlimited() {
    return keys.session.user().isUnlimited();
  }

  /** Whether the user may read a key that the command has found. */
  public boolean mayRead(Slice key) {
    return allows(key, true, false);
  }

  /** Whether the user may read, and perhaps write, all keys with a prefix, as an index needs. */
  public boolean mayAccessPrefix(Slice prefix, boolean writes) {
    return isUnlimited()
        || keys.session
            .user()
            .mayAccessPrefix(authority.idOf(keys.spec.fullName()), prefix, writes);
  }

  /**
   * Checks that the user has the given access to a key that the command reaches through a reference
   * in a value, such as a dead-letter queue.
   *
   * @throws CommandError NOPERM, which ACL LOG shows
   */
  public void require(Slice key, boolean reads, boolean writes) {
    if (!allows(key, reads, writes)) {
      authority.denied(keys.session, Denial.Reason.KEY, key.toString(), context());
      throw CommandError.of("NOPERM " + DENIAL.describe(keys.session.user(), keys.spec.fullName()));
    }
  }

  /**
   * Checks that the user's ACL rules allow the command that {@code right} represents to write this
   * key.
   *
   * @throws CommandError NOPERM, which ACL LOG shows
   */
  public void require(Right right, Slice key) {
    if (!isUnlimited() && !keys.session.user().mayWrite(authority.idOf(right.command), key)) {
      throw denied(right);
    }
  }

  /**
   * Checks that the user's ACL rules allow the command that {@code right} represents to write all
   * keys with this prefix. Throws NOPERM otherwise.
   */
  public void requireForPrefix(Right right, Slice prefix) {
    if (!isUnlimited()
        && !keys.session.user().mayAccessPrefix(authority.idOf(right.command), prefix, true)) {
      throw denied(right);
    }
  }

  private CommandError denied(Right right) {
    authority.denied(keys.session, Denial.Reason.COMMAND, right.command, context());
    return CommandError.of(
        "NOPERM "
            + new Denial(Denial.Reason.COMMAND, 0).describe(keys.session.user(), right.command)
            + " on the affected keys, and this '"
            + keys.spec.fullName()
            + "' "
            + right.effect);
  }

  /**
   * Checks the ACL before a value that refers to other keys is stored, such as a queue with a
   * dead-letter queue. The user must be allowed to write those keys, and to read and write the
   * value's own key, whose data will reach them.
   */
  public void requireLinks(int arg, @Nullable Value value) {
    if (value != null && !isUnlimited()) {
      Slice key = Slice.of(keys.args.arg(arg).toBytes());
      value.forEachLink((linked, reads) -> {
        require(linked, reads, true);
        require(key, true, true);
      });
    }
  }

  private boolean allows(Slice key, boolean reads, boolean writes) {
    User user = keys.session.user();
    return user.isUnlimited()
        || authority.allowsAlso(user, keys.spec, keys.args, key, reads, writes);
  }

  private String context() {
    if (keys.mode == CallMode.SCRIPT) {
      return "lua";
    }
    return keys.mode.isNested() ? "multi" : "toplevel";
  }
}
