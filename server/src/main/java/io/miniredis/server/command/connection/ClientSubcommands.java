package io.miniredis.server.command.connection;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ContainerErrors;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.client.TrackingState;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/** The subcommands of CLIENT that read or set one thing of this connection. */
final class ClientSubcommands {
  private static final CommandError BAD_MODE =
      CommandError.of("ERR CLIENT PAUSE mode must be WRITE or ALL");
  private static final CommandError BAD_REASON =
      CommandError.of("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");

  private static final CommandError BAD_NAME =
      CommandError.of("ERR Client names cannot contain spaces, newlines or special characters.");

  private final SessionRegistry sessionRegistry;
  private final PausedCommands pausedCommands;
  private final BlockedClients blockedClients;

  ClientSubcommands(
      SessionRegistry sessionRegistry,
      PausedCommands pausedCommands,
      BlockedClients blockedClients) {
    this.sessionRegistry = sessionRegistry;
    this.pausedCommands = pausedCommands;
    this.blockedClients = blockedClients;
  }

  static final CommandSpec CLIENT_GETNAME =
      CommandSpec.connection("CLIENT GETNAME", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs("2.6.9", "O(1)", "Returns the name of the connection.");

  /** Replies with the name that CLIENT SETNAME or HELLO gave the connection, or nil. */
  static void getName(Call call) {
    String name = call.session().name();
    if (name.isEmpty()) {
      call.reply().nil();
    } else {
      call.reply().bulk(name);
    }
  }

  static final CommandSpec CLIENT_SETNAME =
      CommandSpec.connection("CLIENT SETNAME", 3, "connection-name")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .handshake()
          .docs("2.6.9", "O(1)", "Sets the name of the connection.");

  /** Sets the name of the connection for CLIENT LIST and logs; an empty name removes it. */
  static void setName(Call call) {
    call.session().name(name(call.arg(2)));
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_SETINFO =
      CommandSpec.connection("CLIENT SETINFO", 4, "<LIB-NAME libname | LIB-VER libver>")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .handshake()
          .docs("7.2.0", "O(1)", "Sets the name or version of the client library.");

  /**
   * Sets the name or version of the client library, for CLIENT LIST.
   *
   * <p>Checked in this order: the option's name, the characters of its value.
   */
  static void setInfo(Call call) {
    Session session = call.session();
    if (call.argIs(2, "LIB-NAME")) {
      session.libraryName(attribute(call.arg(2), call.arg(3)));
    } else if (call.argIs(2, "LIB-VER")) {
      session.libraryVersion(attribute(call.arg(2), call.arg(3)));
    } else {
      throw CommandError.of("ERR Unrecognized option '" + call.arg(2) + "'");
    }
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_ID =
      CommandSpec.connection("CLIENT ID", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs("5.0.0", "O(1)", "Returns the id of the connection.");

  /** Replies with the id of the connection. Ids increase and are never reused. */
  static void id(Call call) {
    call.reply().integer(call.session().id());
  }

  static final CommandSpec CLIENT_INFO =
      CommandSpec.connection("CLIENT INFO", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .tips("nondeterministic_output")
          .perConnection()
          .docs("6.2.0", "O(1)", "Describes the connection.");

  /** Replies with the connection's line of CLIENT LIST. */
  static void info(Call call) {
    ClientListReply lines = new ClientListReply(call);
    lines.add(call.session());
    lines.end();
  }

  static final CommandSpec CLIENT_GETREDIR =
      CommandSpec.connection("CLIENT GETREDIR", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs(
              "6.0.0",
              "O(1)",
              "Returns the id of the client that receives the invalidation messages of this one.");

  /**
   * Replies with the id of the client that gets the invalidation messages of this one: 0 if they
   * are not redirected, -1 if there are none.
   */
  static void getRedirection(Call call) {
    call.reply().integer(of(call.session().tracking()));
  }

  static long of(@Nullable TrackingState tracking) {
    return tracking == null ? -1 : tracking.mode().redirect();
  }

  static final CommandSpec CLIENT_NO_EVICT =
      CommandSpec.connection("CLIENT NO-EVICT", 3, "<ON | OFF>")
          .admin()
          .perConnection()
          .docs("7.0.0", "O(1)", "Exempts the connection from client eviction.");

  /**
   * Says whether this client may be ended when clients take too much memory (maxmemory-clients).
   */
  static void noEvict(Call call) {
    call.session().noEvict(parse(call, 2));
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_NO_TOUCH =
      CommandSpec.connection("CLIENT NO-TOUCH", 3, "<ON | OFF>")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs(
              "7.2.0",
              "O(1)",
              "Keeps the commands of the connection from updating the access times of keys.");

  /**
   * Keeps the commands of this client from updating the idle time and frequency of keys; TOUCH
   * still does.
   */
  static void noTouch(Call call) {
    call.session().noTouch(parse(call, 2));
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_PAUSE =
      CommandSpec.connection("CLIENT PAUSE", -3, "timeout [WRITE | ALL]")
          .admin()
          .locksAll()
          .docs("3.0.0", "O(1)", "Postpones the commands of all clients for a time.");

  /**
   * Postpones all commands, or those that write, of all clients for a time in milliseconds.
   * Postponed commands then run in their order of arrival. A second CLIENT PAUSE never shortens or
   * weakens the current one.
   *
   * <p>Checked in this order: the number of arguments, the mode, the milliseconds.
   */
  void pause(Call call) {
    if (call.argc() > 4) {
      throw ContainerErrors.arguments(call);
    }
    boolean writesOnly = call.argc() == 4 && call.argIs(3, "WRITE");
    if (call.argc() == 4 && !writesOnly && !call.argIs(3, "ALL")) {
      throw BAD_MODE;
    }
    pausedCommands.begin(call.now() + TimeoutArgument.millisArg(call, 2), writesOnly);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_UNPAUSE =
      CommandSpec.connection("CLIENT UNPAUSE", 2, "")
          .admin()
          .docs("6.2.0", "O(N) for N clients held back", "Ends CLIENT PAUSE.");

  /** Ends CLIENT PAUSE; the postponed commands run. */
  void unpause(Call call) {
    pausedCommands.end();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_REPLY =
      CommandSpec.connection("CLIENT REPLY", 3, "<ON | OFF | SKIP>")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs("3.2.0", "O(1)", "Switches the replies to the connection on or off.");

  /**
   * Switches the replies to this client ON or OFF, or skips the next one (SKIP). Only ON has a
   * reply itself. SKIP has no effect while replies are off.
   */
  static void reply(Call call) {
    Session session = call.session();
    if (call.argIs(2, "ON")) {
      session.replyMode(Session.ReplyMode.ON);
      call.reply().simple(SharedReplies.OK);
    } else if (call.argIs(2, "OFF")) {
      session.replyMode(Session.ReplyMode.OFF);
    } else if (!call.argIs(2, "SKIP")) {
      throw CommandError.SYNTAX;
    } else if (session.replyMode() != Session.ReplyMode.OFF) {
      session.replyMode(Session.ReplyMode.SKIP_NEXT);
    }
  }

  static final CommandSpec CLIENT_UNBLOCK =
      CommandSpec.connection("CLIENT UNBLOCK", -3, "client-id [TIMEOUT | ERROR]")
          .admin()
          .locksAll()
          .docs("5.0.0", "O(1)", "Unblocks a client that a blocking command holds.");

  /**
   * Ends the wait of a client that a blocking command holds: it gets the reply of a timeout or,
   * with ERROR, an error. 1, or 0 if there is no such client or it does not wait.
   *
   * <p>Checked in this order: the number of arguments, TIMEOUT or ERROR, the client's number.
   */
  void unblock(Call call) {
    if (call.argc() > 4) {
      throw ContainerErrors.arguments(call);
    }
    boolean error = call.argc() == 4 && call.argIs(3, "ERROR");
    if (call.argc() == 4 && !error && !call.argIs(3, "TIMEOUT")) {
      throw BAD_REASON;
    }
    Session session = sessionRegistry.find(call.longArg(2));
    Session.BlockingState waiter = session == null ? null : session.waiter();
    boolean ended = session != null && blockedClients.unblock(session, error);
    if (ended && error && waiter instanceof BlockedClient blocked) {
      call.block().countFailure(blocked.command.id(), "UNBLOCKED");
    }
    call.reply().integer(ended ? 1 : 0);
  }

  /**
   * Whether the argument is ON.
   *
   * @throws CommandError {@link CommandError#SYNTAX} if it is neither ON nor OFF
   */
  static boolean parse(Call call, int arg) {
    boolean on = call.argIs(arg, "ON");
    if (!on && !call.argIs(arg, "OFF")) {
      throw CommandError.SYNTAX;
    }
    return on;
  }

  /** A client's name. */
  static String name(Slice text) {
    return check(text, BAD_NAME);
  }

  /** Any other attribute of a client; {@code called} names it in the error. */
  static String attribute(Slice called, Slice text) {
    return check(
        text,
        CommandError.of(
            "ERR " + called + " cannot contain spaces, newlines or special characters."));
  }

  private static String check(Slice text, CommandError otherwise) {
    for (int i = 0; i < text.length(); i++) {
      if (text.byteAt(i) < '!' || text.byteAt(i) > '~') {
        throw otherwise;
      }
    }
    return text.toString();
  }

  static final CommandSpec CLIENT_CAPA =
      CommandSpec.connection("CLIENT CAPA", -3, "capability [capability ...]")
          .flags(
              CommandFlag.ALLOW_BUSY, CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .handshake()
          .docs("8.0.0", "O(1)", "Declares capabilities of this client.");

  /** Accepts any capability, as Valkey does. Its only one, {@code redirect}, concerns replicas. */
  static void declareCapabilities(Call call) {
    call.reply().simple(SharedReplies.OK);
  }
}
