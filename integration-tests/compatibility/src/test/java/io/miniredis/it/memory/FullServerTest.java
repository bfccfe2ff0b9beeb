package io.miniredis.it.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/**
 * A server that is filled until it refuses stays of use, and starts again from its files with the
 * same heap: for every type, for sizes from 10 bytes to a third of the heap, with G1 and Serial,
 * started by the script and by {@code java -jar}.
 *
 * <p>By default each type runs with one size and one kind of JVM, and one of its three loads is a
 * restart of the process; the others are DEBUG commands. {@code -Dfull.all=true} runs all
 * combinations with three restarts each, {@code -Dfull.types=LIST,HASH} limits the types, {@code
 * -Dfull.sizes=10,1000} names other sizes, {@code -Dfull.heap=256} another heap in MiB, and {@code
 * -Dfull.jvms=Parallel-jar,Z-jar} other collectors.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("external")
class FullServerTest {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final int HEAP = Integer.getInteger("full.heap", 64) * MIB;

  /** The heap of a container of 128 MiB. */
  private static final int SMALL_HEAP = 44 * MIB;

  /** Nearly the largest element of a collection. Only strings and filters can be much larger. */
  private static final int MAX_VALUE_BYTES = HEAP / 100 * 22;

  private static final boolean RUNS_ALL = Boolean.getBoolean("full.all");
  private static final int READS = 50;

  /** Marks a collector that runs without the script, and so with the JVM's own generations. */
  private static final String JAR = "-jar";

  private static final List<String> COLLECTORS =
      List.of(System.getProperty("full.jvms", "G1,Serial,G1-jar,Serial-jar").split(",", -1));
  private static final List<Integer> SIZES =
      List.of(
          10,
          1000,
          70_000,
          350_000,
          512 * KIB - 64,
          512 * KIB,
          MIB - 64,
          MIB - 24,
          MIB,
          2 * MIB - 64,
          2 * MIB,
          HEAP / 10,
          MAX_VALUE_BYTES,
          HEAP / 3);

  @TempDir private static Path home;

  /** The drained server of the last case, since a start takes longer than a case. */
  private @Nullable LaunchedServer idle;

  private enum Source {
    COMMANDS,
    REWRITTEN_FILE,
    SNAPSHOT
  }

  @AfterAll
  void closeIdle() {
    if (idle != null) {
      idle.close();
      idle = null;
    }
  }

  @BeforeAll
  static void install() throws IOException {
    LaunchedServer.install(home);
  }

  static List<Arguments> cases() {
    List<Arguments> cases = new ArrayList<>();
    String types = System.getProperty("full.types");
    for (StoredType type : StoredType.values()) {
      if (types != null && !List.of(types.split(",", -1)).contains(type.name())) {
        continue;
      }
      if (!RUNS_ALL) {
        cases.add(shortCase(type));
        continue;
      }
      for (int size : type.isSized() ? sizes() : List.of(10)) {
        COLLECTORS.forEach(collector -> cases.add(Arguments.of(type, size, collector)));
      }
    }
    cases.sort(Comparator.comparing(arguments -> arguments.get()[2].toString()));
    return Sample.of(cases.stream()).toList();
  }

  private static List<Integer> sizes() {
    String sizes = System.getProperty("full.sizes");
    return sizes == null
        ? SIZES
        : Arrays.stream(sizes.split(",", -1)).map(Integer::valueOf).toList();
  }

  /** The sizes just above a region's border need G1; the largest are harder for Serial. */
  private static Arguments shortCase(StoredType type) {
    return switch (type) {
      case JSON, CUCKOO, SUGGESTIONS -> Arguments.of(type, MIB, "G1");
      case STRING -> Arguments.of(type, MIB, "G1" + JAR);
      case QUEUE, ARRAY, TIME_SERIES, TOP_K -> Arguments.of(type, 512 * KIB, "G1");
      case GROWING_STRING, VECTOR_SET, GEO -> Arguments.of(type, 2 * MIB, "G1");
      case BITMAP, BLOOM -> Arguments.of(type, HEAP / 3, "G1");
      case HASH -> Arguments.of(type, MAX_VALUE_BYTES, "G1");
      case LIST -> Arguments.of(type, MAX_VALUE_BYTES, "G1" + JAR);
      case SET, COUNT_MIN -> Arguments.of(type, MAX_VALUE_BYTES, "Serial");
      case STREAM -> Arguments.of(type, HEAP / 7, "Serial" + JAR);
      case SORTED_SET, T_DIGEST -> Arguments.of(type, 10, "Serial");
      case HYPERLOGLOG -> Arguments.of(type, 10, "Serial" + JAR);
    };
  }

  @ParameterizedTest(name = "{0} of {1} bytes, {2}")
  @MethodSource("cases")
  void aFullServerIsReadSavedRestartedAndDrained(StoredType type, int size, String collector)
      throws Exception {
    Elements elements = new Elements(size);
    LaunchedServer server = takeEmptyServer(collector);
    try {
      int largest;
      try (Jedis client = server.connect()) {
        largest = largestElement(client);
        if (!RUNS_ALL && size < KIB) { // a whole heap of these takes long
          client.setrange("ballast", mostOfTheData(client), "x");
        }
      }
      int count = fill(server, type.write, elements);
      assertThat(count)
          .as("accepted elements")
          .isGreaterThanOrEqualTo(size <= (type.isParsed() ? largest / 5 : largest) ? 1 : 0);
      fill(server, "SET filler$I $P", new Elements(10_000));
      String digest;
      try (Jedis client = server.connect()) {
        read(client, type, elements, count);
        digest = call(client, "DEBUG DIGEST");
        client.save();
      }
      for (Source source : Source.values()) {
        load(server, source, RUNS_ALL || type.ordinal() % 3 == source.ordinal());
        try (Jedis client = server.connect()) {
          assertThat(call(client, "DEBUG DIGEST")).as("from %s", source).isEqualTo(digest);
          read(client, type, elements, count);
        }
      }
      try (Jedis client = server.connect()) {
        drain(client);
        assertThat(Long.parseLong(info(client, "used_memory"))).isLessThan(HEAP / 20);
        rewrite(client);
      }
      server.assertHealthy();
      idle = server;
    } catch (Exception | AssertionError e) {
      server.close();
      throw new AssertionError(e + "\nThe server's log:\n" + server.log(), e);
    }
  }

  private static void load(LaunchedServer server, Source source, boolean restarts)
      throws Exception {
    try (Jedis client = server.connect()) {
      if (source == Source.REWRITTEN_FILE) {
        rewrite(client);
      }
      if (!restarts) {
        call(client, source == Source.SNAPSHOT ? "DEBUG RELOAD NOSAVE" : "DEBUG LOADAOF");
        return;
      }
    }
    server.stop();
    if (source == Source.SNAPSHOT) {
      server.removeAppendOnlyFiles();
    }
    server.start();
  }

  /** A snapshot has its keys in any order. This file of commands has the worst one. */
  @ParameterizedTest
  @CsvSource({"Serial-jar, SETRANGE", "Serial-jar, SADD", "Serial, SADD"})
  void aLargeValueLoadsAfterManySmallOnes(String collector, String write, @TempDir Path directory)
      throws Exception {
    try (LaunchedServer server = server(directory, SMALL_HEAP, collector).start();
        Jedis client = server.connect()) {
      String large =
          write.equals("SADD")
              ? "SADD large " + "x".repeat(largestElement(client))
              : "SETRANGE large " + mostOfTheData(client) + " x";
      call(client, large);
      fill(server, StoredType.SORTED_SET.write, new Elements(10));
      String digest = call(client, "DEBUG DIGEST");
      client.del("large");
      server.stop();
      Files.writeString(
          directory.resolve("appendonlydir/appendonly.aof.1.incr.aof"),
          TestClient.encode(large.split(" ", -1)),
          StandardOpenOption.APPEND);
      try (Jedis restarted = server.start().connect()) {
        assertThat(call(restarted, "DEBUG DIGEST")).isEqualTo(digest);
      }
      server.assertHealthy();
    }
  }

  /** Nearly the largest element that the server accepts, by the rule of its documentation. */
  private static int largestElement(Jedis client) {
    long data = Long.parseLong(info(client, "jvm_heap_limit"));
    long working = Long.parseLong(info(client, "jvm_heap_hard_limit")) - data;
    return (int) (working * 118 / 100);
  }

  private static int mostOfTheData(Jedis client) {
    return (int) (Long.parseLong(info(client, "jvm_heap_limit")) * 7 / 8);
  }

  @Test
  void aFileThatIsTooLargeEndsTheStartWithOneLine(@TempDir Path directory) throws Exception {
    try (LaunchedServer server = server(directory, 3 * HEAP, "G1").start();
        Jedis client = server.connect()) {
      client.setrange("key", HEAP + MIB, "x");
      client.save();
      server.stop();
    }
    try (LaunchedServer server = server(directory, HEAP, "G1")) {
      for (String file : List.of("incr.aof", "dump.rdb")) {
        assertThat(server.start().awaitExit()).isEqualTo(1);
        assertThat(server.log())
            .contains(file + ": its data needs more", "raise -Xmx")
            .doesNotContain("check-aof", "\tat ", "Error");
        server.removeAppendOnlyFiles();
      }
    }
  }

  @Test
  void everyTypeOfTheCommandTableIsFilled() throws Exception {
    idle = takeEmptyServer("G1");
    try (Jedis client = idle.connect()) {
      Map<String, String> families = families(client);
      Set<String> unfilled = new TreeSet<>();
      client
          .command()
          .forEach((name, info) -> {
            if (info.getFlags().contains("denyoom") && families.containsKey(name)) {
              unfilled.add(families.get(name));
            }
          });
      assertThat(unfilled).contains("list", "bf");
      Arrays.stream(StoredType.values())
          .forEach(type -> unfilled.remove(families.get(type.command())));
      assertThat(unfilled)
          .as("families without a type of their own")
          .containsOnly("generic", "pubsub", "server");
    }
  }

  /** The family of each command: the prefix of its name, or else its module, or else its group. */
  private static Map<String, String> families(Jedis client) {
    Map<String, String> families = new HashMap<>();
    List<?> all = (List<?>) client.sendCommand(() -> "COMMAND".getBytes(US_ASCII), "DOCS");
    for (int i = 0; i < all.size(); i += 2) {
      String name = text(all.get(i));
      List<String> docs = ((List<?>) all.get(i + 1)).stream().map(FullServerTest::text).toList();
      String group = docs.get(docs.indexOf("group") + 1);
      String owner = group.equals("module") ? docs.get(docs.lastIndexOf("module") + 1) : group;
      families.put(name, name.contains(".") ? name.substring(0, name.indexOf('.')) : owner);
    }
    return families;
  }

  private LaunchedServer takeEmptyServer(String collector) throws IOException {
    LaunchedServer server = idle;
    if (server != null
        && server.javaOptions.equals(options(HEAP, collector))
        && server.byScript != collector.endsWith(JAR)) {
      idle = null;
      return server;
    }
    closeIdle();
    return server(Files.createTempDirectory(home, "data"), HEAP, collector).start();
  }

  private static LaunchedServer server(Path directory, int heap, String collector) {
    return new LaunchedServer(home, directory, options(heap, collector), !collector.endsWith(JAR));
  }

  /** The direct memory is that of a small container. One compiler is enough, and starts sooner. */
  private static String options(int heap, String collector) {
    return String.format(
        Locale.ROOT,
        "-Xmx%dm -XX:+Use%sGC -XX:MaxDirectMemorySize=16m -XX:TieredStopAtLevel=1",
        heap / MIB,
        collector.replace(JAR, ""));
  }

  /** Adds elements until one is refused. Returns the number of those before it. */
  private static int fill(LaunchedServer server, String write, Elements elements) throws Exception {
    int batch = Math.clamp(64 * KIB / elements.size(), 1, 500);
    try (Jedis client = server.connect()) {
      Connection connection = client.getConnection();
      for (int count = 0; ; count += batch) {
        for (int i = 0; i < batch; i++) {
          connection.sendCommand(elements.command(write, count + i));
        }
        List<Object> replies = connection.getMany(batch);
        for (int i = 0; i < batch; i++) {
          if (replies.get(i) instanceof JedisDataException refusal) {
            assertThat(refusal.getMessage()).startsWith("OOM").contains("-Xmx");
            return count + i;
          }
        }
      }
    }
  }

  private static void read(Jedis client, StoredType type, Elements elements, int count) {
    for (int i = count - 1; i >= 0; i -= count / READS + 1) {
      Object reply = client.getConnection().executeCommand(elements.command(type.read, i));
      assertThat(reply != null && (!type.hasPayload() || elements.isIn(reply)))
          .as("element %d of %d is returned", i, count)
          .isTrue();
    }
  }

  private static void rewrite(Jedis client) {
    client.bgrewriteaof();
    Await.patiently("the rewrite ends", () -> info(client, "aof_rewrite_in_progress").equals("0"));
    assertThat(info(client, "aof_last_bgrewrite_status")).isEqualTo("ok");
  }

  private static void drain(Jedis client) {
    ScanParams page = new ScanParams().count(10_000);
    String cursor = ScanParams.SCAN_POINTER_START;
    do {
      ScanResult<String> keys = client.scan(cursor, page);
      if (!keys.getResult().isEmpty()) {
        client.del(keys.getResult().toArray(String[]::new));
      }
      cursor = keys.getCursor();
    } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
    assertThat(client.dbSize()).isZero();
  }

  private static String call(Jedis client, String command) {
    String[] words = command.split(" ", -1);
    return text(
        client.sendCommand(
            () -> words[0].getBytes(US_ASCII), Arrays.copyOfRange(words, 1, words.length)));
  }

  private static String info(Jedis client, String field) {
    return client
        .info()
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .findFirst()
        .orElseThrow()
        .substring(field.length() + 1);
  }

  private static String text(Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, US_ASCII) : "";
  }
}
