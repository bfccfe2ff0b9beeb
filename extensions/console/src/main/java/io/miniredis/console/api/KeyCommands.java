package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import io.miniredis.server.console.ConsolePermissions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that a view sends for the key that it shows. */
final class KeyCommands {
  /**
   * The beginnings of the views' commands that have no key. FT.SEARCH checks the index's prefixes.
   */
  private static final List<List<String>> WITHOUT_KEYS =
      List.of(List.of("FT.SEARCH"), List.of("COMMAND", "DOCS"), List.of("CONFIG", "SET"));

  private static final int MAX_ATTEMPTS = 100;

  private KeyCommands() {}

  /** Runs {@code commands}, and replies with their replies. */
  static void run(UserRequest request) throws IOException {
    List<List<String>> commands = request.parameters().commands("commands");
    commands.forEach(command -> check(request, command));
    request.exchange().reply(plain(request, commands, request.client().pipeline(commands)));
  }

  /**
   * Replies for each of {@code commands} whether the user may run it; with {@code onAnyKey}, on
   * some key.
   */
  static void may(UserRequest request) throws IOException {
    ConsolePermissions permissions = request.permissions();
    request
        .exchange()
        .reply(
            request.parameters().commands("commands").stream()
                .map(
                    request.parameters().isTrue("onAnyKey")
                        ? permissions::mayWriteSomeKey
                        : permissions::mayRun)
                .toList());
  }

  /**
   * Runs {@code commands} in a transaction, but only while the commands {@code reads} still reply
   * {@code expected}. So an edit never overwrites a change that its author has not seen. A write to
   * another part of the key aborts the transaction too, so it is tried again.
   */
  static void change(UserRequest request) throws IOException {
    Parameters parameters = request.parameters();
    List<List<String>> reads = parameters.commands("reads");
    List<List<String>> commands = parameters.commands("commands");
    reads.forEach(command -> check(request, command));
    commands.forEach(command -> check(request, command));
    List<List<String>> withExec = new ArrayList<>(commands);
    withExec.add(List.of("EXEC"));
    RoutingClient client = request.client();
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      client.require("WATCH", parameters.text("key"));
      List<RespValue> current = client.pipeline(reads);
      current.stream()
          .filter(reply -> !reply.text().contains("WRONGTYPE"))
          .forEach(RespValue::orRefuse);
      if (!plain(request, reads, current).equals(parameters.any("expected"))) {
        request.exchange().reply(Map.of("conflict", true));
        return;
      }
      client.require("MULTI");
      List<RespValue> replies = client.pipeline(withExec);
      replies.forEach(RespValue::orRefuse);
      RespValue results = replies.get(commands.size());
      if (!results.isNil()) {
        request
            .exchange()
            .reply(
                Map.of("conflict", false, "replies", plain(request, commands, results.elements())));
        return;
      }
    }
    throw new Refusal(
        409,
        "Nothing was changed: other clients write to this key without a pause. Try again, or use the command line.");
  }

  /** KEYS, DBSIZE and many others ignore key patterns. The server refuses a forbidden command. */
  private static void check(UserRequest request, List<String> command) {
    if (SignInThrottle.userTriedBy(command) != null) {
      throw new Refusal(400, "A view cannot change its user.");
    }
    ConsolePermissions permissions = request.permissions();
    if (!permissions.mayObserve(command)
        && permissions.mayRun(command)
        && WITHOUT_KEYS.stream()
            .noneMatch(start -> Collections.indexOfSubList(command, start) == 0)) {
      throw new Refusal(
          403, "A view runs only commands on keys that this user may read. Use the command line.");
    }
  }

  private static List<@Nullable Object> plain(
      UserRequest request, List<List<String>> commands, List<RespValue> replies) {
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = 0; i < Math.min(commands.size(), replies.size()); i++) {
      values.add(LinkedKeys.hide(request.permissions(), commands.get(i), replies.get(i)));
    }
    return values;
  }
}
