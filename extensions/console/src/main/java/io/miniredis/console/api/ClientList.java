package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The clients of a node, from CLIENT LIST, without the connections of the console's views. */
final class ClientList {
  private static final int MAX_LISTED = 200;
  private static final Set<String> TEXTS = Set.of("addr", "name", "user", "lib-name", "cmd");
  private static final Set<String> OTHERS =
      Set.of("id", "flags", "db", "age", "idle", "tot-cmds", "tot-mem", "omem");

  private ClientList() {}

  /**
   * Replies with the clients of {@code node} that contain {@code text}: those with the highest
   * value of the field {@code order}.
   */
  static void reply(UserRequest request) throws IOException {
    String node = request.chooseNode();
    RespValue list = request.tryToRun("CLIENT", "LIST");
    if (list == null) {
      throw new Refusal(403, "This user may not run CLIENT LIST.");
    }
    String text = lower(request.parameters().text("text"));
    String order = request.parameters().text("order");
    List<Map<String, String>> found =
        lines(list)
            .map(ClientList::fields)
            .filter(client -> !ViewAddress.matches(client.getOrDefault("addr", "")))
            .filter(
                client ->
                    TEXTS.stream()
                        .anyMatch(name -> lower(client.getOrDefault(name, "")).contains(text)))
            .sorted(Comparator.comparingLong(client -> -number(client.getOrDefault(order, ""))))
            .toList();
    request
        .exchange()
        .reply(
            Map.of(
                "node",
                node,
                "total",
                found.size(),
                "isCut",
                list.omitted() > 0,
                "clients",
                found.subList(0, Math.min(found.size(), MAX_LISTED))));
  }

  /** The whole lines of a reply that may be cut. */
  private static Stream<String> lines(RespValue list) {
    return list.text().substring(0, list.text().lastIndexOf('\n') + 1).lines();
  }

  private static Map<String, String> fields(String line) {
    Map<String, String> fields = new HashMap<>();
    for (String pair : line.replaceFirst("^txt:", "").split(" ")) {
      String[] field = pair.split("=", 2);
      if (field.length == 2 && (TEXTS.contains(field[0]) || OTHERS.contains(field[0]))) {
        fields.put(field[0], field[1]);
      }
    }
    return fields;
  }

  private static long number(String text) {
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
