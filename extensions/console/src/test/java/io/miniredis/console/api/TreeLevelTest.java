package io.miniredis.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A level keeps few nodes, and its figures are exact nevertheless. */
class TreeLevelTest {
  private final List<String> keys =
      new ArrayList<>(IntStream.range(0, 3000).mapToObj(i -> "u:" + i % 1000 + ":" + i).toList());

  TreeLevelTest() {
    keys.addAll(List.of("u:", "u:5", "u::x"));
    Collections.shuffle(keys, new Random(1));
  }

  @Test
  void thePagesTogetherHaveEveryNodeOnceWithItsExactCount() {
    List<TreeLevel.Node> nodes = new ArrayList<>();
    TreeLevel level;
    do {
      level =
          count(
              new TreeLevel(
                  "u:", ":", false, nodes.isEmpty() ? null : nodes.get(nodes.size() - 1).name()));
      nodes.addAll(level.page());
      assertThat(level.keys()).isEqualTo(keys.size());
    } while (level.hasMore());

    assertThat(nodes)
        .extracting(TreeLevel.Node::name)
        .hasSize(1003)
        .doesNotHaveDuplicates()
        .isSorted();
    assertThat(nodes)
        .filteredOn(node -> node.name().matches("u:\\d+:"))
        .hasSize(1000)
        .allMatch(node -> node.keys() == 3);
  }

  @Test
  void theLargestKeysAreThoseOfAllKeys() {
    assertThat(count(new TreeLevel("", "", true, null)).page())
        .hasSize(TreeLevel.PAGE)
        .allMatch(node -> node.bytes() == "u:999:2999".length());
  }

  @Test
  void aRankingOfTooManyBranchesIsMarkedAsPartial() {
    TreeLevel level = new TreeLevel("", ":", true, null);
    IntStream.range(0, TreeLevel.MAX_RANKED_BRANCHES).forEach(i -> level.add(i + ":x", 1));
    assertThat(level.isPartial()).isFalse();
    level.add("more:x", 1);
    assertThat(level.isPartial()).isTrue();
  }

  private TreeLevel count(TreeLevel level) {
    keys.forEach(key -> level.add(key, key.length()));
    return level;
  }
}
