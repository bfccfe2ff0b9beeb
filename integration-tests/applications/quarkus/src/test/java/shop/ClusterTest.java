package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisCluster;
import io.miniredis.server.EmbeddedCluster;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

@QuarkusTest
@MiniRedisCluster
@TestProfile(ClusterTest.Profile.class)
class ClusterTest {
  @Inject Carts carts;

  public static class Profile implements QuarkusTestProfile {}

  @Test
  void theClientsAreClusterClients(EmbeddedCluster cluster) {
    for (String cart : new String[] {"anna", "ben", "carl", "dora"}) {
      carts.add(cart, "apples");

      assertThat(cluster.execute("SCARD", "cart:" + cart).number()).isOne();
    }
  }
}
