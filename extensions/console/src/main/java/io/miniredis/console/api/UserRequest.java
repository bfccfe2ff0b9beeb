package io.miniredis.console.api;

import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import io.miniredis.server.console.ConsolePermissions;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of a user who has signed in, with the connection that runs its commands. */
record UserRequest(
    Exchange exchange,
    Parameters parameters,
    RoutingClient client,
    ConsolePermissions permissions) {

  /** Sends the commands without keys to the parameter {@code node}, if any. Returns their node. */
  String chooseNode() throws IOException {
    if (parameters.has("node")) {
      client.moveHome(parameters.text("node"));
    }
    return client.homeNode();
  }

  /** Refuses the request unless the user may run a command. This spares ACL LOG an entry. */
  void requirePermission(String... command) {
    if (!permissions.mayRun(List.of(command))) {
      throw new Refusal(403, "This user may not run " + command[0] + ".");
    }
  }

  /**
   * Runs a command if the user may. Returns null if it is forbidden, or if the server lacks it, as
   * after {@code rename-command}. Any other error refuses the request.
   */
  @Nullable RespValue tryToRun(String... command) throws IOException {
    RespValue reply = permissions.mayRun(List.of(command)) ? client.call(List.of(command)) : null;
    if (reply == null || (reply.isError() && reply.text().matches("(NOPERM|ERR unknown) .*"))) {
      return null;
    }
    return reply.orRefuse();
  }
}
