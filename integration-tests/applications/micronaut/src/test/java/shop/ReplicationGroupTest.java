package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisReplicationGroup;
import io.miniredis.server.EmbeddedReplicationGroup;
import org.junit.jupiter.api.Test;

@MiniRedisReplicationGroup(password = "secret")
@MicronautTest
class ReplicationGroupTest {
  @Test
  void servesPlainClientsAndSentinelClients(EmbeddedReplicationGroup group) {
    assertThat(group.execute("EXISTS", "starts", "starts:locks").number()).isEqualTo(2);
  }
}
