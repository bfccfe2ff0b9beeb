package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * After a full synchronization, the append-only file has the old data until its new base is
 * complete. A replica that is promoted meanwhile acknowledges no write.
 */
@Timeout(120)
class PromotedReplicaTest {
  private final MiniRedis master = MiniRedis.start();
  private final LocalEngine replica = new LocalEngine("appendonly yes", "save ");
  private final LocalEngine.Client client = replica.client();
  private volatile CountDownLatch baseMayBegin = new CountDownLatch(0);
  private volatile boolean baseFails;
  private final Persistence persistence =
      replica.persistenceOn(
          new CrashingDisk() {
            @Override
            public Appender append(Path file) throws IOException {
              if (file.toString().endsWith("-base")) {
                Await.latch(baseMayBegin);
                if (baseFails) {
                  throw new IOException("No space left on device");
                }
              }
              return super.append(file);
            }
          });

  @BeforeEach
  void promoteAndWrite() throws IOException {
    master.execute("SET", "old", "1");
    persistence.start();
    baseMayBegin = new CountDownLatch(1);
    replica.parts().replication().start();
    client.send("REPLICAOF 127.0.0.1 " + master.port());
    Await.until("it has the data", () -> client.send("GET old").equals("1"));
    assertThat(client.sendAndResume("REPLICAOF NO ONE")).isEqualTo("+OK");
    assertThat(client.send("SET new 1")).isEqualTo("+OK");

    assertThat(Replies.mayLeave(replica.engine, Need.WRITE)).isFalse();
    assertThat(Replies.mayLeave(replica.engine, Need.NONE)).isTrue();
  }

  @AfterEach
  void close() {
    baseMayBegin.countDown();
    replica.engine.end();
    persistence.end();
    master.close();
    replica.engine.tasks().close(60_000);
  }

  @Test
  void theWriteIsAcknowledgedOnceTheBaseIsComplete() {
    baseMayBegin.countDown();

    assertThat(Replies.await(replica.engine, Need.WRITE)).isTrue();
  }

  @Test
  void ifTheBaseFailsTheWriteIsNotAcknowledgedAndLaterOnesAreRefused() {
    baseFails = true;
    baseMayBegin.countDown();

    assertThat(Replies.await(replica.engine, Need.WRITE)).isFalse();
    Await.until("writes are refused", () -> client.send("SET new 2").startsWith("-MISCONF"));
  }
}
