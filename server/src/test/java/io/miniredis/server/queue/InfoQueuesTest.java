package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.miniredis.server.command.server.UnlockedInfo;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INFO queues. */
class InfoQueuesTest {
  @RegisterExtension final TestServer server = new TestServer();
  private TestClient client;

  @BeforeEach
  void connect() {
    client = server.client();
  }

  private String info() {
    return client.send("INFO", "queues");
  }

  @Test
  void listsTheFiguresOfEachQueue() {
    client.send("SET", "string", "1");
    client.send("Q.CREATE", "mail", "BACKOFF", "0");
    client.send("Q.MPUT", "mail", "VALUES", "5", "a", "b", "c", "d", "e");
    client.send("Q.PUT", "mail", "later", "DELAY", "60000");
    client.send("Q.GET", "mail", "COUNT", "4");
    client.send("Q.DONE", "mail", "1");
    client.send("Q.FAIL", "mail", "2", "DEAD");
    client.send("Q.FAIL", "mail", "3");
    server.advance(Duration.ofMillis(2500));
    client.send("SELECT", "3");
    client.send("Q.CREATE", "a,b");
    assertThat(info())
        .contains(
            "# Queues\r\nqueues:2\r\n",
            "queue0:db=0,ready=2,oldest_ready_ms=2500,delayed=1,leased=1,suspended=0,dead=1,total_put=6,"
                + "total_done=1,total_failed=2,total_expired=0,total_dead=1,total_stale=0,"
                + "stalled_ms=0,unattended_ms=0,gathers_waiting=0,no_worker=0,on_disk=0,disk_bytes=0,"
                + "paused=0,completed=1,completed_ms=0,completed_le_100=1,completed_le_1000=1,completed_le_10000=1,"
                + "completed_le_60000=1,completed_le_600000=1,completed_le_3600000=1,key=mail\r\n",
            "queue1:db=3,ready=0,oldest_ready_ms=0,delayed=0,",
            ",key=a,b\r\n");
  }

