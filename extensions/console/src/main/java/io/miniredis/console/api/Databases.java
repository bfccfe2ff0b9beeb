package io.miniredis.console.api;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Lists the databases. INFO ignores key patterns, so only a user without any gets its counts. */
final class Databases {
  private static final Pattern KEYS = Pattern.compile("(?m)^db(\\d+):keys=(\\d+)");
  private static final String DEFAULT_COUNT = "16";

  private Databases() {}

  /**
   * Replies with their {@code count}, and with the number of {@code keys} of those that have any.
   */
  static void reply(UserRequest request) throws IOException {
    Map<String, Long> keys = new HashMap<>();
    List<String> info = List.of("INFO", "keyspace");
    if (request.permissions().mayReadAllKeys() && request.permissions().mayRun(info)) {
      for (RespValue shard : request.client().callOnEachShard(info)) {
        KEYS.matcher(shard.text())
            .results()
            .forEach(db -> keys.merge(db.group(1), Long.parseLong(db.group(2)), Long::sum));
      }
    }
    if (!request.client().missingShards().isEmpty()) {
      keys.clear(); // no count is better than a part of it
    }
    request.exchange().reply(Map.of("count", count(request), "keys", keys));
  }

  private static long count(UserRequest request) throws IOException {
    if (!request.permissions().mayRun(List.of("SELECT", "1"))) {
      return 1;
    }
    RespValue setting = request.tryToRun("CONFIG", "GET", "databases");
    return Long.parseLong(setting == null ? DEFAULT_COUNT : setting.get(1).text());
  }
}
