package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.server.cluster.group.RaftSnapshots;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Every way to replace all data reaches every listener. IndexesTest has the search indexes. */
class DataReplacerTest {
  private static final String[] OLD_DATA = {
    "SET changed old",
    "SETRANGE large 1000000 x",
    "XGROUP CREATE removedStream g $ MKSTREAM",
    "Q.PUT removedQueue job",
    "Q.PUT keptQueue job"
  };
  private static final String[] NEW_DATA = {
    "SET changed new",
    "SET created new",
    "XADD createdStream 1-1 field new",
    "Q.PUT keptQueue job",
    "Q.PUT delayedQueue due DELAY 3600000"
  };

  private enum Listener {
    LOADING_STATE,
    FUNCTIONS,
    CLIENT_SIDE_CACHE,
    WATCH_OF_CHANGED_KEY,
    WATCH_OF_CREATED_KEY,
    BLOCKED_ON_CREATED_STREAM,
    BLOCKED_ON_REMOVED_STREAM,
    BLOCKED_ON_REMOVED_QUEUE,
    BLOCKED_ON_KEPT_QUEUE,
    VALUE_TIMER,
    MEMORY_COUNT,
    BACKUP
  }

  private enum Way {
    /** A replica runs no timers of values, and refuses XREADGROUP. */
    FULL_SYNC(Set.of(Listener.VALUE_TIMER, Listener.BLOCKED_ON_REMOVED_STREAM)),
    /** A server with a seed has no files. */
    RESET_WITH_SEED(Set.of(Listener.BACKUP)),
    RESTORE(Set.of()),
    /** A follower has no blocked clients. */
    RAFT_SNAPSHOT(
        EnumSet.range(Listener.BLOCKED_ON_CREATED_STREAM, Listener.BLOCKED_ON_KEPT_QUEUE)),
    RAFT_DATASET(RAFT_SNAPSHOT.exempt),
    RELOAD(Set.of()),
    RELOAD_THAT_FAILS(Set.of()),
    /** A merge removes nothing. */
    MERGE(
        Set.of(
            Listener.FUNCTIONS,
            Listener.BLOCKED_ON_REMOVED_STREAM,
            Listener.BLOCKED_ON_REMOVED_QUEUE)),
    LOADAOF(Set.of());

    @SuppressWarnings("ImmutableEnumChecker") // never changed
    final Set<Listener> exempt;

    Way(Set<Listener> exempt) {
      this.exempt = exempt;
    }

    /** A reset ends transactions, and blocked commands as if they had timed out. */
    boolean isReset() {
      return this == RESET_WITH_SEED || this == RESTORE;
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  @TempDir Path directory;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private MiniRedis server;
  private MiniRedis master; // the server that takes writes
  private TestClient client;

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyWayReachesEveryListener(Way way) throws IOException {
    Step replace = prepare(way);
    Map<Listener, Runnable> checks = new EnumMap<>(Listener.class);
    for (Listener listener : Listener.values()) {
      if (!way.exempt.contains(listener)) {
        checks.put(listener, listen(listener, way));
      }
    }

    replace.run();

    assertThat(client.send("GET", "changed")).isEqualTo("new");
    Map<Listener, String> missed = new EnumMap<>(Listener.class);
    checks.forEach((listener, check) -> {
      try {
        check.run();
      } catch (AssertionError | UncheckedIOException e) {
        missed.put(listener, e.toString());
      }
    });
    assertThat(missed).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "RELOAD NOSAVE, the RDB dump, dump.rdb does not exist",
    "LOADAOF, the AOF files, there is no append-only file"
  })
  void aReloadWithoutAFileIsAnErrorAndKeepsTheData(String reload, String files, String reason) {
    start(builder());
    client.send("SET", "k", "v");
    assertThat(client.pipeline("DEBUG " + reload, "GET k"))
        .containsExactly("-ERR Error trying to load " + files + ", check server logs.", "v");
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains(reason));
  }

  /** Starts a server with the old data, and returns the step that gives it the new data. */
  private Step prepare(Way way) throws IOException {
    MiniRedis source = closing(builder().start());
    fill(source, "new", NEW_DATA);
    source.execute("SAVE");
    Path rdb = directory.resolve("dump.rdb");
    if (way == Way.LOADAOF) {
      source.execute("BGREWRITEAOF");
      awaitReply(source, "aof_rewrite_in_progress:0", "INFO", "persistence");
    }
    ServerSnapshot snapshot = source.snapshot();
    source.close(); // it has locked the files
    Path seed = Files.copy(rdb, directory.resolve("seed.rdb"));
    if (way != Way.LOADAOF) { // a server does not start empty beside an append-only file
      Files.delete(rdb);
    }
    start(way == Way.RESET_WITH_SEED ? inMemory().load(seed) : builder());
    client.pipeline("FLUSHALL", "FUNCTION FLUSH");
    fill(server, "old", OLD_DATA);
    Files.copy(seed, rdb, StandardCopyOption.REPLACE_EXISTING);
    return switch (way) {
      case FULL_SYNC -> prepareFullSync(snapshot);
      case RESET_WITH_SEED -> server::reset;
      case RESTORE -> () -> server.restore(snapshot);
      case RAFT_SNAPSHOT -> () -> RaftSnapshots.install(EngineAccess.parts(server), rdb);
      case RAFT_DATASET -> () -> RaftSnapshots.applyDataset(EngineAccess.parts(server), rdb);
      case RELOAD -> () -> debug("RELOAD NOSAVE", "+OK");
      case RELOAD_THAT_FAILS -> prepareFailure(rdb);
      case MERGE -> () -> debug("RELOAD NOSAVE NOFLUSH MERGE", "+OK");
      case LOADAOF -> () -> debug("LOADAOF", "+OK");
    };
  }

