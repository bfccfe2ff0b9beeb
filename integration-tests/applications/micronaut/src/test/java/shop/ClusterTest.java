package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.micronaut.context.annotation.Property;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisCluster;
import io.miniredis.server.EmbeddedCluster;
import jakarta.inject.Inject;
import java.util.Map;
import org.junit.jupiter.api.Test;

@MicronautTest
@MiniRedisCluster
@Property(name = "redis.uris", value = "redis://127.0.0.1:${decoy.port}")
@Property(name = "redis.read-from", value = "upstream")
class ClusterTest {
  @Inject StatefulRedisClusterConnection<String, String> redis;

  @Test
  void theClientFindsAllNodes(EmbeddedCluster cluster) {
    redis.sync().mset(Map.of("anna", "1", "ben", "2", "carl", "3"));

    assertThat(cluster.execute("GET", "ben").text()).isEqualTo("2");
  }
}
