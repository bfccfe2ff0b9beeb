package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The slow log of a node. SLOWLOG ignores key patterns, so its entries are filtered. */
final class SlowCommands {
  private SlowCommands() {}

  /** Replies with the whole log of {@code node}, the newest entry first. */
  static void reply(UserRequest request) throws IOException {
    String node = request.chooseNode();
    RespValue log = request.tryToRun("SLOWLOG", "GET", "-1");
    if (log == null) {
      throw new Refusal(403, "This user may not run SLOWLOG GET.");
    }
    request
        .exchange()
        .reply(Map.of("node", node, "entries", visible(request, log), "omitted", log.omitted()));
  }

  /** The entries of a reply that the user may observe, without those of the console's views. */
  static List<?> visible(UserRequest request, RespValue log) {
    return log.elements().stream()
        .filter(entry ->
            entry.omitted() == 0
                && !ViewAddress.matches(entry.get(4).text())
                && request.permissions().mayObserve(entry.get(3).texts()))
        .map(entry ->
            Map.of(
                "time", entry.get(1).number(),
                "micros", entry.get(2).number(),
                "command", entry.get(3).texts(),
                "address", entry.get(4).text(),
                "name", entry.get(5).text()))
        .toList();
  }
}
