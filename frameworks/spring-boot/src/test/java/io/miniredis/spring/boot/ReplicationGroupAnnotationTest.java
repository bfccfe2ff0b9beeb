package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisReplicationGroup;
import io.miniredis.server.EmbeddedReplicationGroup;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Spring Data Redis finds the Sentinels of the group in place of those of production. */
@SpringBootTest(
    properties = {
      "spring.data.redis.database=2",
      "spring.data.redis.sentinel.master=production",
      "spring.data.redis.sentinel.nodes=sentinel.invalid:26379"
    })
@MiniRedisReplicationGroup(password = "secret", config = "sentinel-password watch")
class ReplicationGroupAnnotationTest {
  @Autowired StringRedisTemplate redis;
  @Autowired LettuceConnectionFactory connections;

  @RepeatedTest(2)
  void theApplicationGoesOnThroughAHandoverAndACrash(EmbeddedReplicationGroup group) {
    assertThat(connections.isRedisSentinelAware()).isTrue();
    assertThat(redis.opsForValue().increment("n")).isEqualTo(1);

    group.failover();
    assertThat(redis.opsForValue().increment("n")).isEqualTo(2);

    group.leader().takeDown();
    assertThat(redis.opsForValue().increment("n")).isEqualTo(3);
    assertThat(group.execute(2, "GET", "n").text()).isEqualTo("3");
  }
}
