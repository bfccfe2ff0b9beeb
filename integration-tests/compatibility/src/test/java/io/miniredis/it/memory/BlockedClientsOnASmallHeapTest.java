package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Hundreds of clients wait on large values, with every blocking command. The heap has no room for a
 * copy for each of them, neither while they wait nor in their replies.
 */
@Tag("slow")
class BlockedClientsOnASmallHeapTest {
  private static final int CLIENTS = 200;
  private static final int TIMEOUT_MILLIS = 50;
  private static final Pattern AT_TIMEOUT =
      Pattern.compile("\\*?nil|:0|\\[:[01] :0]|\\[\\[:\\d+ \\S+]]");
  private static final Pattern BLOCK_OPTION =
      Pattern.compile("type (?!pure-token)\\S+ (display_text \\S+ )?token BLOCK\\b");

  /** {@code $s} is the timeout in seconds, and {@code $ms} in milliseconds. */
  private static final List<String> WAITS =
      List.of(
          "BLPOP none $s",
          "BRPOP none $s",
          "BLMPOP $s 1 none LEFT",
          "BLMOVE none list LEFT LEFT $s",
          "BRPOPLPUSH none list $s",
          "BLMOVEM list none LEFT LEFT $s EXACTLY 1000 BULK",
          "BZPOPMIN none $s",
          "BZPOPMAX none $s",
          "BZMPOP $s 1 none MIN",
          "BZMOVE none sorted MIN $s",
          "XREAD BLOCK $ms STREAMS stream $",
          "XREADGROUP GROUP g c BLOCK $ms STREAMS stream >",
          "WAIT 1 $ms",
          "WAITAOF 0 1 $ms",
          "Q.GET queue TIMEOUT $ms",
          "Q.PUT queue job TIMEOUT $ms",
          "Q.MPUT queue TIMEOUT $ms VALUES 1 job",
          "Q.JOIN queue TIMEOUT $ms",
          "Q.RESULT queue 1 TIMEOUT $ms",
          "Q.FOLLOW queue 1 0 TIMEOUT $ms",
          "TS.READ chunks + BLOCK $ms 2");

  @TempDir private static Path directory;
  private static LaunchedServer server;
  private static TestClient other;
  private static final List<TestClient> waiters = new ArrayList<>();

  @BeforeAll
  static void storeLargeValues() throws IOException {
    LaunchedServer.install(directory);
    server = new LaunchedServer(directory, directory, "-Xmx48m", false).start();
    other = server.client();
    String large = "x".repeat(1 << 20);
    other.call("RPUSH", "list", large);
    other.call("ZADD", "sorted", 1, large);
    other.call("XADD", "stream", "*", "field", large);
    other.call("XGROUP", "CREATE", "stream", "g", "$");
    other.call("Q.CREATE", "queue", "MAXSIZE", 1);
    other.call("Q.PUT", "queue", large);
    other.call("Q.PAUSE", "queue");
    other.call("TS.CREATE", "chunks", "ENCODING", "UNCOMPRESSED", "CHUNK_SIZE", 48);
    addSamples("chunks", 30_000);
    Stream.generate(server::client).limit(CLIENTS).forEach(waiters::add);
  }

  private static void addSamples(String key, int count) {
    for (int first = 0; first < count; first += 1000) {
      List<Object> command = new ArrayList<>(List.of("TS.MADD"));
      for (int time = first; time < first + 1000; time++) {
        command.addAll(List.of(key, 1_000_000_000_000L + time, "1.2345678901234567e300"));
      }
      other.call(command.toArray());
    }
  }

  @AfterAll
  static void close() {
    waiters.forEach(TestClient::close);
    other.close();
    server.close();
  }

  static List<String> waits() {
    return WAITS;
  }

  /** A command blocks if it has that flag, or an option BLOCK with a value. */
  @Test
  void everyBlockingCommandHasACase() {
    List<String> blocking = new ArrayList<>();
    for (Object row : (List<?>) other.call("COMMAND")) {
      String name = (String) ((List<?>) row).get(0);
      if (((List<?>) ((List<?>) row).get(2)).contains("blocking")
          || BLOCK_OPTION.matcher(other.send("COMMAND", "DOCS", name)).find()) {
        blocking.add(name.toUpperCase(Locale.ROOT));
      }
    }
    assertThat(WAITS.stream().map(wait -> wait.split(" ", 2)[0]))
        .containsExactlyInAnyOrderElementsOf(blocking);
  }

  @ParameterizedTest
  @MethodSource("waits")
  void theirWaitsEndWhileAnotherClientIsServed(String command) {
    waiters.forEach(waiter -> waiter.write(withTimeout(command, TIMEOUT_MILLIS)));
    assertOtherIsServed();
    assertThat(waiters.stream().map(TestClient::read)).allMatch(AT_TIMEOUT.asMatchPredicate());

    assertThat(blockAndUnblock(waiters, command)).allMatch(AT_TIMEOUT.asMatchPredicate());
    server.assertHealthy();
  }

  @Test
  void aReplyThatIsTooLargeIsRefusedAtATimeoutToo() {
    other.call("TS.CREATE", "samples");
    addSamples("samples", 500_000);
    String refusal = other.send("TS.READ", "samples", "-");
    assertThat(refusal).startsWith("-OOM");

    String command = "TS.READ samples - BLOCK $ms 1000000000";
    assertThat(other.send(withTimeout(command, 1))).startsWith("-OOM");
    assertThat(blockAndUnblock(waiters.subList(0, 1), command).get(0)).startsWith("-OOM");
    server.assertHealthy();
  }

  private static List<String> blockAndUnblock(List<TestClient> clients, String command) {
    List<Object> ids = clients.stream().map(client -> client.call("CLIENT", "ID")).toList();
    clients.forEach(client -> client.write(withTimeout(command, 0)));
    String blocked = "blocked_clients:" + clients.size() + "\r";
    Await.until("all wait", () -> other.send("INFO", "clients").contains(blocked));
    assertOtherIsServed();
    ids.forEach(id -> assertThat(other.call("CLIENT", "UNBLOCK", id)).isEqualTo(1L));
    return clients.stream().map(TestClient::read).toList();
  }

  private static void assertOtherIsServed() {
    assertThat(other.pipeline("SET k v", "GET k")).containsExactly("+OK", "v");
  }

  private static String[] withTimeout(String command, int millis) {
    return command.replace("$ms", "" + millis).replace("$s", "" + millis / 1000.0).split(" ", -1);
  }
}
