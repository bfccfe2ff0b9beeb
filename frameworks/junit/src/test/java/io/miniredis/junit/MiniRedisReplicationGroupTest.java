package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

@MiniRedisReplicationGroup(
    systemProperties = {"shop.sentinels={masterName}@{sentinels}", "shop.uri={uri}"})
class MiniRedisReplicationGroupTest {
  @BeforeAll
  static void fill(EmbeddedReplicationGroup group) {
    group.execute(3, "SET", "n", "10");
  }

  @RepeatedTest(2)
  void eachTestFindsAllNodesAndTheBaseline(EmbeddedReplicationGroup group) {
    assertThat(group.nodes()).hasSize(3).allMatch(MiniRedis::isRunning);
    assertThat(group.leader()).isSameAs(group.node(0));
    assertThat(group.execute(3, "INCR", "n").number()).isEqualTo(11);
    group.leader().takeDown();
    group.partition(group.leader());
  }

  @Nested
  class WithoutAnnotation {
    @Test
    void hasTheAddressesOfTheEnclosingGroup(EmbeddedReplicationGroup group) {
      assertThat(System.getProperty("shop.uri")).isEqualTo(group.uri());
      assertThat(System.getProperty("shop.sentinels"))
          .isEqualTo("mymaster@" + String.join(",", group.sentinels()));
    }
  }

  @Nested
  @MiniRedisCluster(masters = 1)
  class WithACluster {
    @Test
    void hasItsOwnNodes(EmbeddedCluster cluster) {
      assertThat(cluster.nodes()).hasSize(1);
    }
  }
}
