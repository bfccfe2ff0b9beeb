package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import io.miniredis.server.engine.clock.Ticker;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The clients of a node, from CLIENT LIST, without the connections of the console's views. */
final class ClientList {
  private static final int MAX_LISTED = 200;
  private static final String RATE = "rate";
  private static final long SAMPLE_MILLIS = 1000;
  private static final int BYTES_PER_COUNT = 128;
  private static final Set<String> TEXTS = Set.of("addr", "name", "user", "lib-name", "cmd");
  private static final Set<String> OTHERS =
      Set.of("id", "flags", "db", "age", "idle", "tot-cmds", "tot-mem", "omem");

  private ClientList() {}

  /**
   * Replies with the clients of {@code node} that contain {@code text}: those with the highest
   * value of the field {@code order}. The order {@code rate} adds that field: the commands per
   * second between two lists.
   */
  static void reply(UserRequest request) throws IOException {
    String node = request.chooseNode();
    String text = lower(request.parameters().text("text"));
    String order = request.parameters().text("order");
    UnaryOperator<Map<String, String>> withRate =
        order.equals(RATE) ? measureRates(request) : UnaryOperator.identity();
    RespValue list = list(request);
    List<Map<String, String>> found =
        lines(list)
            .map(ClientList::fields)
            .filter(client -> !ViewAddress.matches(client.getOrDefault("addr", "")))
            .filter(client ->
                TEXTS.stream()
                    .anyMatch(name -> lower(client.getOrDefault(name, "")).contains(text)))
            .map(withRate)
            .sorted(descending(order).thenComparing(descending("tot-cmds")))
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

  private static RespValue list(UserRequest request) throws IOException {
    RespValue list = request.tryToRun("CLIENT", "LIST");
    if (list == null) {
      throw new Refusal(403, "This user may not run CLIENT LIST.");
    }
    return list;
  }

  /** Counts the commands of each client, and waits. The result adds the rate since then. */
  private static UnaryOperator<Map<String, String>> measureRates(UserRequest request)
      throws IOException {
    Ticker ticker = request.exchange().ticker();
    long begin = ticker.nanos();
    Map<Long, Long> before = new HashMap<>();
    lines(list(request))
        .map(ClientList::fields)
        .forEach(client -> before.put(number(client, "id"), number(client, "tot-cmds")));
    request.exchange().memory().newShare().resize((long) BYTES_PER_COUNT * before.size());
    request.client().poll(SAMPLE_MILLIS); // no message comes, so it only waits
    long millis = Math.max(SAMPLE_MILLIS, TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - begin));
    return client -> {
      long commands = number(client, "tot-cmds") - before.getOrDefault(number(client, "id"), 0L);
      client.put(RATE, Long.toString(Math.round(1000.0 * commands / millis)));
      return client;
    };
  }

  private static Comparator<Map<String, String>> descending(String field) {
    return Comparator.comparingLong(client -> -number(client, field));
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

  private static long number(Map<String, String> client, String field) {
    String text = client.getOrDefault(field, "");
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
