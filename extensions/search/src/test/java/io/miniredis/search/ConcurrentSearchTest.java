package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs writers, expiry, FLUSHALL, FT.ALTER and FT.DROPINDEX beside queries and builds, and compares
 * each reply with a scan of a model. {@code -Dsearch.rounds=500} is the long form.
 *
 * <p>A hash has one number, from which all its fields follow. The model has the history of each
 * key, so it knows the states that the key may have had during a query. A row must show one of them
 * that matches. A key must be there if all of them match.
 */
@Tag("slow")
class ConcurrentSearchTest extends SearchTestBase {
  private static final int ROUNDS = Integer.getInteger("search.rounds", 2 * Sample.count(2));
  private static final long SEED = Long.getLong("seed", 33);
  private static final int WRITERS = 2;
  private static final int KEYS = 1600;
  private static final int BATCH = 40;
  private static final int ABSENT = -1;
  private static final int MAX_NUMBER = 9000;

  /** The bytes of the floats from 2 to 4 are plain text, and each number has its own. */
  private static final String ORIGIN = "   @";

  private static final Pattern ROW = Pattern.compile("(\\d+) \\[?n (\\d+)");

  private static final String CREATE =
      "FT.CREATE idx SCHEMA t TEXT g TAG n NUMERIC SORTABLE"
          + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"
          + " v AS graph VECTOR HNSW 8 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2 EF_CONSTRUCTION 8";

  /** The keys that a query must return. */
  private enum Promise {
    /** Those that matched all the while. */
    MATCHING,
    /** Those that matched and did not change: another value has another place or distance. */
    UNCHANGED,
    /** None, since it is approximate. */
    NONE
  }

  private record Probe(String query, String options, IntPredicate matches, Promise promise) {}

  private static final List<Probe> PROBES =
      List.of(
          new Probe("*", "", n -> true, Promise.MATCHING),
          new Probe("w1|w2", "", n -> n % 3 != 0, Promise.MATCHING),
          new Probe("-@g:{g1}", "", n -> n % 4 != 1, Promise.MATCHING),
          new Probe("w0 @n:[0 500]", "", n -> n % 3 == 0 && n <= 500, Promise.MATCHING),
          new Probe("@added:[1000 +inf]", "", n -> n >= 1000, Promise.MATCHING),
          new Probe("al*", "SORTBY n DESC", n -> true, Promise.UNCHANGED),
          new Probe("@v:[VECTOR_RANGE 9 $q]", "", n -> true, Promise.UNCHANGED),
          new Probe("*=>[KNN 5000 @v $q]", "", n -> true, Promise.UNCHANGED),
          new Probe("w1=>[KNN 5000 @graph $q]", "", n -> n % 3 == 1, Promise.UNCHANGED),
          new Probe("*=>[KNN 20 @graph $q]", "", n -> true, Promise.NONE));

  /** A state of a key, with the moments before its write and after the reply. */
  private static final class State {
    final int number;
    final boolean expires;
    final long sent;
    volatile long acknowledged = Long.MAX_VALUE;

    State(int number, boolean expires, long sent) {
      this.number = number;
      this.expires = expires;
      this.sent = sent;
    }
  }

  private final AtomicLong moment = new AtomicLong();
  private final List<List<State>> histories =
      IntStream.range(0, KEYS).<List<State>>mapToObj(key -> new CopyOnWriteArrayList<>()).toList();

  /** Changes of all keys exclude the writers, so that each history has one order. */
  private final ReadWriteLock keyspace = new ReentrantReadWriteLock(true);

  private final AtomicInteger checkedQueries = new AtomicInteger();
  private final AtomicInteger batches = new AtomicInteger();
  private final List<CompletableFuture<Void>> clients = new ArrayList<>();
  private volatile boolean ended;

  @Test
  void everyReplyAgreesWithAScan() {
    restart("io-threads 3");
    changeAll(key -> true, () -> {});
    for (int i = 0; i < WRITERS; i++) {
      int id = i;
      repeat(id, (connection, random) -> write(connection, random, id));
      repeat(WRITERS + id, this::query);
    }
    try {
      for (int round = 0; round < ROUNDS; round++) {
        round(round);
      }
    } finally {
      ended = true;
    }
    clients.forEach(CompletableFuture::join);
    assertThat(time.workerReads()).isPositive();
  }

  private void round(int round) {
    await(batches, 2 * KEYS / BATCH);
    given(CREATE);
    await(checkedQueries, 10);
    given("FT.ALTER idx SCHEMA ADD n AS added NUMERIC", "FT.SYNUPDATE idx s w1 one");
    await(checkedQueries, 10);
    changeAll(state -> state.expires, () -> advance(Duration.ofMinutes(1)));
    await(checkedQueries, 10);
    if (round % 2 == 0) {
      given("FT.DROPINDEX idx");
    } else {
      given("MULTI", "FT.DROPINDEX idx", CREATE, "EXEC"); // so that FLUSHALL meets a build
      changeAll(state -> true, () -> given("FLUSHALL"));
    }
  }

