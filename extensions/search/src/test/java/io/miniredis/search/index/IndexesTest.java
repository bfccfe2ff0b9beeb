package io.miniredis.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.search.SearchClient;
import io.miniredis.search.SearchTestBase;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IndexesTest extends SearchTestBase {
  private static final String CREATE = "FT.CREATE idx PREFIX 1 p SCHEMA t TEXT n NUMERIC";

  private void assertFoundAfter(String command, String keys) {
    given(command);
    assertThat(found("x")).as(command).isEqualTo(keys);
  }

  @Test
  void everyKindOfWriteReachesTheNextSearch() {
    given(CREATE);
    assertFoundAfter("HSET p1 t x", "p1");
    assertFoundAfter("COPY p1 p2", "p1 p2");
    assertFoundAfter("RENAME p1 q", "p2");
    assertFoundAfter("RENAME q p3", "p2 p3");
    assertFoundAfter("EVAL \"redis.call('RESTORE','p4',0,redis.call('DUMP','p3'))\" 0", "p2 p3 p4");
    assertFoundAfter("SET p2 x", "p3 p4");
    assertFoundAfter("MOVE p3 1", "p4");
    assertFoundAfter("SWAPDB 0 1", "p3");
    assertFoundAfter("HDEL p3 t", "");
    assertThat(found("*")).isEmpty();
  }

  @Test
  void aLoadThatEndsWithSwapDbNeedsNoQueryToComplete() {
    restart("enable-debug-command yes", "appendonly yes");
    given(CREATE, "HSET p1 t x", "MOVE p1 1", "SWAPDB 0 1");

    assertFoundAfter("DEBUG LOADAOF", "p1");
  }

  @Test
  void theKeysOfAReloadThatFailsHalfwayAreIndexed() throws IOException {
    restart("enable-debug-command yes");
    given("HSET p1 t x", "SAVE", "DEL p1", CREATE);
    Path file = directory.resolve("dump.rdb");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1; // the checksum
    Files.write(file, bytes);

    assertThat(send("DEBUG RELOAD NOSAVE NOFLUSH")).startsWith("-ERR Error trying to load");

    Await.until("the loaded key is found", () -> found("x").equals("p1"));
  }

  @Test
  void expiredKeysAndFieldsAreNotFoundEvenBeforeTheirDeletion() {
    restart("enable-debug-command yes");
    given("DEBUG SET-ACTIVE-EXPIRE 0", CREATE, "HSET p1 t x", "HSET p2 t x n 1", "HSET p3 t x");
    given("EXPIRE p1 1", "HEXPIRE p2 1 FIELDS 1 t", "HEXPIRE p2 2 FIELDS 1 n");
    given("EXPIRE p3 1", "PERSIST p3");
    advance(Duration.ofSeconds(1));
    assertThat(found("x")).isEqualTo("p3");
    assertThat(send("FT.SEARCH idx '@n:[1 1]'")).isEqualTo("[:1 p2 [n 1]]");
    advance(Duration.ofSeconds(1));
    assertThat(found("*")).isEqualTo("p3");
  }

  @Test
  void evictionFreesTheMemoryOfDocuments() {
    given(CREATE, "EVAL \"for i=1,3000 do redis.call('HSET','p'..i,'t','x') end\" 0");
    long indexBytes = figure("search_used_memory_indexes");
    given(
        "CONFIG SET maxmemory-policy allkeys-lru maxmemory "
            + (figure("used_memory") - indexBytes / 2));
    given("HSET p1 t x", "CONFIG SET maxmemory 0");
    long keys = server.execute("DBSIZE").number();
    assertThat(keys).isBetween(500L, 2999L);
    assertThat(send("FT.SEARCH idx x LIMIT 0 0")).isEqualTo("[:" + keys + "]");
  }

  @Test
  void expiryFreesTheMemoryOfDocumentsWithoutAQuery() {
    given(CREATE);
    send("HSET", "p1", "t", "x".repeat(200_000));
    given("EXPIRE p1 1");
    long before = figure("search_used_memory_indexes");
    advance(Duration.ofSeconds(2));
    assertThat(send("EXISTS p1")).isEqualTo(":0");
    assertThat(figure("search_used_memory_indexes")).isLessThan(before - 100_000);
  }

  @Test
  void theBufferOfAnIndexCountsForMemory() {
    given(CREATE);
    long empty = figure("search_used_memory_indexes");
    given("HSET p1 t x");
    assertThat(figure("search_used_memory_indexes")).isGreaterThan(empty + 32_000);
  }

  @Test
  void theMemoryOfTextsWithRareWordsIncludesTheSizeOfTheirSegments() {
    Random random = new Random(33);
    for (int i = 0; i < 20; i++) {
      String words =
          random
              .ints(4000, 0, Integer.MAX_VALUE)
              .mapToObj(n -> Integer.toString(n, 36))
              .collect(Collectors.joining(" "));
      send("HSET", "p" + i, "t", words);
    }
    given(CREATE);
    Await.patiently(
        "the segments count",
        () ->
            figure("search_used_memory_indexes") > info("inverted_sz_mb") * (1 << 20)
                && info("inverted_sz_mb") > 0.7);

    given("EVAL \"for i=0,19 do redis.call('DEL','p'..i) end\" 0");
    assertThat(figure("search_used_memory_indexes")).isLessThan(120_000);
  }

  @Test
  void dictionariesAndSynonymsCountForMemoryUntilTheyAreDeleted() {
    String word = "w".repeat(50_000);
    given(CREATE, "FT.DICTADD d " + word, "FT.SYNUPDATE idx g SKIPINITIALSCAN " + word);
    assertThat(figure("search_used_memory_indexes")).isBetween(300_000L, 330_000L);
    given("FT.DICTDEL d " + word, "FT.DROPINDEX idx");
    assertThat(figure("search_used_memory_indexes")).isZero();
  }

  private long figure(String name) {
    return Long.parseLong(send("INFO").split("\n" + name + ":")[1].split("\r")[0]);
  }

  @Test
  void flushAndResetDropIndexes() {
    given(CREATE, "FLUSHALL", CREATE, "HSET p t x");
    server.reset();
    assertThat(send("FT._LIST")).isEqualTo("[]");
    assertThat(figure("search_used_memory_indexes")).isZero();
  }

  @Test
  void definitionsSurviveInSnapshots() {
    defineEverything();
    given("SAVE");
    restart();
    assertEverythingDefined();
  }

  @Test
  void definitionsSurviveInTheAppendOnlyFile() {
    restart("appendonly yes");
    defineEverything();
    restart("appendonly yes");
    assertEverythingDefined();
  }

  @Test
  void aDamagedDefinitionIsRefusedAtTheStart() throws IOException {
    restart("rdbchecksum no", "rdbcompression no");
    given(CREATE, "SAVE");
    server.close();
    Path file = directory.resolve("dump.rdb");
    Files.writeString(
        file, Files.readString(file, ISO_8859_1).replace("NUMERIC", "NUMBERS"), ISO_8859_1);
    assertThatThrownBy(this::restart)
        .hasStackTraceContaining("invalid definition of a search index");
  }

  @Test
  void anIndexSurvivesAFailover() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(2).start()) {
      MiniRedis master = cluster.masters().getFirst();
      master.execute(CREATE.split(" "));
      master.execute("HSET", "p1", "t", "x");
      master.execute("HSET", "p2", "t", "x");
      MiniRedis next = cluster.failover(master);
      assertThat(next.execute("FT.SEARCH", "idx", "x").list().getFirst().number()).isEqualTo(2);
      next.execute("FT.DROPINDEX", "idx", "DD");
      assertThat(cluster.failover(next).execute("DBSIZE").number()).isZero();
    }
  }

  private void defineEverything() {
    given("FT.CREATE flushed SCHEMA t TEXT", "FLUSHALL");
    given(CREATE, "HSET p1 t car u red", "FT.ALTER idx SCHEMA ADD u TAG", "FT.ALIASADD shop idx");
    given("FT.SYNUPDATE idx g car auto", "FT.CREATE old PREFIX 1 q SCHEMA t TEXT", "HSET q t x");
    given("FT.DROPINDEX old DD");
  }

  private void assertEverythingDefined() {
    given("HSET p2 t car u red");
    assertThat(send("FT.SEARCH shop 'auto @u:{red}' NOCONTENT")).isEqualTo("[:2 p1 p2]");
    assertThat(send("FT._LIST")).isEqualTo("[+idx]");
    assertThat(send("EXISTS q")).isEqualTo(":0");
  }

  @Test
  void termsBeyondLucenesLimitStayDistinct() {
    String head = "y".repeat(40_000);
    given(CREATE, "HSET p1 t " + head + "1", "HSET p2 t " + head + "2");
    assertThat(found(head + "2")).isEqualTo("p2");
  }

  @Test
  @Tag("slow")
  void resultsEqualAModelThroughMergesAndPurges() {
    given(CREATE);
    Map<String, Integer> model = new LinkedHashMap<>();
    Random random = new Random(22);
    for (int i = 0; i < 7000; i++) {
      String key = "p" + random.nextInt(200);
      int n = random.nextInt(10);
      model.remove(key);
      given(n == 0 ? "DEL " + key : "HSET " + key + " t w" + n % 3 + " n " + n);
      model.put(key, n);
      if (random.nextInt(60) == 0) {
        assertThat(found("w1 | @n>7"))
            .isEqualTo(
                model.entrySet().stream()
                    .filter(entry -> entry.getValue() % 3 == 1 || entry.getValue() > 7)
                    .map(Map.Entry::getKey)
                    .collect(Collectors.joining(" ")));
      }
    }
  }

  @Test
  void concurrentWritersFindTheirOwnWrites() {
    restart("io-threads 4");
    given(CREATE);
    IntStream.range(0, 4)
        .mapToObj(id ->
            CompletableFuture.runAsync(() -> writeAndSearch(id), work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(send("FT.SEARCH idx * LIMIT 0 0")).isEqualTo("[:800]");
  }

  private void writeAndSearch(int id) {
    try (SearchClient own = new SearchClient(server.port())) {
      for (int i = 1; i <= 200; i++) {
        own.send("HSET p" + id + ":" + i + " t w" + id);
        if (i % 20 == 0) {
          assertThat(own.send("FT.SEARCH idx w" + id + " LIMIT 0 0")).isEqualTo("[:" + i + "]");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