  /** A delayed job waits only since its delay is over. */
  @Test
  void aJobIsAsOldAsTheTimeSinceItCouldBeTaken() {
    client.send("Q.CREATE", "q", "ORDER", "PRIORITY");
    client.send("Q.PUT", "q", "unimportant", "DELAY", "60000", "PRIORITY", "9");
    server.advance(Duration.ofMillis(60_000));
    server.tick();
    server.advance(Duration.ofMillis(700));
    client.send("Q.PUT", "q", "urgent");
    assertThat(info()).contains("ready=2,oldest_ready_ms=700,");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, -5})
  void theAgeOfAJobIsRightAfterAJumpOfTheWallClock(int hours) {
    server.clock().adjust(Duration.ofHours(hours));
    client.send("Q.MPUT", "q", "GROUP", "g", "VALUES", "2", "a", "b");
    server.advance(Duration.ofMillis(700));
    assertThat(info()).contains("ready=2,oldest_ready_ms=700,");
    client.send("Q.GET", "q", "LEASE", "0");
    assertThat(info()).contains("ready=1,oldest_ready_ms=700,");
  }

  @Test
  void jobsThatWaitForAStuckJobOfTheirGroupGrowOld() {
    client.send("Q.MPUT", "q", "GROUP", "stuck", "VALUES", "2", "a", "b");
    client.send("Q.GET", "q");
    server.advance(Duration.ofMillis(700));
    client.send("Q.MPUT", "q", "GROUP", "other", "VALUES", "2", "c", "d");
    client.send("Q.GET", "q");
    server.advance(Duration.ofMillis(50));
    assertThat(info()).contains("ready=2,oldest_ready_ms=750,");
    client.send("Q.CANCEL", "q", "2");
    assertThat(info()).contains("ready=1,oldest_ready_ms=50,");
  }

  @Test
  void aKeyWithControlCharactersStaysInItsLine() {
    client.send("Q.CREATE", "a\nb\\");
    assertThat(info()).contains(",key=a\\x0ab\\x5c\r\n");
  }

  @Test
  void aDeletedOrReplacedQueueIsGone() {
    for (String key : new String[] {"a", "b", "c", "d"}) {
      client.send("Q.CREATE", key);
    }
    client.send("DEL", "a");
    client.send("SET", "b", "1");
    client.send("RENAME", "c", "d");
    assertThat(info()).contains("queues:1\r\n", "key=d");
    client.send("FLUSHALL");
    assertThat(info()).contains("queues:0\r\n");
  }

  /** A script that runs for long, for instance. */
  @Test
  void monitoringShowsTheLastKnownFiguresWhileAllKeysAreLocked() {
    client.send("Q.PUT", "q", "job");
    info();
    Shards shards = server.engine().shards();
    shards.lock(shards.all());
    try {
      assertThat(CompletableFuture.supplyAsync(() -> UnlockedInfo.of(server.parts())))
          .succeedsWithin(Duration.ofSeconds(60), STRING)
          .contains("ready=1,");
    } finally {
      shards.unlock(shards.all());
    }
  }

  @Test
  void theLastOfManyQueuesAreAddedUp() {
    for (int i = 0; i < 1003; i++) {
      client.send("Q.PUT", "q" + i, "job");
    }
    assertThat(info())
        .contains("queues:1003\r\n", "queue999:", "queue_others:db=*,ready=3,")
        .doesNotContain("queue1000:");
    assertThat(client.send("INFO")).doesNotContain("# Queues");
    assertThat(client.send("INFO", "everything")).contains("# Queues");
  }

  @Test
  void deadLettersDoNotCountAsWaitingTooLong() {
    client.send("Q.CREATE", "q", "DEADLETTER", "d");
    client.send("Q.PUT", "q", "job");
    client.send("Q.GET", "q");
    client.send("Q.FAIL", "q", "1", "DEAD");
    server.advance(Duration.ofHours(1));
    assertThat(info()).contains("ready=1,oldest_ready_ms=0,");
  }

  @Test
  void queuesWithJobsComeFirst() {
    client.send("Q.CREATE", "export");
    client.send("Q.PUT", "orders", "job");
    assertThat(info()).containsPattern("queue0:.*key=orders");
  }

  @Test
  void aQueueIsUnattendedOnlyWhileAWorkerCouldTakeAJobAndNoneHasOne() {
    client.send("Q.MPUT", "q", "VALUES", "2", "a", "b");
    server.advance(Duration.ofMillis(700));
    assertThat(info()).contains("unattended_ms=700,");
    client.send("Q.GET", "q");
    server.advance(Duration.ofMillis(50));
    assertThat(info()).contains("unattended_ms=0,");
    client.send("Q.DONE", "q", "1");
    client.send("Q.PAUSE", "q");
    assertThat(info()).contains("unattended_ms=0,");
  }

  @Test
  void namesTheFewLargestAndLongestWaitingGroups() {
    client.send("Q.MPUT", "q", "GROUP", "down", "VALUES", "2", "a", "b");
    client.send("Q.GET", "q");
    client.send("Q.FAIL", "q", "1", "DELAY", "60000");
    server.advance(Duration.ofMillis(700));
    for (int i = 0; i < 100; i++) {
      client.send("Q.PUT", "q", "a", "GROUP", "tenant-" + i);
    }
    client.send("Q.MPUT", "q", "GROUP", "large\n", "VALUES", "3", "a", "b", "c");
    server.advance(Duration.ofMillis(50));

    assertThat(info())
        .contains(
            "queue0_largest0:jobs=3,group=large\\x0a\r\nqueue0_largest1:jobs=2,group=down\r\n",
            "queue0_largest4:jobs=1,",
            "queue0_oldest0:oldest_ready_ms=750,group=down\r\nqueue0_oldest1:oldest_ready_ms=50,")
        .doesNotContain("largest5", "oldest5");
  }
}
