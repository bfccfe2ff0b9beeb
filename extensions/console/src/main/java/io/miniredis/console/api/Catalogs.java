package io.miniredis.console.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.console.ConsolePermissions;
import io.miniredis.server.value.bytes.Case;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists the queues and the indexes that a user may read. */
final class Catalogs {
  private static final int MAX_LISTED = 200;

  private Catalogs() {}

  /**
   * Replies with the {@code total} of the queues whose name contains {@code text} in any case, and
   * Q.INFO of the first ones. The names come from the server's own list, since SCAN would visit
   * every key.
   */
  static void queues(UserRequest request) throws IOException {
    ConsolePermissions permissions = request.permissions();
    List<String> read = List.of("INFO", "keyspace");
    if (!permissions.mayRun(List.of("INFO"))) {
      request.requirePermission("SCAN", "0");
      read = List.of("SCAN", "0", "COUNT", "1");
    }
    String text = inLowerCase(request.parameters().text("text"));
    List<String> names =
        request.client().queueNames(read).stream()
            .filter(name ->
                inLowerCase(name).contains(text)
                    && permissions.mayRead(name)
                    && permissions.mayRun(List.of("Q.INFO", name)))
            .sorted()
            .toList();
    request
        .exchange()
        .reply(
            Map.of(
                "total",
                names.size(),
                "queues",
                describe(request, "Q.INFO", names.stream().limit(MAX_LISTED).toList()),
                "missing",
                request.client().missingShards()));
  }

  private static String inLowerCase(String bytes) {
    return Case.lower(new String(bytes.getBytes(ISO_8859_1), UTF_8));
  }

  /** Replies with FT.INFO of the indexes. That command checks their prefixes against the ACL. */
  static void indexes(UserRequest request) throws IOException {
    RespValue names = request.tryToRun("FT._LIST");
    request
        .exchange()
        .reply(
            names == null
                ? Map.of()
                : Map.of(
                    "indexes",
                    describe(request, "FT.INFO", names.texts().stream().sorted().toList())));
  }

  private static List<Object> describe(UserRequest request, String command, List<String> names)
      throws IOException {
    List<RespValue> replies =
        request.client().pipeline(names.stream().map(name -> List.of(command, name)).toList());
    List<Object> described = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      RespValue reply = replies.get(i);
      if (reply.isError() && isFailure(request, reply)) {
        reply.orRefuse();
      }
      if (!reply.isError()
          && LinkedKeys.hide(request.permissions(), List.of(command), reply)
              instanceof Map<?, ?> info) {
        described.add(Map.of("name", names.get(i), "info", info));
      }
    }
    return described;
  }

  /**
   * No failure: it is forbidden, it is gone since it was listed, or its shard is named as missing.
   */
  private static boolean isFailure(UserRequest request, RespValue error) {
    return error.isUnavailable()
        ? request.client().missingShards().isEmpty()
        : !error
            .text()
            .matches("(NOPERM|NOQUEUE|WRONGTYPE) .*|.*Index not found.*|Unknown [Ii]ndex name");
  }
}