  private void await(AtomicInteger counter, int more) {
    int target = counter.get() + more;
    Await.patiently(
        "the clients have worked",
        () -> {
          clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
          return counter.get() >= target;
        });
  }

  private void repeat(int id, BiConsumer<TestClient, Random> work) {
    Runnable loop =
        () -> {
          Random random = new Random(SEED + id);
          try (TestClient connection = connect()) {
            while (!ended) {
              work.accept(connection, random);
            }
          }
        };
    clients.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
  }

  // ---- writes

  private State begin(int key, int number, boolean expires) {
    State state = new State(number, expires, moment.incrementAndGet());
    histories.get(key).add(state);
    return state;
  }

  private void acknowledge(List<State> states) {
    long now = moment.incrementAndGet();
    states.forEach(state -> state.acknowledged = now);
  }

  private void changeAll(Predicate<State> isRemoved, Runnable change) {
    keyspace.writeLock().lock();
    try {
      List<State> states = new ArrayList<>();
      for (int key = 0; key < KEYS; key++) {
        List<State> history = histories.get(key);
        if (history.isEmpty() || isRemoved.test(history.get(history.size() - 1))) {
          states.add(begin(key, ABSENT, false));
        }
      }
      change.run();
      acknowledge(states);
    } finally {
      keyspace.writeLock().unlock();
    }
  }

  private void write(TestClient connection, Random random, int writer) {
    keyspace.readLock().lock();
    try {
      List<State> states = new ArrayList<>();
      StringBuilder commands = new StringBuilder();
      int replies = 0;
      for (int i = 0; i < BATCH; i++) {
        int key = WRITERS * random.nextInt(KEYS / WRITERS) + writer;
        int n = random.nextInt(10) == 0 ? ABSENT : random.nextInt(MAX_NUMBER);
        states.add(begin(key, n, random.nextInt(4) == 0));
        for (String[] command : commands("" + key, states.get(i))) {
          commands.append(TestClient.encode(command));
          replies++;
        }
      }
      connection.writeRaw(commands.toString());
      assertThat(connection.readMany(replies)).noneMatch(reply -> reply.startsWith("-"));
      acknowledge(states);
      batches.incrementAndGet();
    } finally {
      keyspace.readLock().unlock();
    }
  }

  private static List<String[]> commands(String key, State state) {
    int n = state.number;
    if (n == ABSENT) {
      return List.<String[]>of(new String[] {"DEL", key});
    }
    String vector = "" + (char) (' ' + n % 95) + (char) (' ' + n / 95) + " @";
    return List.of(
        new String[] {
          "HSET", key, "t", "all w" + n % 3, "g", "g" + n % 4, "n", "" + n, "v", vector
        },
        state.expires ? new String[] {"EXPIRE", key, "30"} : new String[] {"PERSIST", key});
  }

  // ---- queries

  private void query(TestClient connection, Random random) {
    Probe probe = PROBES.get(random.nextInt(PROBES.size()));
    boolean aggregates = probe.options.isEmpty() && random.nextBoolean();
    String options =
        (aggregates ? "LOAD 2 __key n" : "RETURN 1 n " + probe.options)
            + " LIMIT 0 5000 TIMEOUT 0 DIALECT 2 PARAMS 2 q";
    List<String> words = new ArrayList<>(List.of(aggregates ? "FT.AGGREGATE" : "FT.SEARCH", "idx"));
    words.add(probe.query);
    words.addAll(List.of(options.split(" +")));
    words.add(ORIGIN);

    long begin = moment.incrementAndGet();
    String reply = connection.send(words.toArray(String[]::new));
    long end = moment.incrementAndGet();
    if (reply.startsWith("-")) {
      assertThat(reply).containsAnyOf("Index not found", "Unknown field");
      return;
    }
    Map<Integer, Integer> rows = new HashMap<>();
    ROW.matcher(reply)
        .results()
        .forEach(row ->
            assertThat(rows.put(Integer.valueOf(row.group(1)), Integer.valueOf(row.group(2))))
                .as("an earlier row of %s", row.group(1))
                .isNull());
    for (int key = 0; key < KEYS; key++) {
      check(probe, key, rows.get(key), possibleNumbers(key, begin, end));
    }
    checkedQueries.incrementAndGet();
  }

  private List<Integer> possibleNumbers(int key, long begin, long end) {
    List<Integer> numbers = new ArrayList<>();
    for (State state : histories.get(key)) {
      if (state.acknowledged < begin) {
        numbers.clear();
      }
      if (state.sent < end) {
        numbers.add(state.number);
      }
    }
    return numbers;
  }

  private static void check(Probe probe, int key, @Nullable Integer row, List<Integer> possible) {
    boolean promised =
        probe.promise == Promise.MATCHING
            || (probe.promise == Promise.UNCHANGED && possible.size() == 1);
    boolean agrees =
        row != null
            ? possible.contains(row) && probe.matches.test(row)
            : !promised || !possible.stream().allMatch(n -> n != ABSENT && probe.matches.test(n));
    if (!agrees) {
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "%s has %s for the key %d, whose numbers were %s",
              probe.query,
              row,
              key,
              possible));
    }
  }
}
