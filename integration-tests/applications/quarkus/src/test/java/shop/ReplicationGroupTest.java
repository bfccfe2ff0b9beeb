package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisReplicationGroup;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@QuarkusTest
@MiniRedisReplicationGroup(password = "secret")
@TestProfile(ReplicationGroupTest.Profile.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplicationGroupTest {
  public static class Profile implements QuarkusTestProfile {}

  @Test
  void servesPlainClientsAndSentinelClients(EmbeddedReplicationGroup group) {
    assertThat(group.execute("EXISTS", "starts", "starts:locks").number()).isEqualTo(2);
  }
}
