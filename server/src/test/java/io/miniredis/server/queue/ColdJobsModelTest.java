package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import io.miniredis.server.persistence.rdb.ModuleDecoder;
import io.miniredis.server.persistence.rdb.ModuleEncoder;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.queue.value.QueueText;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import io.miniredis.server.value.module.Hasher;
import io.miniredis.server.value.table.SnapshotIterator;
import io.miniredis.testkit.Sample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A server whose jobs move to disk and back at random gives the same replies, digests and snapshots
 * as one that keeps them in memory.
 */
class ColdJobsModelTest {
  private static final Pattern JOB = Pattern.compile("\\[([qd]) (\\S+) \\S+ :\\d+ :(\\d+)]");
  private static final Pattern PAGE = Pattern.compile("\\[(\\d+) \\[(.*)]]");

  private final Random random = SeededRandom.random("cold jobs");
  private final List<MatchResult> held = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private LocalEngine oracle;
  private LocalEngine cold;
  private LocalEngine.Client toOracle;
  private LocalEngine.Client toCold;
  private boolean hasPriorities;
  private int mostOnDisk;
  private long lastExpiry;
  @TempDir Path directory;

  @BeforeEach
  void start() {
    oracle = new LocalEngine();
    cold = new LocalEngine("dir " + directory);
    toOracle = oracle.client();
    toCold = cold.client();
    cold.engine.follow(
        new ChangeLog.Follower() {
          @Override
          public void append(byte[] bytes, int offset, int length) {
            log.write(bytes, offset, length);
          }

          @Override
          public void missed() {
            throw new AssertionError("a change is not in the log");
          }
        });
  }

  @AfterEach
  void close() {
    oracle.close();
    cold.close();
  }

  static IntStream runs() {
    return IntStream.range(0, Sample.count(120));
  }

  @Test
  void aSnapshotKeepsTheGuardOfAJobWhileTheOrderChanges() {
    send("Q.PUT q p ID j");
    send("Q.GET q");
    send("Q.CANCEL q j");
    send("Q.PUT q p ID j");
    long expected = hash(queue(oracle));
    Hasher hasher = new Hasher(false);
    SnapshotIterator walk = queue(oracle).hashInSteps(hasher, 0);

    send("Q.ALTER q ORDER LIFO");

    while (!walk.advance(1)) {
      send("PING");
    }
    walk.end();
    assertThat(hasher.takeSum()).isEqualTo(expected);
  }

  @ParameterizedTest
  @MethodSource("runs")
  void nothingShowsWhereAJobIs(int run) throws Exception {

    String order = oneOf("FIFO", "LIFO", "PRIORITY");
    hasPriorities = order.equals("PRIORITY");
    send(
        "Q.CREATE q JITTER 0 LEASE 402 BACKOFF 48 MAXDELIVERIES 3 ORDER "
            + order
            + perhaps("DEADLETTER d")
            + perhaps("MAXDEAD 6")
            + perhaps("DEADAGE 900")
            + groupRules());
    // It has no timer that fires: those of two queues have no order if both are late.
    send("Q.CREATE d JITTER 0 LEASE 900000 BACKOFF 900000");
    for (int round = 0; round < 12; round++) {
      toCold.send("DEBUG JOBS-TO-DISK " + (round % 3 == 2 ? 0 : 1));
      switch (random.nextInt(4)) {
        case 0 -> saveMeanwhile();
        case 1 -> scanMeanwhile();
        default -> steps(50);
      }
      assertSameQueues();
    }
    assertThat(mostOnDisk).isPositive();

    LocalEngine replica = new LocalEngine("dir " + directory);
    replica.client().send("DEBUG JOBS-TO-DISK " + random.nextInt(2));
    ChangeLogTestBase.replay(replica, log.toByteArray());
    assertThat(hash(queue(replica))).as(sent::toString).isEqualTo(hash(queue(oracle)));
    replica.close();
  }

  private void assertSameQueues() {
    for (String key : List.of("q", "d")) {
      assertThat(ranks(queue(cold, key))).as(sent::toString).isEqualTo(ranks(queue(oracle, key)));
      assertThat(QueueText.of(queue(cold, key)))
          .as(sent::toString)
          .isEqualTo(QueueText.of(queue(oracle, key)));
    }
    send("DEBUG DIGEST");
  }

