package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.RETRY and Q.PEEK of one job group. */
class GroupRetryTest extends QueueTestBase {
  /** Lets jobs with the ids PREFIX0, PREFIX1 and so on die in this order, at the same time. */
  private List<String> kill(String queue, String group, String prefix, int count) {
    List<String> commands = new ArrayList<>();
    List<String> ids = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    for (String id : ids) {
      commands.add("Q.PUT " + queue + " x GROUP " + group + " ID " + id);
      commands.add("Q.GET " + queue + " NOWAIT");
      commands.add("Q.FAIL " + queue + " " + id + " DEAD");
    }
    assertThat(client.pipeline(commands.toArray(String[]::new))).noneMatch(r -> r.startsWith("-"));
    return ids;
  }

  private List<String> ids(String peek) {
    return Pattern.compile("\\[id (\\S+)")
        .matcher(send(peek))
        .results()
        .map(m -> m.group(1))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ORDER FIFO", "ORDER LIFO", "ORDER PRIORITY"})
  void deadJobsReturnInTheOrderOfTheirDeathsBehindTheWaitingOnes(String letters) {
    String from = letters.isEmpty() ? "q" : "letters";
    send("Q.CREATE q" + (letters.isEmpty() ? "" : " DEADLETTER letters"));
    send(("Q.CREATE letters " + letters).strip());
    kill("q", "other", "o", 2);
    List<String> expected = new ArrayList<>(kill("q", "acme", "e", 1500));
    send("Q.PUT q x GROUP acme ID waiting");
    expected.add(0, "waiting");
    client.send(
        "EVAL",
        "redis.call('RESTORE', KEYS[1], 0, redis.call('DUMP', KEYS[1]), 'REPLACE')",
        "1",
        from);

    assertThat(send("Q.RETRY " + from + " ALL GROUP acme")).isEqualTo(":1500");

    assertThat(ids("Q.PEEK q GROUP acme 0 9999")).isEqualTo(expected);
    assertThat(ids("Q.PEEK q GROUP acme STATE READY 1200 2")).containsExactly("e1199", "e1200");
    for (String id : expected.subList(0, 3)) {
      assertThat(send("Q.GET q")).startsWith("[[q " + id + " ");
      send("Q.DONE q " + id);
    }
    assertThat(ids("Q.PEEK q GROUP acme STATE FINISHED 0 2")).containsExactly("e1", "e0");
    assertThat(send("Q.RETRY " + from + " ALL GROUP acme")).isEqualTo(":0");
    assertThat(send("Q.RETRY " + from + " ALL GROUP other")).isEqualTo(":2");
  }

  @Test
  void theJobThatHoldsItsGroupRunsFirst() {
    send("Q.CREATE q GROUPDEAD HOLD");
    kill("q", "acme", "e", 1);
    send("Q.PUT q x GROUP acme ID waiting");

    assertThat(ids("Q.PEEK q GROUP acme STATE DEAD")).containsExactly("e0");
    assertThat(send("Q.RETRY q ALL GROUP acme")).isEqualTo(":1");
    assertThat(ids("Q.PEEK q GROUP acme")).containsExactly("e0", "waiting");
  }

  @Test
  void anOriginSelectsTheLettersOfOneQueue() {
    send("Q.CREATE q DEADLETTER letters");
    send("Q.CREATE p DEADLETTER letters");
    kill("q", "acme", "q", 2);
    kill("p", "acme", "p", 3);
    kill("p", "other", "o", 1);

    assertThat(send("Q.RETRY letters ALL GROUP acme ORIGIN p")).isEqualTo(":3");
    assertThat(send("Q.RETRY letters ALL ORIGIN p")).isEqualTo(":1");
    assertThat(ids("Q.PEEK letters GROUP acme")).containsExactly("q0", "q1");
  }

  @Test
  void wakingEndsOnlyTheBackoffOfOneGroup() {
    send("Q.CREATE q BACKOFF 60000");
    kill("q", "acme", "dead", 1);
    for (String group : List.of("acme", "other")) {
      send("Q.PUT q x GROUP " + group + " ID " + group);
      send("Q.PUT q x GROUP " + group + " ID next-" + group);
      send("Q.GET q");
      send("Q.FAIL q " + group);
    }
    send("Q.PUT q x GROUP acme ID scheduled DELAY 1000");

    assertThat(send("Q.RETRY q ALL GROUP acme WAKE")).isEqualTo(":1");

    assertThat(ids("Q.PEEK q GROUP acme")).containsExactly("acme", "next-acme");
    assertThat(ids("Q.PEEK q STATE DELAYED")).containsExactly("scheduled", "other");
    assertThat(ids("Q.PEEK q STATE DEAD")).containsExactly("dead0");
    assertThat(send("Q.JOB q acme")).contains("deliveries :1 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 GROUP g", "1 ORIGIN p", "1 WAKE", "ALL GROUP g WAKE FROM s"})
  void optionsThatDoNotGoTogetherAreRefused(String options) {
    send("Q.PUT q x");
    assertThat(send("Q.RETRY q " + options)).matches("-ERR .* needs? ALL.*");
  }
}
