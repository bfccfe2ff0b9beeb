package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writers on 16 event loops pass the arrays of elements of 3 to 530 KB to each other through the
 * server's pool, which overwrites what it gets. Each has its own keys, and sends its commands to
 * Redis too. Every reply, snapshot, rewritten file and replica must agree with Redis. {@code
 * -Drounds=N} makes it longer.
 */
@Tag("external")
class RecycledElementsTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int ROUNDS = Integer.getInteger("rounds", 1);
  private static final int WRITERS = 16;
  private static final int STEPS = Sample.count(90);
  private static final String TYPES = "hlxs"; // the first letters of keys
  private static final int KEYS_PER_TYPE = 2;

  @TempDir Path directory;
  private final RealRedis redis = RealRedis.start();
  private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
  private final List<Writer> writers = IntStream.range(0, WRITERS).mapToObj(Writer::new).toList();

  @BeforeAll
  static void releasedArraysAreOverwritten() {
    assertThat(MiniRedis.class.desiredAssertionStatus()).as("java -ea").isTrue();
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    redis.close();
  }

  @Test
  void aMasterItsFilesAndItsReplicaAgreeWithRedis() throws Exception {
    try (MiniRedis master =
            MiniRedis.builder()
                .config("io-threads " + WRITERS)
                .config("dir", directory.toString())
                .config("save", "")
                .config("appendonly yes")
                .config("auto-aof-rewrite-percentage 0")
                .config("enable-debug-command yes")
                .start();
        TestClient admin = connect(master.port(), 0)) {
      for (int round = 0; round < ROUNDS; round++) {
        write(master, () -> {});
        assertSnapshotAgrees(master, admin);
        write(master, () -> assertThat(admin.send("BGREWRITEAOF")).startsWith("+"));
        awaitInfo(admin, "aof_rewrite_in_progress:0");
        List<MiniRedis> started = new ArrayList<>();
        write(master, () -> started.add(MiniRedis.builder().replicaOf(master).start()));
        try (MiniRedis replica = started.getFirst()) {
          write(master, () -> admin.send("DEBUG", "DIGEST"));
          assertReplicasAgree(admin, List.of(replica));
        }
        assertThat(admin.send("DEBUG", "LOADAOF")).isEqualTo("+OK");
        assertHolds(master, contentsOfRedis());
      }
      assertThat(admin.send("INFO")).contains("event_loops:" + WRITERS);
    }
  }

  @Test
  void aCacheAgreesWithRedisWhileItEvicts() throws Exception {
    try (MiniRedis cache =
            MiniRedis.builder()
                .config("io-threads " + WRITERS)
                .config("maxmemory 40mb")
                .config("maxmemory-policy volatile-random")
                .start();
        TestClient admin = connect(cache.port(), 0)) {
      Writer filler = new Writer(WRITERS);
      Map<String, String> evictable = new HashMap<>();
      for (int round = 0; round < ROUNDS; round++) {
        filler.fill(admin, evictable, 1300);
        write(cache, () -> filler.fill(admin, evictable, 4 * STEPS));
        assertHolds(cache, contentsOfRedis());
        evictable.keySet().removeIf(key -> admin.send("EXISTS", key).equals(":0"));
        evictable.forEach((key, value) ->
            assertThat(admin.send("HGET", key, "f"))
                .withFailMessage("seed %d: %s has changed", SEED, key)
                .isIn(value, "nil"));
      }
      assertThat(admin.send("INFO", "stats")).doesNotContain("evicted_keys:0");
    }
  }

  @Test
  void theMembersOfAGroupAgreeWithRedis() throws Exception {
    try (EmbeddedReplicationGroup group =
            MiniRedis.replicationGroup(3).config("io-threads " + WRITERS).start();
        TestClient admin = connect(group.leader().port(), 0)) {
      for (int round = 0; round < ROUNDS; round++) {
        write(group.leader(), () -> {});
        assertSnapshotAgrees(group.leader(), admin);
        assertReplicasAgree(admin, group.replicas());
      }
    }
  }

  @Test
  void aClusterAgreesWithRedisWhileItsSlotsMove() throws Exception {
    try (EmbeddedCluster cluster = MiniRedis.cluster(2).config("io-threads " + WRITERS).start()) {
      cluster.moveSlots(0, 16383, cluster.node(0));
      write(cluster.node(0), () -> {});
      for (int round = 0; round < ROUNDS; round++) {
        MiniRedis target = cluster.node(1 - round % 2);
        write(cluster.node(round % 2), () -> cluster.moveSlots(0, 16383, target));
        assertHolds(target, contentsOfRedis());
      }
    }
  }

  /** Runs all writers, and an action while they write. */
  private void write(MiniRedis server, Runnable meanwhile) throws Exception {
    List<Future<?>> running = new ArrayList<>();
    int before = steps();
    writers.forEach(writer -> running.add(threads.submit(() -> writer.run(server.port()))));
    Await.patiently(
        "the writers have begun",
        () -> steps() > before + WRITERS || running.stream().anyMatch(Future::isDone));
    meanwhile.run();
    for (Future<?> writer : running) {
      writer.get();
    }
  }

  private int steps() {
    return writers.stream().mapToInt(writer -> writer.steps).sum();
  }

  /** Holds a snapshot back while the writers run. */
  private void assertSnapshotAgrees(MiniRedis server, TestClient admin) throws Exception {
    Map<String, String> saved = contentsOfRedis();
    admin.send("CONFIG", "SET", "rdb-key-save-delay", "100000");
    assertThat(admin.send("BGSAVE")).isEqualTo("+Background saving started");
    write(server, () -> {});
    admin.send("CONFIG", "SET", "rdb-key-save-delay", "0");
    awaitInfo(admin, "rdb_bgsave_in_progress:0");
    Path file = Path.of((String) ((List<?>) admin.call("CONFIG", "GET", "dir")).get(1), "dump.rdb");
    try (MiniRedis loaded = MiniRedis.builder().load(file).start()) {
      assertHolds(loaded, saved);
    }
    Files.delete(file);
  }

  private void assertReplicasAgree(TestClient admin, List<MiniRedis> replicas) {
    admin.send("INCR", "round");
    assertThat(admin.call("WAIT", replicas.size(), 0)).isEqualTo((long) replicas.size());
    Map<String, String> contents = contentsOfRedis();
    replicas.forEach(replica -> assertHolds(replica, contents));
  }

  private static void awaitInfo(TestClient admin, String line) {
    Await.patiently(line, () -> admin.send("INFO", "persistence").contains(line));
  }

  /** The reply to the command that reads each key. */
  private Map<String, String> contentsOfRedis() {
    Map<String, String> contents = new HashMap<>();
    try (TestClient client = connect(redis.port(), 0)) {
      for (Writer writer : writers) {
        writer.reads().forEach(read -> contents.put(read, client.send(read.split(" "))));
      }
    }
    return contents;
  }

  private static void assertHolds(MiniRedis server, Map<String, String> contents) {
    try (TestClient client = connect(server.port(), 0)) {
      contents.forEach((read, reply) -> assertSame(read, client.send(read.split(" ")), reply));
    }
  }

  private static void assertSame(String command, String reply, String expected) {
    int at = Arrays.mismatch(reply.toCharArray(), expected.toCharArray());
    if (at >= 0) {
      throw new AssertionError(
          "seed "
              + SEED
              + (": " + excerpt(command, 0) + " differs at byte " + at)
              + (": " + excerpt(reply, at) + " instead of " + excerpt(expected, at)));
    }
  }

  private static String excerpt(String text, int from) {
    return text.substring(from, Math.min(text.length(), from + 80));
  }

  private static TestClient connect(int port, int receiveBuffer) {
    return new TestClient("127.0.0.1", port, receiveBuffer).timeout(Duration.ofMinutes(2));
  }

  /** A connection that follows a slot to its new node. */
  private static final class Client implements AutoCloseable {
    private TestClient connection;
    private int port;

    Client(int port) {
      this.port = port;
      connection = connect(port, 0);
    }

    /** Sends a command, or several with semicolons as a transaction, and returns the last reply. */
    String send(String commands) {
      List<String> replies =
          connection.pipeline(
              (commands.contains("; ") ? "MULTI; " + commands + "; EXEC" : commands).split("; "));
      String moved = replies.stream().filter(r -> r.startsWith("-MOVED")).findAny().orElse(null);
      if (moved == null) {
        return replies.getLast();
      }
      connection.close();
      port = Integer.parseInt(moved.substring(moved.lastIndexOf(':') + 1));
      connection = connect(port, 0);
      return send(commands);
    }

    @Override
    public void close() {
      connection.close();
    }
  }

  private final class Writer {
    /**
     * H, L, X and S are keys of the four types, and L2 and S2 are the other list and string. F is a
     * field, N the id of a new entry, O that of an earlier one, and E a new element.
     */
    private static final List<String> COMMANDS =
        """
        HSET H F E
        HSET H F E F E
        HGETDEL H FIELDS 1 F
        HGET H F; HSET H F E; HDEL H F; HGET H F
        HSETEX H EX 10000 FIELDS 1 F E
        EVAL return{redis.call('HGET',KEYS[1],'f0'),redis.call('HSET',KEYS[1],'f0',ARGV[1])} 1 H E
        RPUSH L E E; LTRIM L -8 -1
        LPUSH L E small E; RPOP L; LTRIM L 0 7
        LPOP L
        RPOP L 2
        LMOVE L L2 LEFT RIGHT
        LMOVE L L RIGHT LEFT
        RPUSH L E; LSET L 0 E; LINSERT L AFTER small E; LREM L 1 small; LPOP L
        EVAL return{redis.call('LPOP',KEYS[1]),redis.call('RPUSH',KEYS[1],ARGV[1])} 1 L E
        XADD X MAXLEN 8 N f E
        XADD X N f E g small; XADD X N f small; XRANGE X - + COUNT 1; XTRIM X MAXLEN 6
        XDEL X O
        XREVRANGE X + - COUNT 1; XTRIM X MAXLEN 1
        EVAL redis.call('XADD',KEYS[1],'MAXLEN',3,ARGV[1],'f',ARGV[2])return(redis.call('XRANGE',KEYS[1],'-','+')) 1 X N E
        SET S E GET
        GETDEL S
        SET S E; SETRANGE S 72000 !; GET S
        SET S E; APPEND S E; SETBIT S 1200000 1
        BITOP XOR S S S2; BITOP NOT S2 S; BITOP ONE S S S2
        """
            .lines()
            .toList();

    private static final int SLOW_READS = 12; // of all keys: more than the sockets can buffer

    private final int id;
    private final Random random;
    private int version;
    private int entries;
    private final Deque<String> jobs = new ArrayDeque<>();
    private int jobsPut;
    volatile int steps;

    Writer(int id) {
      this.id = id;
      random = new Random(SEED * 100 + id);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    void run(int port) {
      try (Client ours = new Client(port);
          Client theirs = new Client(redis.port());
          TestClient slowReader = connect(port, 16 << 10)) {
        List<String> reads = id % 8 == 0 ? reads() : List.of("PING");
        String all = String.join("; ", Collections.nCopies(SLOW_READS, String.join("; ", reads)));
        String before = theirs.send(all);
        String[] slow = ("MULTI; " + all + "; EXEC").split("; ");
        Arrays.stream(slow).forEach(command -> slowReader.write(command.split(" ")));
        slowReader.readMany(slow.length - 1);
        Await.patiently("the reply is under way", slowReader::hasInput);
        for (int i = 0; i < STEPS; i++, steps++) {
          step(ours, theirs);
        }
        String late = slowReader.read();
        if (!late.startsWith("-MOVED") && !late.startsWith("-EXECABORT")) { // it came too late
          assertSame("the slow reader", late, before);
        }
      }
    }

    private void step(Client ours, Client theirs) {
      char type = TYPES.charAt(random.nextInt(TYPES.length()));
      int number = random.nextInt(KEYS_PER_TYPE);
      String key = key(type, number);
      String other = key(type, 1 - number);
      switch (random.nextInt(30)) {
        case 0, 1, 2 -> both(ours, theirs, "COPY " + key + " " + other + " REPLACE");
        case 3 -> both(ours, theirs, "RENAME " + key + " " + other);
        case 4 -> both(ours, theirs, "EXPIRE " + key + " 10000; PERSIST " + key);
        case 5 -> expire(ours, theirs, "PEXPIRE " + key + " 1", "EXISTS " + key);
        case 6 -> {
          String hash = key('h', number);
          expire(ours, theirs, "HPEXPIRE " + hash + " 1 FIELDS 1 f1", "HEXISTS " + hash + " f1");
        }
        case 7 -> serveBlockedClient(ours, theirs, key('l', number));
        case 11, 12, 13 -> passJob(ours);
        case 8, 9, 10 -> both(ours, theirs, read(key));
        default ->
            both(ours, theirs, expand(COMMANDS.get(random.nextInt(COMMANDS.size())), number));
      }
    }

    private static void both(Client ours, Client theirs, String commands) {
      assertSame(commands, ours.send(commands), theirs.send(commands));
    }

    private static void expire(Client ours, Client theirs, String command, String exists) {
      for (Client client : List.of(ours, theirs)) {
        client.send(command);
        Await.patiently("it has expired", () -> client.send(exists).equals(":0"));
      }
    }

    private void serveBlockedClient(Client ours, Client theirs, String list) {
      String inbox = "{" + id + "}inbox";
      String pop = "BLPOP " + inbox + " 0";
      try (TestClient blocked = connect(ours.port, 0)) {
        blocked.write(pop.split(" "));
        both(ours, theirs, "RPUSH " + list + " " + element());
        both(ours, theirs, "LMOVE " + list + " " + inbox + " LEFT LEFT");
        String reply = blocked.read();
        assertSame(pop, reply.startsWith("-MOVED") ? ours.send(pop) : reply, theirs.send(pop));
      }
    }

    /** Redis has no queues, so the writer remembers the payloads. */
    private void passJob(Client ours) {
      String queue = "{" + id + "}queue";
      jobs.add(element());
      ours.send("Q.PUT " + queue + " " + jobs.getLast() + " ID j" + ++jobsPut);
      if (jobs.size() > 3) {
        String job = "j" + (jobsPut - 3);
        String payload = jobs.remove();
        ours.send("COPY " + queue + " " + queue + "2 REPLACE");
        for (String key : List.of(queue, queue + "2")) {
          String reply = ours.send("Q.GET " + key + " NOWAIT; Q.DONE " + key + " " + job);
          assertThat(reply.contains(job + " " + payload + " "))
              .withFailMessage("seed %d: %s has changed in %s", SEED, job, key)
              .isTrue();
        }
      }
    }

    private String expand(String commands, int number) {
      StringBuilder expanded = new StringBuilder();
      for (String word : commands.replace(";", " ;").split(" ")) {
        expanded.append(expanded.isEmpty() || word.equals(";") ? "" : " ");
        expanded.append(
            switch (word) {
              case "H", "L", "X", "S" -> key(Character.toLowerCase(word.charAt(0)), number);
              case "L2", "S2" -> key(Character.toLowerCase(word.charAt(0)), 1 - number);
              case "F" -> "f" + random.nextInt(8);
              case "N" -> "1-" + ++entries;
              case "O" -> "1-" + Math.max(1, entries - random.nextInt(4));
              case "E" -> element();
              default -> word;
            });
      }
      return expanded.toString();
    }

    /** Stores hashes that may be evicted, and notes their values. */
    void fill(TestClient client, Map<String, String> values, int count) {
      for (int i = 0; i < count; i++) {
        String key = "evictable:" + version;
        values.put(key, element());
        client.pipeline(
            "MULTI", "HSET " + key + " f " + values.get(key), "EXPIRE " + key + " 10000", "EXEC");
      }
    }

    /** Returns an element, every part of which differs from all others. */
    private String element() {
      String word = "<" + id + "." + ++version + ">";
      int length =
          switch (random.nextInt(10)) {
            case 0 -> 4096 - 32 + random.nextInt(64);
            case 1 -> 65_536 - 48 + random.nextInt(64);
            case 2, 3 -> 3000 + random.nextInt(6000);
            case 4 -> random.nextInt(20) == 0 ? 530_000 : 66_000 + random.nextInt(30_000);
            default -> 3000 + random.nextInt(67_000);
          };
      return word.repeat(length / word.length() + 1).substring(0, length);
    }

    private String key(char type, int number) {
      return "{" + id + "}" + type + number;
    }

    List<String> reads() {
      return IntStream.range(0, TYPES.length() * KEYS_PER_TYPE)
          .mapToObj(i -> read(key(TYPES.charAt(i / KEYS_PER_TYPE), i % KEYS_PER_TYPE)))
          .toList();
    }

    private static String read(String key) {
      return switch (key.charAt(key.length() - 2)) {
        case 'h' -> "HMGET " + key + " f0 f1 f2 f3 f4 f5 f6 f7";
        case 'l' -> "LRANGE " + key + " 0 -1";
        case 'x' -> "XRANGE " + key + " - +";
        default -> "GET " + key;
      };
    }
  }
}