  /** A snapshot has the queue as it was, and loads as that whichever jobs the load moves. */
  private void saveMeanwhile() throws IOException {
    long expected = hash(queue(oracle));
    assertSameQueues();
    boolean saves = random.nextBoolean();
    RdbOutput out = new RdbOutput(false);
    ModuleEncoder encoder = new ModuleEncoder(out, "miniqueue", 1);
    Hasher hasher = new Hasher(false);
    SnapshotIterator walk =
        saves
            ? queue(cold).writeInSteps(encoder, encoder::end)
            : queue(cold).hashInSteps(hasher, 0);
    for (int i = 0; !walk.advance(1); i++) {
      steps(i < 50 ? 1 : 0);
    }
    walk.end();
    if (!saves) {
      assertThat(hasher.takeSum()).as(sent::toString).isEqualTo(expected);
      return;
    }
    QueueValue inMemory = load(out.toBytes(), Overflow.NEVER);
    QueueValue onDisk = load(out.toBytes(), cold.engine.memory().backlog().overflow(true, false));
    assertThat(hash(inMemory)).as(sent::toString).isEqualTo(expected);
    assertThat(hash(onDisk)).as(sent::toString).isEqualTo(expected);
    assertThat(dump(onDisk)).as(sent::toString).isEqualTo(dump(inMemory));
  }

  private static QueueValue load(byte[] bytes, Overflow overflow) throws IOException {
    RdbInput in = new RdbInput(bytes, 0, bytes.length);
    in.overflowTo(overflow);
    return (QueueValue)
        QueueValue.MODULE_TYPE.reader().read(new ModuleDecoder(in, in.readLength()));
  }

  private static byte[] dump(QueueValue queue) {
    RdbOutput out = new RdbOutput(false);
    queue.write(new ModuleEncoder(out, "miniqueue", 1));
    return out.toBytes();
  }

  /** A scan finds each job that is there all the time, however it moves. */
  private void scanMeanwhile() {
    Set<String> staying = ids(toOracle.send("Q.PEEK q CURSOR 0 COUNT 100000"));
    Set<String> found = new HashSet<>();
    String cursor = "0";
    do {
      String reply = toCold.send("Q.PEEK q CURSOR " + cursor + " COUNT 5");
      found.addAll(ids(reply));
      cursor = page(reply).group(1);
      send(oneOf("Q.JOB q " + anyId(), "Q.GET q NOWAIT", "Q.PUT q p" + group()));
      staying.retainAll(ids(toOracle.send("Q.PEEK q CURSOR 0 COUNT 100000")));
    } while (!cursor.equals("0"));
    assertThat(found).as(sent::toString).containsAll(staying);
  }

  private static Matcher page(String reply) {
    Matcher page = PAGE.matcher(reply);
    assertThat(page.matches()).as(reply).isTrue();
    return page;
  }

