package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What replicas hold after LMOVEM of a whole list onto itself, and after HIMPORT in a script. */
@Tag("slow")
class NewerCommandsOnReplicasTest {
  @Test
  void aReplicaHasTheDataOfItsMaster() {
    try (MiniRedis master = MiniRedis.builder().start();
        MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
      write(master);

      Await.until("the last write arrives", () -> replica.execute("DBSIZE").number() == 3);
      assertHasTheWrites(replica);
    }
  }

  @Test
  void aNewLeaderHasTheDataOfTheOldOne() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
      write(group.leader());

      group.failover(group.replicas().getFirst());
      assertHasTheWrites(group.leader());
    }
  }

  private static void write(MiniRedis server) {
    try (TestClient client = new TestClient(server.port())) {
      assertThat(
              client.pipeline(
                  "RPUSH l a b",
                  "EXPIREAT l 33177117420",
                  "BLESS SET l NO-EVICT",
                  "LMOVEM l l LEFT LEFT COUNT 10 OBO",
                  "HIMPORT PREPARE f a b",
                  "EVAL redis.call('HIMPORT','PREPARE','f','b','a')"
                      + "redis.call('HIMPORT','SET',KEYS[1],'f',1,2) 1 scripted",
                  "HIMPORT SET direct f 1 2"))
          .noneMatch(reply -> reply.startsWith("-"));
    }
  }

  private static void assertHasTheWrites(MiniRedis server) {
    try (TestClient client = new TestClient(server.port())) {
      assertThat(
              client.pipeline(
                  "LRANGE l 0 -1", "EXPIRETIME l", "HMGET scripted a b", "HMGET direct a b"))
          .containsExactly("[b a]", ":33177117420", "[2 1]", "[1 2]");
      assertThat(client.send("BLESS", "GET", "l")).contains("NO-EVICT");
    }
  }
}
