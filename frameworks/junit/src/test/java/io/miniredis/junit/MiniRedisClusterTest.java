package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

@MiniRedisCluster(masters = 2, replicas = 1, systemProperties = "shop.nodes={nodes}")
class MiniRedisClusterTest {
  private final EmbeddedCluster cluster;

  MiniRedisClusterTest(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  @RepeatedTest(2)
  void eachTestFindsAllNodesAndNoData() {
    assertThat(cluster.nodes()).hasSize(4).allMatch(MiniRedis::isRunning);
    assertThat(cluster.execute("INCR", "a").number()).isEqualTo(1);
    cluster.masterOf("a").takeDown();
  }

  @Nested
  class WithoutAnnotation {
    @Test
    void sharesTheCluster(EmbeddedCluster same) {
      assertThat(same).isSameAs(cluster);
      assertThat(System.getProperty("shop.nodes")).isEqualTo(String.join(",", same.addresses()));
    }
  }

  @Nested
  @MiniRedisCluster(masters = 1)
  class WithAnnotation {
    @Test
    void hasItsOwn(EmbeddedCluster own) {
      assertThat(own.nodes()).hasSize(1);
    }
  }
}