  private static Set<String> ids(String reply) {
    return new HashSet<>(
        Pattern.compile("\\S+")
            .matcher(page(reply).group(2))
            .results()
            .map(MatchResult::group)
            .toList());
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      step();
      mostOnDisk = Math.max(mostOnDisk, queue(cold).jobsOnDisk());
    }
  }

  private void step() {
    String queue = oneOf("q", "q", "q", "d");
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> send(put());
      case 5 ->
          send("Q.MPUT q" + group() + priority() + perhaps("DELAY 200") + " VALUES 4 a b c d");
      case 6, 7, 8 ->
          JOB.matcher(send("Q.GET " + queue + " COUNT 3 NOWAIT")).results().forEach(held::add);
      case 9, 10, 11, 12 -> endADelivery();
      case 13 ->
          send(
              oneOf(
                  "Q.UPDATE q " + anyId() + " PAYLOAD new" + priority() + perhaps("DELAY 200"),
                  "Q.CANCEL " + queue + " " + anyId(),
                  "Q.RETRY " + queue + " " + anyId(),
                  "Q.JOB " + queue + " " + anyId(),
                  "Q.RESULT q " + anyId() + " NOWAIT"));
      case 14, 15 ->
          send(
              "Q.PEEK "
                  + queue
                  + group()
                  + " STATE "
                  + oneOf("READY", "READY", "DELAYED", "DEAD")
                  + oneOf(" 0 100", " 2 3", " 7 9"));
      case 16 -> send("Q.INFO " + queue + group());
      case 17 -> changeTheWholeQueue(queue);
      default -> {
        Duration time = Duration.ofMillis(4L * random.nextInt(30));
        sent.add(time.toString());
        advance(oracle, time);
        advance(cold, time);
      }
    }
  }

  /**
   * Both servers sweep their histories, which they otherwise do whenever a timer happens to run.
   */
  private static void advance(LocalEngine server, Duration time) {
    server.advance(time);
    for (String queue : List.of("q", "d")) {
      server.client().send("Q.APPLY " + queue + " SWEEP " + server.engine.monotonicMillis().now());
    }
  }

  /** A replacement is never overdue when a lease ends: late timers have no order. */
  private String put() {
    String id =
        oneOf("", "", " ID " + givenId(), " ID " + givenId() + " REPLACE" + perhaps("RESET"));
    return "Q.PUT q p"
        + "x".repeat(random.nextInt(10) == 0 ? 5000 : 0)
        + id
        + group()
        + priority()
        + perhaps(
            "DELAY "
                + (id.contains("REPLACE")
                    ? "600"
                    : oneOf("200", "200", "" + 4 * random.nextInt(1, 100))))
        + perhaps("TTL " + expiryAlone())
        + perhaps("COST " + random.nextInt(1, 9))
        + perhaps("MAXDELIVERIES 2 HEADER from here");
  }

  /** A TTL that ends when no other timer does: their order would be each server's own. */
  private long expiryAlone() {
    long now = oracle.engine.monotonicMillis().now();
    lastExpiry = Math.max(lastExpiry + 2, (now + 602) | 1);
    return lastExpiry - now;
  }

  private void endADelivery() {
    if (!held.isEmpty()) {
      MatchResult job = held.remove(Math.max(0, held.size() - 1 - random.nextInt(4)));
      String of = " " + job.group(1) + " " + job.group(2);
      String delayed = " RELEASE DELAY " + (job.group(1).equals("q") ? 200 : 900_000);
      String fail = "Q.FAIL" + of + oneOf("", " DEAD", " DEAD ERROR e", " RELEASE", delayed);
      send(
          oneOf("Q.DONE" + of, "Q.PROGRESS" + of + " 7", fail, fail, fail)
              + " DELIVERY "
              + job.group(3));
    }
  }

  private void changeTheWholeQueue(String queue) {
    switch (random.nextInt(12)) {
      case 0, 1 ->
          send(
              "Q.PURGE "
                  + queue
                  + " STATE "
                  + oneOf("READY", "DELAYED", "LEASED", "DEAD")
                  + group());
      case 2 -> send(oneOf("Q.PURGE " + queue, "Q.PURGE " + queue + " GROUP b ERASE"));
      case 3, 4 -> {
        send("Q.ALTER q" + groupRules() + perhaps("COSTRATE " + oneOf("0", "100000")));
        send(
            "Q.ALTERGROUP q "
                + oneOf("a ", "b ")
                + oneOf("WEIGHT 3", "GROUPACTIVE 2", "GROUPACTIVE 2", "RESET"));
      }
      case 5 -> send(oneOf("Q.PAUSE", "Q.RESUME") + " q GROUP a");
      case 6 -> {
        send("COPY q copy");
        send("RENAME copy q");
      }
      case 7 -> {
        hasPriorities = random.nextBoolean();
        send("Q.ALTER q ORDER " + (hasPriorities ? "PRIORITY" : oneOf("FIFO", "LIFO")));
      }
      default ->
          send(
              "Q.RETRY "
                  + queue
                  + " ALL"
                  + oneOf("", "", " GROUP a", " GROUP b WAKE", " WAKE", " ORIGIN q"));
    }
  }

  private String givenId() {
    return oneOf("j", "01900000-0000-7000-8000-") + random.nextInt(12);
  }

  private String anyId() {
    return random.nextBoolean()
        ? givenId()
        : "" + Math.max(1, queue(oracle).lastId() - random.nextInt(40));
  }

  private String group() {
    return oneOf("", "", " GROUP a", " GROUP b", " GROUP c");
  }

  private String priority() {
    return hasPriorities ? perhaps("PRIORITY " + random.nextInt(3)) : "";
  }

  private String groupRules() {
    return " GROUPLEASED "
        + oneOf("0", "1", "2")
        + " GROUPDEAD "
        + oneOf("SKIP", "HOLD")
        + " DEDUP "
        + oneOf("0", "0", "50");
  }

  private String send(String command) {
    sent.add(command.replaceAll("x{10,}", ""));
    String reply = toOracle.send(command);
    assertThat(toCold.send(command).replaceAll(" on-disk :\\d+ disk-bytes :\\d+", ""))
        .as(sent::toString)
        .isEqualTo(reply);
    return reply;
  }

  private static QueueValue queue(LocalEngine server) {
    return queue(server, "q");
  }

  private static QueueValue queue(LocalEngine server, String name) {
    List<QueueValue> found = new ArrayList<>();
    server.engine.changeExclusively(() ->
        server
            .engine
            .databases()
            .forEachValue(
                0,
                Call.REPLAY_TIME,
                (key, expiry, value, text) -> {
                  if (key.contentEquals(Slice.of(name)) && value instanceof QueueValue queue) {
                    found.add(queue);
                  }
                }));
    return found.getFirst();
  }

  private static List<String> ranks(QueueValue queue) {
    List<String> ranks = new ArrayList<>();
    for (JobState state : JobState.values()) {
      queue.forEach(
          state,
          0,
          Long.MAX_VALUE,
          job ->
              ranks.add(
                  state
                      + " "
                      + job.id(new Slice())
                      + " "
                      + job.group(new Slice())
                      + " "
                      + job.rank()));
    }
    return ranks;
  }

  private static long hash(QueueValue queue) {
    Hasher hasher = new Hasher(false);
    queue.hash(hasher, 0);
    return hasher.takeSum();
  }

  private String perhaps(String option) {
    return oneOf("", "", " " + option);
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
