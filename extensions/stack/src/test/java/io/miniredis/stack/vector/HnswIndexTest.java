package io.miniredis.stack.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HnswIndexTest {
  private static final int SIZE = 4000;
  private static final int DIMENSIONS = 12;
  private static final HnswIndex BUILT = build();

  private final Random random = new Random(2);
  private final HnswIndex index = BUILT.copy();

  @Test
  void aSearchFindsNearlyAllNeighbors() {
    assertThat(recall(null)).isGreaterThan(0.97);
  }

  @Test
  void aWideFilterIsAskedAboutFewVectors() {
    BitSet asked = new BitSet();
    index.nearest(
        clustered(random),
        10,
        30,
        id -> {
          asked.set(id);
          return id % 2 == 0;
        });
    assertThat(asked.cardinality()).isLessThan(SIZE / 10);
    assertThat(recall(id -> id % 2 == 0)).isGreaterThan(0.97);
  }

  @Test
  void aNarrowFilterIsExactUnlessTheEffortIsBounded() {
    IntPredicate narrow = id -> id % 300 == 0;
    assertThat(recall(narrow)).isEqualTo(1);
    assertThat(index.nearestWithEffort(clustered(random), 10, 10, narrow, 5)).hasSizeLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20, 500})
  void aRangeSearchFindsTheVectorsWithinTheRadius(int count) {
    double[] query = clustered(random);
    List<Neighbor> expected = index.exactNearest(query, count, id -> id % 3 > 0);
    assertThat(index.within(query, expected.getLast().distance(), 0.01, id -> id % 3 > 0))
        .isEqualTo(expected);
  }

  @Test
  @Tag("slow")
  void recallSurvivesTheReplacementOfAllVectorsAndTheRemovalOfMost() {
    for (int id = 0; id < SIZE; id++) {
      index.remove(id);
      index.add(clustered(random));
    }
    assertThat(recall(null)).isGreaterThan(0.97);
    while (index.size() > 1100) {
      int id = random.nextInt(index.size() - 1);
      index.remove(id);
      index.move(index.size(), id);
    }
    assertThat(recall(null)).isGreaterThan(0.97);
  }

  @Test
  @Tag("slow")
  void manyEqualVectorsMakeNoHubAndHideNoOthers() {
    double[] repeated = clustered(random);
    for (int i = 0; i < 2000; i++) {
      index.add(repeated);
    }
    assertThat(
            IntStream.range(0, index.size())
                .map(id -> index.links(id, 0).size())
                .max()
                .orElseThrow())
        .isLessThan(40);
    assertThat(recall(id -> id < SIZE)).isGreaterThan(0.95);
  }

  @Test
  @Tag("slow")
  void longVectorsAreNearToAllByInnerProductButKeepFewLinks() {
    HnswIndex products =
        VectorIndex.hnsw(VectorStore.float32(DIMENSIONS, DistanceMetric.IP), 8, 60);
    IntStream.range(0, 2000).forEach(i -> products.add(clustered(random)));
    assertThat(IntStream.range(0, 2000)).allMatch(id -> products.linkedIds(id, 0).length <= 24);
    double[] query = clustered(random);
    assertThat(products.nearest(query, 5, 50, null))
        .isEqualTo(products.exactNearest(query, 5, null));
  }

  @Test
  @Tag("slow")
  void removalsFreeAllMemoryAndLeaveACopyAlone() {
    assertThat(index.heapBytes() / SIZE).isBetween(130L, 180L);
    IntStream.range(0, SIZE).forEach(index::remove);
    assertThat(index.heapBytes()).isEqualTo(empty().heapBytes());
    assertThat(index.nearest(clustered(random), 1, 1, null)).isEmpty();

    HnswIndex rebuilt = build();
    for (int id = 0; id < SIZE; id++) {
      assertThat(BUILT.links(id, BUILT.level(id))).isEqualTo(rebuilt.links(id, rebuilt.level(id)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {256, 4096})
  @Tag("slow")
  void aLargeMKeepsTheRecallWithoutLinkingAllVectors(int m) {
    HnswIndex dense = VectorIndex.hnsw(VectorStore.float32(DIMENSIONS, DistanceMetric.L2), m, 60);
    IntStream.range(0, 1500).forEach(i -> dense.add(clustered(random)));
    IntStream.range(0, 20).forEach(dense::remove);

    IntStream links = IntStream.range(20, 1500).map(id -> dense.linkedIds(id, 0).length);
    assertThat(links.average().orElseThrow()).isBetween(200.0, 2.0 * HnswLinker.LARGE_M);
    for (int i = 0; i < 100; i++) {
      double[] query = clustered(random);
      assertThat(dense.nearest(query, 10, 10, null)).isEqualTo(dense.exactNearest(query, 10, null));
    }
  }

  @Test
  void aSavedGraphMustHaveEveryLinkOnceInBothDirections() {
    assertThat(restores(new int[][] {{1}}, new int[][] {{0}})).isTrue();
    assertThat(restores(new int[][] {{1}}, new int[][] {{}})).isFalse();
    assertThat(restores(new int[][] {{1, 1}}, new int[][] {{0}})).isFalse();
    assertThat(restores(new int[][] {{0}}, new int[][] {{}})).isFalse();
    assertThat(restores(new int[][] {{1}, {1}}, new int[][] {{0}})).isFalse();
  }

  private boolean restores(int[][] first, int[][] second) {
    HnswIndex restored = empty();
    restored.restore(clustered(random));
    restored.restore(clustered(random));
    return restored.restoreLinks(List.of(first, second), 2);
  }

  private double recall(IntPredicate filter) {
    long found = 0;
    for (int i = 0; i < 100; i++) {
      double[] query = clustered(random);
      List<Neighbor> exact = index.exactNearest(query, 10, filter);
      found += index.nearest(query, 10, 30, filter).stream().filter(exact::contains).count();
    }
    return found / 1000.0;
  }

  private static HnswIndex empty() {
    return VectorIndex.hnsw(VectorStore.float32(DIMENSIONS, DistanceMetric.L2), 8, 60);
  }

  private static HnswIndex build() {
    Random random = new Random(1);
    HnswIndex index = empty();
    for (int i = 0; i < SIZE; i++) {
      index.add(clustered(random));
    }
    return index;
  }

  private static double[] clustered(Random random) {
    Random center = new Random(random.nextInt(30));
    return center.doubles(DIMENSIONS, 0, 10).map(x -> x + random.nextGaussian()).toArray();
  }
}
