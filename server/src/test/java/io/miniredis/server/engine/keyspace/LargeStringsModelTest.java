package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writers on ten event loops pass arrays to each other through the pool. Each has its own keys, and
 * a map as their model, with which every reply, snapshot and replica must agree.
 */
@Tag("slow")
class LargeStringsModelTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int ROUNDS = Integer.getInteger("rounds", 1);
  private static final int WRITERS = 10;
  private static final int KEYS_PER_WRITER = 4;
  private static final int STEPS_PER_ROUND = 25;
  private static final String NIL = "nil";

  /** Always copied; kept by a digest; shared with a snapshot; borrowed by a reply. */
  private static final int[] LENGTHS = {25_000, 70_000, 270_000, 530_000};

  @TempDir Path directory;

  @Test
  void aMasterAndItsReplicaAgreeWithTheModel() throws Exception {
    try (MiniRedis master =
            MiniRedis.builder()
                .config("io-threads", "10")
                .config("dir", directory.toString())
                .config("save", "")
                .start();
        MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
      run(master, List.of(replica));
    }
  }

  @Test
  void theMembersOfAGroupAgreeWithTheModel() throws Exception {
    try (EmbeddedReplicationGroup group =
        MiniRedis.replicationGroup(3).config("io-threads", "10").start()) {
      run(group.leader(), group.replicas());
    }
  }

  private static void run(MiniRedis master, List<MiniRedis> replicas) throws Exception {
    List<Writer> writers =
        IntStream.range(0, WRITERS).mapToObj(id -> new Writer(id, master)).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        TestClient admin = connect(master, 0)) {
      assertThat(admin.send("INFO")).contains("event_loops:10");
      for (int round = 0; round < ROUNDS; round++) {
        Map<String, String> saved = runRound(threads, writers);
        admin.send("CONFIG", "SET", "rdb-key-save-delay", "100000");
        assertThat(admin.send("BGSAVE")).isEqualTo("+Background saving started");
        Map<String, String> latest = runRound(threads, writers);
        admin.send("CONFIG", "SET", "rdb-key-save-delay", "0");
        try (MiniRedis loaded = MiniRedis.builder().load(awaitSnapshot(admin)).start()) {
          assertHolds(loaded, saved);
        }
        assertHolds(master, latest);
        admin.send("SET", "round", Integer.toString(round));
        assertThat(admin.call("WAIT", replicas.size(), 0)).isEqualTo((long) replicas.size());
        replicas.forEach(replica -> assertHolds(replica, latest));
      }
    }
  }

  /** Runs all writers at once, and returns their models. */
  private static Map<String, String> runRound(ExecutorService threads, List<Writer> writers)
      throws Exception {
    Map<String, String> all = new HashMap<>();
    for (Future<Map<String, String>> model : threads.invokeAll(writers)) {
      all.putAll(model.get());
    }
    return all;
  }

  private static Path awaitSnapshot(TestClient admin) {
    Await.patiently(
        "the snapshot is written",
        () -> admin.send("INFO", "persistence").contains("rdb_bgsave_in_progress:0"));
    List<?> setting = (List<?>) admin.call("CONFIG", "GET", "dir");
    return Path.of((String) setting.get(1), "dump.rdb");
  }

  private static TestClient connect(MiniRedis server, int receiveBuffer) {
    return new TestClient(server.host(), server.port(), receiveBuffer)
        .timeout(Duration.ofMinutes(1));
  }

  private static void assertHolds(MiniRedis server, Map<String, String> model) {
    try (TestClient client = connect(server, 0)) {
      model.forEach((key, value) -> assertReply(client.send("GET", key), value));
    }
  }

  private static void assertReply(String reply, String expected) {
    assertThat(reply.equals(expected))
        .withFailMessage(
            "seed %d: expected %d bytes of %.40s, but got %d bytes of %.40s",
            SEED, expected.length(), expected, reply.length(), reply)
        .isTrue();
  }

  private static final class Writer implements Callable<Map<String, String>> {
    private static final int REPEATS = 12; // more than the sockets can buffer
    private static final String REPLACE =
        "local old = redis.call('GETDEL', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old";

    private final int id;
    private final MiniRedis server;
    private final Random random;
    private final Map<String, String> model = new HashMap<>(); // the replies to GET
    private int version;

    Writer(int id, MiniRedis server) {
      this.id = id;
      this.server = server;
      random = new Random(SEED * WRITERS + id);
    }

    @Override
    public Map<String, String> call() {
      try (TestClient client = connect(server, 0);
          TestClient slowReader = connect(server, 64 << 10)) {
        String key = anyKey();
        String before = newValue(key, LENGTHS[LENGTHS.length - 1]);
        client.send("SET", key, before);
        List<String> read = new ArrayList<>(List.of("MGET"));
        read.addAll(Collections.nCopies(REPEATS, key));
        slowReader.write(read.toArray(String[]::new));
        Await.until("the reply is under way", slowReader::hasInput);
        for (int i = 0; i < STEPS_PER_ROUND; i++) {
          step(client, anyKey());
        }
        assertReply(
            slowReader.read(), "[" + String.join(" ", Collections.nCopies(REPEATS, before)) + "]");
      }
      return model;
    }

    private void step(TestClient client, String key) {
      String old = valueOf(key);
      switch (old.equals(NIL) ? 0 : random.nextInt(10)) {
        case 0, 1 -> assertReply(client.send("SET", key, newValue(key), "GET"), old);
        case 2 -> assertReply(client.send("EVAL", REPLACE, "1", key, newValue(key)), old);
        case 3 -> {
          client.pipeline("MULTI", "GETDEL " + key);
          client.send("SET", key, newValue(key));
          assertReply(client.send("EXEC"), "[" + old + " +OK]");
        }
        case 4 -> {
          assertReply(client.send("GETDEL", key), old);
          model.put(key, NIL);
        }
        case 5 -> {
          client.send("PEXPIRE", key, "1");
          Await.until("the key has expired", () -> client.send("EXISTS", key).equals(":0"));
          model.put(key, NIL);
        }
        case 6 -> {
          String target = anyKey();
          client.send("RENAME", key, target);
          model.put(key, NIL);
          model.put(target, old);
        }
        case 7 -> {
          String target = anyKey();
          client.send("COPY", key, target, "REPLACE");
          model.put(target, old);
        }
        case 8 -> client.pipeline("EXPIRE " + key + " 1000", "PERSIST " + key);
        default -> {
          client.call("SETRANGE", key, old.length() + 100, "!");
          model.put(key, old + "\0".repeat(100) + "!");
        }
      }
    }

    private String anyKey() {
      return id + ":" + random.nextInt(KEYS_PER_WRITER);
    }

    private String valueOf(String key) {
      return model.getOrDefault(key, NIL);
    }

    private String newValue(String key) {
      return newValue(key, LENGTHS[random.nextInt(LENGTHS.length)]);
    }

    /** Gives the key a value in the model, every part of which differs from all other values. */
    private String newValue(String key, int shortest) {
      String word = "<" + id + "." + ++version + ">";
      int length = shortest + random.nextInt(2000);
      model.put(key, word.repeat(length / word.length()));
      return valueOf(key);
    }
  }
}
