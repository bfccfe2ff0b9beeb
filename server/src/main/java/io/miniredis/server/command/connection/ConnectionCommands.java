package io.miniredis.server.command.connection;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.acl.Users;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import java.util.List;

/** The connection commands. */
public final class ConnectionCommands {
  private final Users users;
  private final WatchedKeys watchedKeys;
  private final ClientSideCaching clientSideCaching;
  private final CurrentMode cluster;

  private ConnectionCommands(
      Users users,
      WatchedKeys watchedKeys,
      ClientSideCaching clientSideCaching,
      CurrentMode cluster) {
    this.users = users;
    this.watchedKeys = watchedKeys;
    this.clientSideCaching = clientSideCaching;
    this.cluster = cluster;
  }

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    ConnectionCommands connectionCommands =
        new ConnectionCommands(
            engine.users(), engine.watchedKeys(), engine.clientSideCaching(), server.cluster());
    ClientSubcommands clientSubcommands =
        new ClientSubcommands(
            engine.sessionRegistry(), engine.pausedCommands(), engine.blockedClients());
    return List.of(
        command(Auth.AUTH, new Auth(engine.access(), engine.users(), server.cluster())),
        container(
            CommandGroup.CONNECTION,
            "CLIENT",
            "2.4.0",
            "Commands about connections.",
            command(ClientTrackingSubcommands.CLIENT_CACHING, ClientTrackingSubcommands::caching),
            command(ClientSubcommands.CLIENT_GETNAME, ClientSubcommands::getName),
            command(ClientSubcommands.CLIENT_CAPA, ClientSubcommands::declareCapabilities),
            command(ClientSubcommands.CLIENT_GETREDIR, ClientSubcommands::getRedirection),
            help(CommandSpec.connection("CLIENT HELP", 2, ""), "5.0.0"),
            command(ClientSubcommands.CLIENT_ID, ClientSubcommands::id),
            command(ClientSubcommands.CLIENT_INFO, ClientSubcommands::info),
            command(
                ClientKill.CLIENT_KILL, new ClientKill(engine.users(), engine.sessionRegistry())),
            command(ClientList.CLIENT_LIST, new ClientList(engine.sessionRegistry())),
            command(ClientSubcommands.CLIENT_NO_EVICT, ClientSubcommands::noEvict),
            command(ClientSubcommands.CLIENT_NO_TOUCH, ClientSubcommands::noTouch),
            command(ClientSubcommands.CLIENT_PAUSE, clientSubcommands::pause),
            command(ClientSubcommands.CLIENT_REPLY, ClientSubcommands::reply),
            command(ClientSubcommands.CLIENT_SETINFO, ClientSubcommands::setInfo),
            command(ClientSubcommands.CLIENT_SETNAME, ClientSubcommands::setName),
            command(
                ClientTrackingSubcommands.CLIENT_TRACKING,
                new ClientTrackingSubcommands(engine.sessionRegistry(), engine.clientSideCaching())
                    ::tracking),
            command(ClientTrackingSubcommands.CLIENT_TRACKINGINFO, ClientTrackingSubcommands::info),
            command(ClientSubcommands.CLIENT_UNBLOCK, clientSubcommands::unblock),
            command(ClientSubcommands.CLIENT_UNPAUSE, clientSubcommands::unpause)),
        command(ECHO, ConnectionCommands::echo),
        command(Hello.HELLO, new Hello(engine.access(), engine.users(), server.cluster())),
        command(PING, ConnectionCommands::ping),
        command(QUIT, ConnectionCommands::quit),
        command(RESET, connectionCommands::reset),
        command(SELECT, connectionCommands::select));
  }

  static final CommandSpec ECHO =
      CommandSpec.connection("ECHO", 2, "message")
          .flags(CommandFlag.FAST, CommandFlag.LOADING, CommandFlag.STALE)
          .docs("1.0.0", "O(1)", "Returns the given message.");

  /** Replies with its argument. */
  static void echo(Call call) {
    call.reply(call.arg(1));
  }

  static final CommandSpec PING =
      CommandSpec.connection("PING", -1, "[message]")
          .flags(CommandFlag.FAST)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .allowedToListeners()
          .refusedOnMisconf()
          .docs("1.0.0", "O(1)", "Returns PONG, or the given message.");

  /**
   * Replies PONG, or echoes its argument. A subscribed RESP2 client gets an array in the form of a
   * message.
   */
  static void ping(Call call) {
    if (call.argc() > 2) {
      throw CommandError.arity(call.spec());
    }
    if (call.session().isListening()) {
      call.reply().array(2);
      call.reply().bulk("pong");
      replyMessage(call);
    } else if (call.argc() == 1) {
      call.reply().simple(SharedReplies.PONG);
    } else {
      replyMessage(call);
    }
  }

  private static void replyMessage(Call call) {
    if (call.argc() == 1) {
      call.reply().bulk("");
    } else {
      call.reply(call.arg(1));
    }
  }

  static final CommandSpec QUIT =
      CommandSpec.connection("QUIT", -1, "")
          .flags(
              CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NO_AUTH, CommandFlag.NOSCRIPT)
          .anytime()
          .allowedToListeners()
          .deprecated("7.2.0", "closing the connection")
          .neverQueued()
          .perConnection()
          .docs("1.0.0", "O(1)", "Closes the connection.");

  /** Replies OK and closes the connection; later commands of the client are not executed. */
  static void quit(Call call) {
    call.reply().simple(SharedReplies.OK);
    call.session().closeAfterReply();
  }

  static final CommandSpec RESET =
      CommandSpec.connection("RESET", 1, "")
          .flags(
              CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NO_AUTH, CommandFlag.NOSCRIPT)
          .anytime()
          .allowedToListeners()
          .neverQueued()
          .perConnection()
          .docs("6.2.0", "O(1)", "Resets the connection to the state of a new one.");

  /**
   * Puts the connection into the state of a new one: database 0, RESP2, no name, every reply sent,
   * the default user, no subscription, no tracking. The name and version of the client library
   * stay.
   */
  void reset(Call call) {
    watchedKeys.discard(call.session());
    clientSideCaching.stop(call.session());
    call.messages().deliverMail();
    call.session().reset(users);
    call.reply().protocol(call.session().protocol());
    call.reply().simple(SharedReplies.RESET);
  }

  static final CommandSpec SELECT =
      CommandSpec.connection("SELECT", 2, "index")
          .flags(CommandFlag.FAST, CommandFlag.LOADING, CommandFlag.STALE)
          .handshake()
          .docs("1.0.0", "O(1)", "Selects the database of the connection.");

  /** Selects the database of this client. */
  void select(Call call) {
    if (call.intArg(1) != 0) {
      cluster.get().refuseWithSlots("ERR SELECT is not allowed in cluster mode");
    }
    call.session().database(call.databaseArg(1));
    call.reply().simple(SharedReplies.OK);
  }
}
