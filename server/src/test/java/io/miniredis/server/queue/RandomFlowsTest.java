package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import io.miniredis.server.testing.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/**
 * Jobs gather children in any queue and sleep, among everything that can end a job: no job stays
 * suspended, and a replay restores the same data.
 */
class RandomFlowsTest extends ChangeLogTestBase {
  private static final Pattern JOB = Pattern.compile("\\[(\\w) (\\S+) \\S+ :\\d+ :(\\d+)]");
  private static final Pattern UNFINISHED =
      Pattern.compile(",(waiting|delayed|leased|suspended)=[1-9]");
  private static final String[] QUEUES = {"a", "b", "c", "d"};

  private final Random random = SeededRandom.random("flows");
  private final List<MatchResult> held = new ArrayList<>();

  @RepeatedTest(30)
  @Tag("slow")
  void everyParentEnds() throws Exception {
    for (String queue : List.of("a", "b", "c")) {
      send(
          "Q.CREATE "
              + queue
              + " LEASE 20 BACKOFF 5 MAXDELIVERIES 2"
              + perhaps("DEADLETTER d")
              + perhaps("GROUPLEASED 2")
              + perhaps("GROUPACTIVE 1")
              + perhaps("COSTRATE 400 RATEWINDOW 20")
              + perhaps("GROUPRATE 2 GROUPWINDOW 40")
              + perhaps("MAXDEAD 2")
              + perhaps("MAXSIZE 2"));
    }
    for (int i = 0; i < 400; i++) {
      step();
    }
    assertThatAReplayHasTheSameData();

    for (int round = 0; UNFINISHED.matcher(send("INFO queues")).find(); round++) {
      assertThat(round).as(send("INFO queues")).isLessThan(200);
      for (String queue : QUEUES) {
        send("Q.GET " + queue + " COUNT 1000 LEASE 0 NOWAIT");
      }
      local.advance(Duration.ofSeconds(10));
    }
  }

  private void step() {
    String queue = oneOf(QUEUES);
    String id = oneOf("j1", "j2", "" + random.nextInt(12));
    switch (random.nextInt(21)) {
      case 0, 1 ->
          send(
              "Q.PUT "
                  + queue
                  + " p NOWAIT"
                  + oneOf("", " ID j1 REPLACE", " ID j2 REPLACE RESET")
                  + perhaps("GROUP " + random.nextInt(2))
                  + perhaps("TTL 30")
                  + perhaps("HEADER from me"));
      case 2, 3, 4, 5, 6 ->
          JOB.matcher(send("Q.GET " + queue + " COUNT 2 NOWAIT")).results().forEach(held::add);
      case 7, 8, 9, 10, 11, 12, 13, 14 -> actAsAWorker();
      case 15 ->
          send(
              oneOf("Q.CANCEL ?", "Q.RETRY ?", "Q.SEND ? answer v").replace("?", queue + " " + id));
      case 16 ->
          send(oneOf("Q.RETRY " + queue + " ALL", "Q.UPDATE " + queue + " " + id + " RESET"));
      case 17 -> changeAWholeQueue(queue);
      case 18 -> local.clock.adjust(Duration.ofHours(random.nextBoolean() ? 2 : -2));
      default -> local.advance(Duration.ofMillis(random.nextInt(15)));
    }
  }

  private void actAsAWorker() {
    if (held.isEmpty()) {
      return;
    }
    MatchResult job = held.remove(Math.max(0, held.size() - 1 - random.nextInt(3)));
    String of = " " + job.group(1) + " " + job.group(2);
    String delivery = " DELIVERY " + job.group(3);
    int into = random.nextInt(2);
    if (random.nextInt(5) == 0) {
      send(
          "Q.STEP"
              + of
              + " value"
              + random.nextInt(2)
              + " v"
              + delivery
              + oneOf("", " CURSOR", " FAILED"));
      client.sendWords(
          "Q.STEP",
          job.group(1),
          job.group(2),
          oneOf("gather0", "sleep", "value1"),
          "",
          "DELIVERY",
          job.group(3),
          "AFTER",
          oneOf("value0", "gather1"));
    }
    switch (random.nextInt(8)) {
      case 0, 1, 2 -> {
        String gather = "Q.GATHER" + of + " gather" + into + delivery + " INTO " + QUEUES[into];
        String group = perhaps("GROUP " + job.group(3));
        String more = into == 0 ? "" : " INTO c VALUES 1 z";
        if (client
            .send(gather + group + " VALUES 2 x y" + more + perhaps("TIMEOUT 25"))
            .equals("+leased")) {
          send("Q.FAIL" + of + " DEAD" + delivery);
          if (random.nextBoolean()) {
            client.send("Q.RETRY" + of + " FROM " + oneOf("gather" + into, "value0"));
          }
        }
      }
      case 3 ->
          send(
              oneOf(
                  "Q.SLEEP" + of + " sleep 12" + delivery,
                  "Q.AWAIT" + of + " answer" + delivery + " TIMEOUT 40"));
      case 4, 5 -> send("Q.DONE" + of + perhaps("RESULT r") + delivery);
      default -> send("Q.FAIL" + of + oneOf("", " DEAD", " RELEASE") + delivery);
    }
  }

  private void changeAWholeQueue(String queue) {
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> send("Q.PURGE " + queue + " STATE " + oneOf("READY", "SUSPENDED", "DEAD"));
      case 3 -> send("DEL " + queue);
      case 4 -> send("COPY " + queue + " " + (queue.equals("c") ? "b" : "c") + " REPLACE");
      case 5 ->
          send(
              "Q.ALTER "
                  + queue
                  + oneOf(" ORDER FIFO", " ORDER LIFO", " ORDER PRIORITY", " GROUPLEASED 0"));
      case 6 -> send("Q.SHUTDOWN c IMMEDIATE");
      case 7 -> local.advance(Duration.ofSeconds(10));
      default -> {}
    }
  }

  private String send(String command) {
    String reply = client.send(command);
    assertThat(reply).as(command).doesNotStartWith("-ERR");
    return reply;
  }

  private String perhaps(String option) {
    return oneOf("", "", " " + option);
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
