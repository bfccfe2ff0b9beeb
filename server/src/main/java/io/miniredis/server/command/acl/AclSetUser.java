package io.miniredis.server.command.acl;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.Users;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ReplicatedConfig;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates a user or changes its permissions; one invalid rule changes nothing. The permissions
 * apply from the next command on. Subscribers of channels that are no longer allowed are
 * disconnected.
 *
 * <p>Checked in this order: the name, then rule by rule.
 */
final class AclSetUser implements Command {
  /** A change of an existing user up to this size is never refused: it may revoke access. */
  private static final int MAX_REVOCATION_BYTES = 1024;

  private final AccessControl access;
  private final Users users;
  private final CurrentMode cluster;

  AclSetUser(AccessControl access, Users users, CurrentMode cluster) {
    this.access = access;
    this.users = users;
    this.cluster = cluster;
  }

  static final CommandSpec ACL_SETUSER =
      CommandSpec.server("ACL SETUSER", -3, "username [rule [rule ...]]")
          .admin()
          .locksAll()
          .changesConfig()
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .secrets((index, args) -> index > 1)
          .docs(
              "6.0.0",
              "O(N) where N is the number of rules",
              "Creates a user or changes its permissions.");

  @Override
  public void execute(Call call) {
    if (!call.isResumed()
        && (call.bytes() > MAX_REVOCATION_BYTES || users.find(call.arg(2).toString()) == null)) {
      call.memory().admitClientState(Users.RULE_BYTES);
      call.memory().reserveWorking(2L * call.bytes()); // the rules as text, while they are parsed
    }
    String name = call.arg(2).toString();
    List<String> rules = new ArrayList<>();
    for (int i = 3; i < call.argc(); i++) {
      rules.add(call.arg(i).toString());
    }
    ReplicatedConfig group = cluster.get().replicatedConfig();
    try {
      if (group == null) {
        access.endForbiddenSubscribers(users.change(name, rules));
      } else {
        group.setUser(call, name, rules);
      }
    } catch (AclRuleException e) {
      throw AclSubcommands.of(e);
    }
    call.reply().simple(SharedReplies.OK);
  }
}
