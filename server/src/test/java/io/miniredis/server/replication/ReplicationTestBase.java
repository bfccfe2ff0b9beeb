package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.SkippingScheduler;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Starts servers and clients for a test, and closes them after it. */
abstract class ReplicationTestBase {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final SkippingScheduler scheduler = new SkippingScheduler(true);

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  /** A builder with lines of redis.conf. */
  static MiniRedis.Builder builder(String... settings) {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("io-threads", "2").config("enable-debug-command", "yes");
    for (String line : settings) {
      String[] words = line.split(" ");
      builder.config(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
    return builder;
  }

  MiniRedis server(String... settings) {
    return closing(EngineAccess.scheduler(builder(settings), scheduler).start());
  }

  /** Advances the ticker of each {@link #server}. */
  void skipTime(Duration time) {
    scheduler.skip(time);
  }

  /** Skips time, a minute at a time, until a timeout has had its effect. */
  void skipTimeUntil(String description, BooleanSupplier condition) {
    Await.until(
        description,
        () -> {
          skipTime(Duration.ofMinutes(1));
          return condition.getAsBoolean();
        });
  }

  MiniRedis replicaOf(MiniRedis master, String... settings) {
    return closing(builder(settings).replicaOf(master).start());
  }

  TestClient client(MiniRedis server) {
    return closing(new TestClient(server.port()));
  }

  /** Runs commands whose words have no blanks, and returns the last reply. */
  static String run(MiniRedis server, String... commands) {
    try (TestClient client = new TestClient(server.port())) {
      return client.pipeline(commands).get(commands.length - 1);
    }
  }

  /** A field of INFO; empty if it is missing. */
  static String info(MiniRedis server, String field) {
    Matcher line =
        Pattern.compile("(?m)^" + field + ":(.*)$")
            .matcher(String.valueOf(server.execute("INFO").text()));
    return line.find() ? line.group(1) : "";
  }

  static void awaitInfo(MiniRedis server, String field, String value) {
    Await.patiently(field + " is " + value, () -> info(server, field).equals(value));
  }

  static void awaitInStep(MiniRedis replica, MiniRedis master) {
    Await.patiently(
        "the replica is in step",
        () ->
            info(replica, "master_link_status").equals("up")
                && Stream.of("master_replid", "master_repl_offset")
                    .allMatch(field -> info(replica, field).equals(info(master, field))));
    assertThat(digest(replica)).isEqualTo(digest(master));
  }

  static String digest(MiniRedis server) {
    return server.execute("DEBUG", "DIGEST").toString();
  }

  /** Waits for warnings, and returns all since the last call. */
  static List<String> awaitWarnings() {
    List<String> lines = new ArrayList<>();
    Await.patiently("a warning", () -> lines.addAll(TestLogs.takeWarnings()));
    return lines;
  }
}
