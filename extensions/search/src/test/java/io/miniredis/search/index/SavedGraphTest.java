package io.miniredis.search.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SavedGraphTest extends SearchTestBase {
  private static final int VECTORS = 1500;
  private static final String[] PLAIN_FILES = {"rdbchecksum no", "rdbcompression no"};

  private final List<String> vectors = new ArrayList<>();

  @BeforeEach
  void captureLog() {
    TestLogs.keepAll(true);
  }

  @AfterEach
  void releaseLog() {
    TestLogs.keepAll(false);
  }

  private static String log() {
    return String.join("\n", TestLogs.takeAll());
  }

  private void indexVectors() {
    Random random = new Random(33);
    for (int i = 0; i < VECTORS; i++) {
      vectors.add(blob(random.nextFloat(), random.nextFloat(), random.nextFloat()));
      given("HSET " + i + " v " + vectors.get(i));
    }
    given(
        "FT.CREATE idx SCHEMA v VECTOR HNSW 8 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2 EF_CONSTRUCTION 20");
  }

  /** Checks that each vector finds itself, also after the graph has caught up. */
  private void assertFoundFrom(int first) {
    Await.patiently("the graph is complete", () -> info("indexing") == 0);
    assertThat(IntStream.range(first, VECTORS).filter(i -> i % 5 == 0))
        .allSatisfy(i ->
            assertThat(found("*=>[KNN 1 @v $q]", "DIALECT 2 PARAMS 2 q " + vectors.get(i)))
                .isEqualTo(Integer.toString(i)));
    assertThat(info("num_docs")).isEqualTo(VECTORS - first);
  }

  private void assertRestored() {
    assertThat(log())
        .containsPattern("Index idx: restored the graph of v with 1[345]\\d\\d vectors");
  }

  @Test
  void aSnapshotHasTheGraphInSeveralPieces() throws IOException {
    indexVectors();
    given("SAVE");
    restart();

    assertFoundFrom(0);
    assertRestored();
    assertThat(Files.readString(directory.resolve("dump.rdb"), ISO_8859_1).split("derived-search"))
        .hasSizeGreaterThan(2);
  }

  @Test
  void aRewrittenAppendOnlyFileHasTheGraph() {
    restart("appendonly yes");
    indexVectors();
    given("BGREWRITEAOF");
    Await.patiently(
        "the rewrite has ended",
        () ->
            send("INFO persistence")
                .contains("aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0"));
    given("DEL 0 1 2");
    restart("appendonly yes");

    assertFoundFrom(3);
    assertRestored();
  }

  @Test
  void aGraphThatIsNotRestoredYetIsSavedAgain() {
    indexVectors();
    given("SAVE");
    server.close();
    time.stopBuilds();
    startAgain();
    time.awaitStopped(1);
    given("SAVE");
    TestLogs.takeAll();
    restart();

    assertFoundFrom(0);
    assertRestored();
  }

  @ParameterizedTest
  @CsvSource({
    "60, restored the graph",
    "1000, 'has lost too many of its vectors, so it is rebuilt'"
  })
  void vectorsThatHaveExpiredAreDroppedFromTheGraph(int expired, String line) {
    indexVectors();
    given("EVAL \"for i=0," + expired + "-1 do redis.call('EXPIRE',i,10) end\" 0", "SAVE");
    server.close();
    time.advance(Duration.ofSeconds(20));
    startAgain();

    assertFoundFrom(expired);
    assertThat(log()).contains(line);
  }

  @Test
  void aDamagedGraphIsRebuiltWithALineInTheLog() throws IOException {
    restart(PLAIN_FILES);
    indexVectors();
    given("SAVE");
    server.close();
    Path file = directory.resolve("dump.rdb");
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, ISO_8859_1).indexOf("derived-search") + 1000] ^= 1;
    Files.write(file, bytes);
    startAgain(PLAIN_FILES);

    assertFoundFrom(0);
    assertThat(log()).contains("the saved graph of v is damaged, so it is rebuilt");
  }
}