  /** The server is a replica from the start, since REPLICAOF unblocks the clients of a master. */
  private Step prepareFullSync(ServerSnapshot snapshot) {
    master = closing(builder().config("dbfilename", "master.rdb").start());
    master.restore(snapshot);
    master.execute("CONFIG", "SET", "repl-diskless-sync-delay", "0");
    client.send("REPLICAOF", "127.0.0.1", "1");
    return () -> {
      client.send("REPLICAOF", "127.0.0.1", String.valueOf(master.port()));
      awaitReply(server, "master_link_status:up", "INFO", "replication");
    };
  }

  /** The load fails at the checksum, when it has stored the keys. */
  private Step prepareFailure(Path rdb) throws IOException {
    byte[] bytes = Files.readAllBytes(rdb);
    bytes[bytes.length - 1] ^= 1;
    Files.write(rdb, bytes);
    return () -> debug("RELOAD NOSAVE", "-ERR Error trying to load");
  }

  /** Makes a listener observe the old data, and returns the check that it has noticed the new. */
  private Runnable listen(Listener listener, Way way) {
    return switch (listener) {
      case LOADING_STATE ->
          () -> assertThat(client.send("INFO", "persistence")).containsPattern("\\bloading:0");
      case FUNCTIONS ->
          () -> assertThat(client.send("FUNCTION", "LIST")).contains("new").doesNotContain("old");
      case CLIENT_SIDE_CACHE -> {
        TestClient caching = connect().resp3();
        caching.pipeline("CLIENT TRACKING on", "GET changed");
        yield () -> assertThat(caching.read()).contains("invalidate");
      }
      case WATCH_OF_CHANGED_KEY -> watch("changed", way);
      case WATCH_OF_CREATED_KEY -> watch("created", way);
      case BLOCKED_ON_CREATED_STREAM -> block("XREAD BLOCK 0 STREAMS createdStream 0", "new", way);
      case BLOCKED_ON_REMOVED_STREAM ->
          block("XREADGROUP GROUP g c BLOCK 0 STREAMS removedStream >", "-NOGROUP", way);
      case BLOCKED_ON_REMOVED_QUEUE -> block("Q.JOIN removedQueue", "-NOQUEUE", way);
      case BLOCKED_ON_KEPT_QUEUE -> {
        Runnable served = block("Q.JOIN keptQueue", "OK", way);
        yield () -> {
          master.execute("Q.PURGE", "keptQueue");
          served.run();
        };
      }
      case VALUE_TIMER ->
          () -> {
            TestClient worker = blocked("Q.GET delayedQueue");
            server.clock().advance(Duration.ofHours(1));
            assertThat(worker.read()).contains("due");
          };
      case MEMORY_COUNT -> {
        MemoryBudget memory = EngineAccess.of(server).memory();
        memory.recount();
        long before = memory.stored();
        yield () -> assertThat(memory.stored() < before - 900_000).isEqualTo(way != Way.MERGE);
      }
      case BACKUP -> {
        assertThat(client.send("BACKUP", "START")).isEqualTo("+OK");
        awaitReply(server, "incrementing", "BACKUP", "STATUS");
        yield () -> assertThat(client.send("BACKUP", "SEAL")).startsWith("-ERR");
      }
    };
  }

  private Runnable watch(String key, Way way) {
    TestClient watching = connect();
    watching.pipeline("WATCH " + key, "MULTI", "PING");
    return () ->
        assertThat(watching.send("EXEC"))
            .isEqualTo(way.isReset() ? "-ERR EXEC without MULTI" : "nil");
  }

  private Runnable block(String command, String reply, Way way) {
    TestClient waiting = blocked(command);
    return () -> assertThat(waiting.read()).contains(way.isReset() ? "nil" : reply);
  }

  private TestClient blocked(String command) {
    int before = server.blockedClients();
    TestClient waiting = connect();
    waiting.write(command.split(" "));
    Await.until(command + " blocks", () -> server.blockedClients() > before || waiting.hasInput());
    assertThat(waiting.hasInput() ? waiting.read() : "").as(command).isEmpty();
    return waiting;
  }

  private void debug(String words, String reply) {
    assertThat(client.send(("DEBUG " + words).split(" "))).startsWith(reply);
  }

  private static void fill(MiniRedis target, String library, String[] commands) {
    Arrays.stream(commands).forEach(command -> target.execute(command.split(" ")));
    target.execute(
        "FUNCTION",
        "LOAD",
        "#!lua name=%s\nredis.register_function('%1$s', function() end)".formatted(library));
  }

  private static void awaitReply(MiniRedis target, String part, String... command) {
    Await.until(part, () -> target.execute(command).toString().contains(part));
  }

  private static MiniRedis.Builder inMemory() {
    return MiniRedis.builder().config("io-threads", "1").config("enable-debug-command", "yes");
  }

  private MiniRedis.Builder builder() {
    return inMemory().config("dir", directory.toString()).config("save", "");
  }

  private void start(MiniRedis.Builder builder) {
    server = closing(builder.start());
    master = server;
    client = connect();
  }

  private TestClient connect() {
    return closing(new TestClient(server.port())).timeout(Duration.ofSeconds(30));
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }
}
