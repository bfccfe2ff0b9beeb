package io.miniredis.server.engine.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A command with a large input and a small result needs little memory. Each command of {@code
 * small-results.txt} runs alone, in a transaction and in a script, on a server that is 80% full and
 * has a replica. A server with room is the oracle. The test is in this module, which has all
 * commands.
 */
@Tag("slow")
class SmallResultsTest {
  /** The commands whose result is as large as their input. */
  private static final Set<String> LARGE_RESULTS =
      Set.of(
          "APPEND",
          "BF.LOADCHUNK",
          "BITOP",
          "CF.LOADCHUNK",
          "COPY",
          "DUMP",
          "FUNCTION RESTORE",
          "MIGRATE",
          "RESTORE",
          "RESTORE-ASKING",
          "SUNION",
          "ZUNION");

  private static final int MB = 1 << 20;
  private static final int HEAP = 16 * MB; // 12 for data
  private static final int INPUT = 7 * MB; // more than is free with the working memory
  private static final Pattern REPEAT = Pattern.compile("(\\d+)<([^>]*)>");
  private static final Pattern DELIVERY = Pattern.compile("(?<= :1 :)(\\d+)(?=]])");
  private static final String EVAL = "EVAL return␣redis.pcall(unpack(ARGV)) 0 ";

  private final Map<TestClient, String> deliveries = new HashMap<>();
  private int repetitions;

  @RegisterExtension final TestServer roomy = newServer(16 * HEAP);
  @RegisterExtension final TestServer master = newServer(HEAP);
  @RegisterExtension final TestServer replica = newServer(HEAP);

  private static TestServer newServer(long heap) {
    return new TestServer("enable-debug-command yes", "repl-diskless-sync-delay 0").heapLimit(heap);
  }

  /** The paragraphs of the table. The first line of each is its name. */
  private static List<List<String>> paragraphs() throws IOException {
    try (InputStream in = SmallResultsTest.class.getResourceAsStream("small-results.txt")) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
      return Stream.of(text.split("\\R\\R", -1)).skip(1).map(p -> p.lines().toList()).toList();
    }
  }

  static Stream<Arguments> inputs() throws IOException {
    return Sample.of(
        paragraphs().stream()
            .map(lines -> Named.of(lines.get(0), lines.subList(1, lines.size())))
            .flatMap(lines ->
                Stream.of("noeviction", "allkeys-lru").map(each -> Arguments.of(lines, each))));
  }

  @Test
  void theTableHasEveryCommandThatReservesMemory() throws IOException {
    List<String> lines = paragraphs().stream().flatMap(List::stream).toList();
    List<String> missing = new ArrayList<>();
    for (CommandTable.Row row : master.engine().commands().allRows()) {
      CommandSpec spec = row.spec();
      if ((spec.grows || spec.gathers)
          && lines.stream().noneMatch(line -> (line + " ").startsWith(spec.name() + " "))) {
        missing.add(spec.name());
      }
    }
    assertThat(missing).containsExactlyInAnyOrderElementsOf(LARGE_RESULTS);
  }

  @ParameterizedTest
  @MethodSource("inputs")
  void repliesAsAServerWithRoomDoes(List<String> lines, String policy) {
    TestClient oracle = roomy.client();
    TestClient client = master.client();
    TestClient follower = replica.client();
    follower.send("REPLICAOF", "127.0.0.1", "" + master.port());
    Await.until("it is linked", () -> follower.send("INFO").contains("master_link_status:up"));
    client.send("CONFIG", "SET", "maxmemory-policy", policy);

    for (String line : lines) {
      if (line.startsWith("once ")) {
        prepare(oracle, client, line.substring("once ".length()));
      } else if (line.startsWith("often ")) {
        repeatUntil(INPUT, oracle, client, line.substring("often ".length()));
      } else {
        repeatUntil(HEAP * 3 / 4 * 0.8, oracle, client, "SETRANGE filler:% 15000 x");
        compare(oracle, client, line);
      }
    }

    assertThat(client.send("WAIT", "1", "60000")).isEqualTo(":1");
    assertThat(client.send("INFO", "stats")).contains("evicted_keys:0\r", "sync_full:1\r");
    assertThat(follower.send("DEBUG", "DIGEST")).isEqualTo(client.send("DEBUG", "DIGEST"));
  }

  private void repeatUntil(double bytes, TestClient oracle, TestClient client, String command) {
    MemoryBudget memory = master.engine().memory();
    for (memory.recount(); memory.stored() < bytes; memory.recount()) {
      prepare(oracle, client, command.replace("%", "" + repetitions++));
    }
  }

  private void prepare(TestClient oracle, TestClient client, String command) {
    assertThat(send(oracle, "", command)).as(command).doesNotStartWith("-");
    assertThat(send(client, "", command)).as(command).doesNotStartWith("-");
  }

  private void compare(TestClient oracle, TestClient client, String line) {
    if (line.contains("SUBSCRIBE")) {
      assertThat(send(master.client(), "", line)).isEqualTo(send(roomy.client(), "", line));
      return;
    }
    String expected = send(oracle, "", line);
    assertThat(expected).as(line).doesNotStartWith("-");
    assertThat(send(client, "", line)).as(line).isEqualTo(expected);

    Function<TestClient, String> inTransaction =
        each -> each.send("MULTI") + send(each, "", line) + send(each, "", "EXEC");
    assertThat(inTransaction.apply(client))
        .as("MULTI " + line)
        .isEqualTo(inTransaction.apply(oracle));
    assertThat(send(client, EVAL, line)).as("EVAL " + line).isEqualTo(send(oracle, EVAL, line));
  }

  /** Returns the reply without the random number of a job's delivery, which it remembers. */
  private String send(TestClient client, String prefix, String line) {
    String command = prefix + line.replace("?", deliveries.getOrDefault(client, "?"));
    Matcher delivery = DELIVERY.matcher(client.send(words(command)));
    return delivery.replaceAll(number -> {
      deliveries.put(client, number.group(1));
      return "";
    });
  }

  private static String[] words(String line) {
    String text = REPEAT.matcher(line).replaceAll(SmallResultsTest::repeat);
    return Stream.of(text.replace("~", "x".repeat(100)).split(" ", -1))
        .map(word -> word.replace('␣', ' ').replace('¶', '\n'))
        .toArray(String[]::new);
  }

  private static String repeat(MatchResult words) {
    return IntStream.rangeClosed(1, Integer.parseInt(words.group(1)))
        .mapToObj(i -> words.group(2).replace("#", "" + i))
        .collect(Collectors.joining(words.group(2).endsWith(",") ? "" : " "));
  }
}
