package io.miniredis.standalone;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@link Resharding}. Credentials have the names that redis-cli gives them.
 *
 * @param timeout how long it waits and retries without progress
 * @param login the words of AUTH; empty to send none
 */
record ReshardingOptions(
    boolean drains,
    String node,
    boolean isDryRun,
    Duration timeout,
    List<String> login,
    @Nullable Config tls) {
  private static final long MIN_STALL_MILLIS = 3000;
  private static final String USAGE =
      "usage: mini-redis rebalance|drain HOST:PORT [--dry-run] [--timeout SECONDS] [--user NAME]"
          + " [--tls --cacert FILE [--cert FILE --key FILE]]";

  /**
   * Reads the name of a program and its arguments.
   *
   * @throws IllegalArgumentException if they are invalid
   */
  static ReshardingOptions parse(List<String> words, Map<String, String> environment) {
    Map<String, String> given = new HashMap<>();
    List<String> nodes = new ArrayList<>();
    for (Iterator<String> each = words.listIterator(1); each.hasNext(); ) {
      String word = each.next();
      if (word.matches("--(dry-run|tls)")) {
        given.put(word, "");
      } else if (word.matches("--(timeout|user|cacert|cert|key)") && each.hasNext()) {
        given.put(word, each.next());
      } else {
        nodes.add(word);
      }
    }
    String seconds = given.getOrDefault("--timeout", "60");
    if (nodes.size() != 1 || !nodes.get(0).matches("[^-].*:\\d+") || !seconds.matches("\\d{1,9}")) {
      throw new IllegalArgumentException(USAGE);
    }
    return new ReshardingOptions(
        words.get(0).equals("drain"),
        nodes.get(0),
        given.containsKey("--dry-run"),
        Duration.ofSeconds(Long.parseLong(seconds)),
        login(given.get("--user"), environment.get("REDISCLI_AUTH")),
        tls(given));
  }

  /** How long a reply or a batch may take: the timeout, but enough for a healthy node. */
  long stallMillis() {
    return Math.max(timeout.toMillis(), MIN_STALL_MILLIS);
  }

  private static List<String> login(@Nullable String user, @Nullable String password) {
    return user == null && password == null
        ? List.of()
        : List.of("AUTH", user == null ? "default" : user, password == null ? "" : password);
  }

  private static @Nullable Config tls(Map<String, String> given) {
    String authorities = given.get("--cacert");
    String certificate = given.get("--cert");
    String key = given.get("--key");
    if (!given.containsKey("--tls") && authorities == null && certificate == null && key == null) {
      return null;
    }
    if (!given.containsKey("--tls")
        || authorities == null
        || (certificate == null) != (key == null)) {
      throw new IllegalArgumentException(USAGE);
    }
    Config config = new Config();
    config.put(Settings.TLS_CA_CERT_FILE, authorities);
    if (certificate != null && key != null) {
      config.put(Settings.TLS_CERT_FILE, certificate);
      config.put(Settings.TLS_KEY_FILE, key);
    } else {
      config.put(
          Settings.TLS_SELF_SIGNED,
          true); // a context needs a certificate, which no server asks for
    }
    return config;
  }
}
