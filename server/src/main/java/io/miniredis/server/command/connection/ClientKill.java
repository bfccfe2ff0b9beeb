package io.miniredis.server.command.connection;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.acl.Users;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.client.SessionTermination;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Disconnects the client with an address (reply OK), or all clients that match every filter (reply:
 * their number). Unsent replies are dropped, except the reply to a client that kills itself.
 * Outside of a transaction the reply waits for the event loops of the killed clients: after it
 * their sockets are closed.
 *
 * <p>Checked: each filter's name and value in turn.
 */
final class ClientKill implements Command {
  private static final CommandError NO_SUCH_CLIENT = CommandError.of("ERR No such client");

  private final Users users;
  private final SessionRegistry sessionRegistry;

  ClientKill(Users users, SessionRegistry sessionRegistry) {
    this.users = users;
    this.sessionRegistry = sessionRegistry;
  }

  static final CommandSpec CLIENT_KILL =
      CommandSpec.connection(
              "CLIENT KILL",
              -3,
              "<ip:port | [ID client-id] [TYPE <NORMAL | MASTER | REPLICA | PUBSUB>]"
                  + " [USER username] [ADDR ip:port] [LADDR ip:port] [SKIPME <YES | NO>]"
                  + " [MAXAGE maxage]>")
          .admin()
          .docs("2.4.0", "O(N) for N connections", "Closes connections.");

  @Override
  public void execute(Call call) {
    boolean filtered = call.argc() > 3;
    if (call.isResumed()) {
      answer(call, filtered, call.offloaded());
      return;
    }
    ClientFilter filter =
        filtered ? ClientFilter.parse(call, 2, users) : ClientFilter.from(call.arg(2), users);
    SessionTermination termination = sessionRegistry.sessionTermination();
    boolean itself = false;
    for (Session session : sessionRegistry.all()) {
      if (!filter.matches(session, call)) {
        continue;
      }
      if (session == call.session()) {
        itself = true;
      } else {
        termination.kill(session);
      }
    }
    Victims victims = new Victims(termination, itself);
    boolean isOver = termination.isOver() || call.isNested();
    answer(call, filtered, isOver ? victims : call.offload(victims::await));
  }

  private record Victims(SessionTermination others, boolean itself) {
    Victims await() throws InterruptedException {
      others.await();
      return this;
    }
  }

  private static void answer(Call call, boolean filtered, Victims victims) {
    int killed = victims.others.killed();
    if (victims.itself) {
      call.session().closeAfterReply(); // otherwise this reply would be dropped
      killed++;
    }
    if (filtered) {
      call.reply().integer(killed);
    } else if (killed > 0) {
      call.reply().simple(SharedReplies.OK);
    } else {
      throw NO_SUCH_CLIENT;
    }
  }
}
