package io.miniredis.server.command.connection;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.acl.Users;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ModuleListReply;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Selects the protocol version, optionally authenticates and names the connection, and replies with
 * the properties of the server.
 *
 * <p>Checked in this order: the protocol's version, each option with the characters of a name, name
 * and password, that the client is authenticated. Protocol and name change only after all checks.
 */
final class Hello implements Command {
  private static final CommandError NO_VERSION =
      CommandError.of("ERR Protocol version is not an integer or out of range");
  private static final CommandError UNKNOWN_VERSION =
      CommandError.of("NOPROTO unsupported protocol version");
  private static final CommandError NOT_AUTHENTICATED =
      CommandError.of(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " <proto> AUTH <user> <pass> option can be used to authenticate the client and"
              + " select the RESP protocol version at the same time");

  private final AccessControl access;
  private final Users users;
  private final CurrentMode cluster;

  Hello(AccessControl access, Users users, CurrentMode cluster) {
    this.access = access;
    this.users = users;
    this.cluster = cluster;
  }

  static final CommandSpec HELLO =
      CommandSpec.connection(
              "HELLO", -1, "[protover [AUTH username password] [SETNAME clientname]]")
          .flags(
              CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NO_AUTH, CommandFlag.NOSCRIPT)
          .anytime()
          .secrets(Hello::isSecret)
          .handshake()
          .docs(
              "6.0.0",
              "O(1)",
              "Selects the protocol version, and returns the properties of the server.");

  @Override
  public void execute(Call call) {
    Session session = call.session();
    int version = call.argc() == 1 ? session.protocol() : version(call);
    int auth = 0;
    String name = null;
    for (int i = 2; i < call.argc(); i++) {
      Slice option = call.arg(i);
      if (option.is("AUTH") && i + 2 < call.argc()) {
        auth = i;
        i += 2;
      } else if (option.is("SETNAME") && i + 1 < call.argc()) {
        name = ClientSubcommands.name(call.arg(++i));
      } else {
        throw CommandError.of("ERR Syntax error in HELLO option '" + option + "'");
      }
    }
    if (auth > 0) {
      Auth.prove(call, call.arg(auth + 1), call.arg(auth + 2), access, users, cluster);
    }
    greet(call, version, name);
  }

  private static int version(Call call) {
    long version = call.longArg(1, NO_VERSION);
    if (version != 2 && version != 3) {
      throw UNKNOWN_VERSION;
    }
    return (int) version;
  }

  private void greet(Call call, int version, @Nullable String name) {
    Session session = call.session();
    if (!session.authenticated() && users.needPassword()) {
      throw NOT_AUTHENTICATED;
    }
    if (name != null) {
      session.name(name);
    }
    session.protocol(version);
    ReplyWriter reply = call.reply();
    reply.protocol(version);
    ReplyMap map = new ReplyMap(reply);
    map.put("server", "redis");
    map.put("version", call.version().text());
    map.put("proto", version);
    map.put("id", session.id());
    map.put("mode", cluster.get().hasSlots() ? "cluster" : "standalone");
    map.put("role", cluster.get().role().master() == null ? "master" : "replica");
    map.key("modules");
    ModuleListReply.write(call);
    map.end();
  }

  private static boolean isSecret(int index, Arguments args) {
    if (index == 0 || args.argIs(index, "AUTH") || args.argIs(index, "SETNAME")) {
      return index > 1 && isValue(index, args);
    }
    boolean isVersion = index == 1 && args.arg(1).length() == 1;
    boolean isName = index > 2 && args.argIs(index - 1, "SETNAME") && !isValue(index - 1, args);
    return !isVersion && !isName; // an argument in no valid place may be a misplaced password
  }

  /** Whether an argument is a name or password after AUTH. */
  private static boolean isValue(int index, Arguments args) {
    int i = 1;
    while (i < index) {
      if (args.argIs(i, "AUTH")) {
        if (index <= i + 2) {
          return true;
        }
        i += 3;
      } else {
        i += args.argIs(i, "SETNAME") ? 2 : 1;
      }
    }
    return false;
  }
}
