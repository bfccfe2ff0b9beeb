package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.miniredis.search.SearchTestBase;
import io.miniredis.stack.vector.VectorType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VectorFieldTest extends SearchTestBase {
  private static final String ORIGIN = " DIALECT 2 PARAMS 2 q " + blob(0, 0);

  private void points(String algorithm) {
    given(
        "FT.CREATE idx SCHEMA g TAG v VECTOR "
            + algorithm
            + " 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
    given(
        "HSET far g x v " + blob(3, 4),
        "HSET mid g x v " + blob(0, 2),
        "HSET near v " + blob(1, 0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLAT", "HNSW", "SVS-VAMANA"})
  void findsTheNearestAndThoseInRange(String algorithm) {
    points(algorithm);
    assertThat(send("FT.SEARCH idx '*=>[KNN 2 @v $q AS d]' SORTBY d RETURN 1 d" + ORIGIN))
        .isEqualTo("[:2 near [d 1] mid [d 4]]");
    assertThat(found("@g:{x}=>[KNN 1 @v $q]", ORIGIN)).isEqualTo("mid");
    assertThat(found("@v:[VECTOR_RANGE 4 $q]=>{$yield_distance_as:d}", "SORTBY d" + ORIGIN))
        .isEqualTo("near mid");
    given("HSET mid g y", "HSET far v " + blob(0, 0), "DEL near");
    assertThat(found("*=>[KNN 9999999999 @v $q]", "SORTBY __v_score" + ORIGIN))
        .isEqualTo("far mid");
  }

  @Test
  void refusesBadVectors() {
    points("FLAT");
    given("HSET far v short", "HSET mid v " + blob(Float.NaN, 0));
    assertThat(found("*")).isEqualTo("near");
    assertThat(found("*=>[KNN 1 @v $q]", "DIALECT 2 PARAMS 2 q abc")).contains("blob size (3)");
    assertThat(found("*=>[KNN 1 @v $q EF_RUNTIME 5]", ORIGIN)).contains("Invalid option");
    assertThat(found("*=>[KNN 1 @v $q AS g]", ORIGIN)).contains("already exists in schema");
  }

  @Test
  void aDocumentWithSeveralVectorsCountsOnce() {
    given(
        "FT.CREATE idx ON JSON SCHEMA $[*] AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
    given("JSON.SET a $ [[1,0],[0,1],[1,1]]", "JSON.SET b $ [[9,9],[2,0]]", "JSON.SET c $ [[5,5]]");
    assertThat(found("*=>[KNN 2 @v $q]", ORIGIN)).isEqualTo("a b");
  }

  @ParameterizedTest
  @ValueSource(floats = {0, 0.1f})
  @Tag("slow")
  void manyEqualVectorsDoNotMakeOtherVectorsUnreachable(float placeholder) {
    given(
        "FT.CREATE idx SCHEMA v VECTOR HNSW 8 TYPE FLOAT32 DIM 16 DISTANCE_METRIC L2 EF_CONSTRUCTION 40");
    Random random = new Random(1);
    List<String> vectors = new ArrayList<>();
    for (int i = 0; i < 1500; i++) {
      float[] vector = new float[16];
      for (int j = 0; j < vector.length; j++) {
        vector[j] = i % 5 == 0 ? placeholder : 2 * random.nextFloat() - 1;
      }
      vectors.add(blob(vector));
      given("HSET " + i + " v " + vectors.get(i));
    }

    assertThat(IntStream.range(0, 500).filter(i -> i % 5 != 0))
        .filteredOn(i ->
            !found("*=>[KNN 1 @v $q]", "DIALECT 2 PARAMS 2 q " + vectors.get(i)).equals("" + i))
        .hasSizeLessThan(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLAT", "HNSW", "SVS-VAMANA"})
  void documentsWithEqualVectorsAreFoundFilteredAndDeletedOneByOne(String algorithm) {
    points(algorithm);
    given("HSET b v " + blob(1, 0), "HSET c g x v " + blob(1, 0), "HSET d v " + blob(1, 0));

    assertThat(found("*=>[KNN 3 @v $q]", ORIGIN)).isEqualTo("near b c");
    assertThat(found("@g:{x}=>[KNN 2 @v $q]", ORIGIN)).isEqualTo("mid c");
    given("DEL near c");
    assertThat(found("@v:[VECTOR_RANGE 1 $q]", ORIGIN)).isEqualTo("b d");
    given("DEL b d", "HSET e v " + blob(9, 9), "HSET f v " + blob(1, 0));
    assertThat(found("@v:[VECTOR_RANGE 1 $q]", ORIGIN)).isEqualTo("f");
  }

  @ParameterizedTest
  @CsvSource({"FLOAT32, 4", "FLOAT16, 2", "BFLOAT16, 2", "INT8, 1", "UINT8, 1"})
  void aVectorTakesTheSizeOfItsType(String type, int bytes) {
    given("FT.CREATE idx SCHEMA v VECTOR FLAT 6 TYPE " + type + " DIM 4096 DISTANCE_METRIC COSINE");
    for (char c = 'A'; c <= 'J'; c++) {
      given("HSET " + c + " v " + String.valueOf(c).repeat(4 * bytes) + "A".repeat(4092 * bytes));
    }

    long memory = Long.parseLong(send("FT.INFO idx").replaceAll(".*\\+memory :(\\d+).*", "$1"));
    assertThat(memory).isCloseTo(10L * 4096 * bytes, withinPercentage(5));
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT16, 0.1, 0.0999755859375, 65520",
    "FLOAT16, -1e-7, -1.1920928955078125e-7, -70000",
    "FLOAT16, 2047.9, 2048, 1e9",
    "BFLOAT16, -1.01, -1.0078125, 1e39",
    "INT8, -128, -128, 128",
    "UINT8, 255, 255, 0.5"
  })
  void numbersOfJsonAreRoundedToTheTypeOrRefused(
      String type, String given, String stored, String refused) {
    given(
        "FT.CREATE idx ON JSON SCHEMA $ AS v VECTOR FLAT 6 TYPE "
            + type
            + " DIM 1 DISTANCE_METRIC L2");
    given("JSON.SET a $ [" + given + "]", "JSON.SET b $ [" + refused + "]");

    String zero = "\\x00".repeat(VectorType.valueOf(type).bytes());
    String reply =
        send(
            "FT.SEARCH idx '*=>[KNN 2 @v $q AS d]' RETURN 1 d DIALECT 2 PARAMS 2 q \""
                + zero
                + '"');
    assertThat(Double.parseDouble(reply.replaceAll("\\[:1 a \\[d (.*)]]", "$1")))
        .isCloseTo(Math.pow(Double.parseDouble(stored), 2), withinPercentage(1e-4));
  }

  @Test
  void onlyAHitThatMatchesThroughARangeHasItsDistance() {
    points("FLAT");
    given("HSET near g y");
    String query = "'(@g:{x} @v:[VECTOR_RANGE 4 $q]=>{$YIELD_DISTANCE_AS:d}) | @g:{y}'";
    assertThat(send("FT.SEARCH idx " + query + " RETURN 1 d" + ORIGIN))
        .contains("mid [d 4]")
        .contains("near []");
  }

  @ParameterizedTest
  @CsvSource({"FLOAT32, 4", "FLOAT16, 2", "BFLOAT16, 2", "INT8, 1", "UINT8, 1"})
  void theSizeOfAnIndexOfShortVectorsFollowsTheirType(String type, int bytes) {
    given("FT.CREATE idx SCHEMA v VECTOR FLAT 6 TYPE " + type + " DIM 32 DISTANCE_METRIC L2");
    for (char c = 'A'; c <= 'C'; c++) {
      given("HSET " + c + " v " + String.valueOf(c).repeat(32 * bytes));
    }
    given("DEL C");
    assertThat(info("vector_index_sz_mb") * (1 << 20))
        .isCloseTo(2.0 * 32 * bytes, withinPercentage(1));
  }
}
