package io.miniredis.it.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An element that was removed is unreachable, though its key, its connection and its event loop
 * live on. Each case has a server of its own, so that no later command overwrites a stale
 * reference, and one heap dump serves them all.
 */
@Tag("slow")
class RemovedElementsTest {
  /** Several times what the fixed buffers of a server hold of it. */
  private static final int ELEMENT_BYTES = 600_000;

  private static final int MAX_DUMPS = 20;

  /** An element repeats these seven bytes and one for its case. */
  private static final String WORD = "zqxjkvw";

  /**
   * The commands that store an element, and those that remove it. {@code @} is the element, and
   * {@code %} the number of the last delivery. A command after {@code !} must fail, and one after
   * {@code &} blocks a second client. {@code LATER} advances the clock by a day.
   */
  private static final String CASES =
      """
      SET k @; GET k | SET k v
      APPEND k @; GETRANGE k 0 -1 | SET k v GET
      SET @ v EX 5; GET @ | LATER; EXISTS k
      SET k @; SET j v | MULTI; GETDEL k; EXEC
      SET k @; SET j v | MULTI; ECHO @; DISCARD; DEL k
      SET k @; SET j v | EVAL return(redis.call('GETDEL','k')) 0
      HSET k a v f @; HGETALL k | HDEL k f
      HSET k a v f @; HSCAN k 0 | HSET k f v
      HSET k a v @ v; HEXPIRE k 5 FIELDS 1 @ | LATER; HGETALL k
      RPUSH k @ v; LINDEX k 0 | LPOP k
      RPUSH k v @ v; SORT k ALPHA | LSET k 1 v
      RPUSH k @ v | & BLPOP j 0; LMOVE k j LEFT LEFT
      ZADD k 1 @ 2 v | & BZPOPMIN j 0; ZRANGESTORE j k 0 0; ZREM k @
      SADD k v @; SUNION k j | SREM k @
      ZADD k 1 @ 2 v; ZRANGE k 0 -1 | ZPOPMIN k
      GEOADD k 1 1 @ 2 2 v; GEOSEARCH k FROMLONLAT 1 1 BYRADIUS 1 km | ZREM k @
      XADD k 1 f @; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k > | XDEL k 1
      XADD k 1 @ v; XINFO STREAM k | XADD k MAXLEN 1 2 f v
      XGROUP CREATE k g 0 MKSTREAM; XGROUP CREATECONSUMER k g @ | XGROUP DELCONSUMER k g @
      ARSET k 0 v @; ARGET k 1 | ARDEL k 1
      Q.CREATE k; Q.PUT k @ ID j; Q.GET k | Q.DONE k j
      Q.CREATE k; Q.PUT k @; Q.GET k | Q.DONE k 1
      Q.CREATE k LEASE 0; Q.PUT k @ ID j | Q.GET k
      Q.CREATE k; Q.PUT k @ ID j GROUP g; Q.PEEK k | Q.CANCEL k j
      Q.CREATE k; Q.PUT k @ ID j TTL 5000 | LATER
      Q.CREATE k; Q.PUT k @ ID j DELAY 5000 | Q.PURGE k
      Q.PUT k @ ID j | Q.UPDATE k j PAYLOAD v
      Q.PUT k @ ID j; Q.GET k; Q.PUT k v ID j REPLACE | Q.DONE k j
      Q.CREATE k; Q.PUT k @ ID j; Q.GET k | ! Q.DONE k j other; Q.FAIL k j RELEASE; Q.CANCEL k j
      Q.CREATE k DEADLETTER d; Q.CREATE d; Q.PUT k @ ID j; Q.GET k; Q.FAIL k j DEAD | Q.PURGE d
      Q.CREATE k; & Q.GET k TIMEOUT 0; Q.PUT k @ ID j | Q.DONE k j
      Q.CREATE k RESULTS 5000; Q.PUT k v ID j; Q.GET k; Q.DONE k j RESULT @; Q.RESULT k j | LATER
      Q.CREATE k; Q.PUT k v ID j; Q.GET k; Q.STEP k j s @ DELIVERY % | Q.DONE k j
      Q.CREATE k; Q.CREATE c; Q.PUT k @ ID j; Q.GET k; Q.GATHER k j s DELIVERY % INTO c VALUES 1 @ | Q.CANCEL k j
      Q.CREATE k; Q.REPEAT k r EVERY 5000 @; Q.TRIGGER k r | Q.UNREPEAT k r; Q.PURGE k
      JSON.SET k $ {"a":"@","b":1}; JSON.GET k $.a | JSON.DEL k $.a
      JSON.SET k $ {"@":1,"b":1}; JSON.OBJKEYS k | JSON.MERGE k $ {"@":null}
      JSON.SET k $ [1,"@"]; JSON.GET k $[?(@=="v")] | JSON.ARRPOP k
      TS.CREATE k LABELS l @; TS.QUERYINDEX l=@ | TS.ALTER k LABELS l v
      VADD k VALUES 2 1 1 v; VADD k VALUES 2 1 2 @; VSIM k ELE v | VREM k @
      VADD k VALUES 2 1 1 v SETATTR {"a":"@"}; VSIM k ELE v FILTER .a | VSETATTR k v {}
      TOPK.RESERVE k 1; TOPK.ADD k @; TOPK.LIST k | TOPK.INCRBY k v 100
      FT.SUGADD k v 1; FT.SUGADD k w 1 PAYLOAD @; FT.SUGGET k w WITHPAYLOADS | FT.SUGDEL k w
      FT.CREATE i SCHEMA t TEXT; HSET k t v f @; FT.SEARCH i v | HDEL k f
      FT.CREATE i SCHEMA t TEXT n NUMERIC; HSET k n 1 t @; FT.AGGREGATE i * LOAD * | HDEL k t
      FT.CREATE i SCHEMA t TAG SORTABLE n NUMERIC; HSET k n 1 t @; FT.SEARCH i * SORTBY t | HDEL k t
      FT.CREATE i ON JSON SCHEMA $.t AS t TEXT; JSON.SET k $ {"t":"@"}; FT.SEARCH i * | JSON.DEL k $.t
      FT.CREATE i PAYLOAD_FIELD p SCHEMA t TEXT; HSET j t v; HSET k t v p @; HSET l t v p @ | HDEL k p; HDEL l p
      FT.CREATE i SCHEMA t TEXT SORTABLE NOINDEX n NUMERIC; HSET j n 1; HSET k n 1 t @; HSET l t @; HDEL l t | HDEL k t
      SUBSCRIBE @ | UNSUBSCRIBE; PUBLISH @ @
      WATCH @ | UNWATCH
      """;

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened.reversed()) {
      resource.close();
    }
  }

  @Test
  void areUnreachable() throws IOException {
    run(CASES.lines(), false);
  }

  @Test
  void areUnreachableAfterTheyWereLoggedSavedAndReplicated() throws IOException {
    run(Sample.of(CASES.lines()), true);
  }

  private void run(Stream<String> lines, boolean durable) throws IOException {
    List<Case> cases = new ArrayList<>();
    for (String line : lines.toList()) {
      cases.add(new Case(line, (char) ('0' + cases.size()), durable));
    }
    cases.forEach(Case::store);
    long[] stored = liveBytes();
    assertThat(cases).as("not stored").noneMatch(c -> stored[c.letter] < ELEMENT_BYTES * 0.9);

    cases.forEach(Case::remove);
    List<String> kept = kept(cases);
    for (int i = 0; i < MAX_DUMPS && !kept.isEmpty(); i++) {
      kept = kept(cases); // a search index frees its documents in the background
    }
    assertThat(kept).isEmpty();
  }

  private List<String> kept(List<Case> cases) throws IOException {
    long[] left = liveBytes();
    return cases.stream()
        .filter(c -> left[c.letter] > ELEMENT_BYTES * 0.9)
        .map(c -> c.line + ": " + left[c.letter] + " bytes")
        .toList();
  }

  /** The reachable bytes of each element, by the letter of its case. */
  private long[] liveBytes() throws IOException {
    Path dump = directory.resolve("heap.hprof");
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpHeap(dump.toString(), true);
    long word = ByteBuffer.wrap((WORD + "\0").getBytes(ISO_8859_1)).getLong() >>> Byte.SIZE;
    long[] bytes = new long[256];
    try (FileChannel file = FileChannel.open(dump)) {
      ByteBuffer block = ByteBuffer.allocate(1 << 20);
      long latest = 0;
      while (file.read(block.clear()) > 0) {
        byte[] array = block.array();
        for (int i = 0, end = block.position(); i < end; i++) {
          latest = latest << Byte.SIZE | (array[i] & 0xff);
          if (latest >>> Byte.SIZE == word) {
            bytes[array[i] & 0xff] += Long.BYTES;
          }
        }
      }
    }
    Files.delete(dump);
    return bytes;
  }

  private final class Case {
    final String line;
    final char letter;
    private final MiniRedis server;
    private final TestClient client;
    private final boolean durable;
    private String delivery = "";

    Case(String line, char index, boolean durable) throws IOException {
      this.line = line;
      this.durable = durable;
      letter = index < '\\' ? index : (char) (index + 1); // JSON would escape it
      MiniRedis.Builder builder = builder();
      if (durable) {
        builder
            .config("dir", Files.createTempDirectory(directory, "data").toString())
            .config("appendonly yes")
            .config("appendfsync no");
      }
      server = open(builder.start());
      server.clock().freeze();
      client = connect();
      if (durable) {
        open(builder().replicaOf(server).start());
      }
    }

    private static MiniRedis.Builder builder() {
      return MiniRedis.builder()
          .stack()
          .config("io-threads 1")
          .config("repl-backlog-size 16kb")
          .config("enable-debug-command yes");
    }

    void store() {
      run(line.substring(0, line.indexOf(" | ")));
      if (durable && !line.startsWith("SUBSCRIBE")) {
        run("DUMP k; DEBUG DIGEST; SAVE; WAIT 1 0");
      }
    }

    void remove() {
      run(line.substring(line.indexOf(" | ") + 3));
      run(durable ? "WAIT 1 0; PING" : "PING"); // the event loop has ended the batch before
    }

    private void run(String commands) {
      for (String command : commands.split("; ")) {
        String[] words = words(command.replaceFirst("^[!&] ", ""));
        if (command.equals("LATER")) {
          server.clock().advance(Duration.ofDays(1));
        } else if (command.startsWith("&")) {
          connect().write(words);
          Await.until(command + " blocks", () -> server.blockedClients() == 1);
        } else {
          String reply = client.send(words);
          assertThat(reply.startsWith("-"))
              .withFailMessage("%s: %.200s", command, reply)
              .isEqualTo(command.startsWith("!"));
          if (command.startsWith("Q.GET")) {
            delivery = reply.substring(reply.lastIndexOf(':') + 1).replace("]", "");
          }
        }
      }
    }

    private String[] words(String command) {
      String element = command.contains("@") ? (WORD + letter).repeat(ELEMENT_BYTES / 8) : "";
      return Arrays.stream(command.split(" "))
          .map(word -> word.contains("(@") ? word : word.replace("@", element))
          .map(word -> word.equals("%") ? delivery : word)
          .toArray(String[]::new);
    }

    private TestClient connect() {
      return open(new TestClient(server.port()).timeout(Duration.ofMinutes(1)));
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }
}
