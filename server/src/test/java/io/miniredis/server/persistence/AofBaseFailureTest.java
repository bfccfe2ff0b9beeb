package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Failures while the base of a new append-only file is written. */
@Timeout(60)
class AofBaseFailureTest {
  private final BaseDisk disk = new BaseDisk();
  private final LocalEngine local = new LocalEngine("save 100000 100000");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);

  /** A disk that runs an action while a snapshot or base is written. */
  private static final class BaseDisk extends CrashingDisk {
    private volatile Runnable meanwhile = () -> {};
    private volatile String refused = "(nothing)";

    @Override
    public Appender append(Path file) throws IOException {
      Appender out = super.append(file);
      String name = file.getFileName().toString();
      return name.endsWith("-base") || name.endsWith(".rdb") ? new Base(out) : out;
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      if (to.toString().endsWith(refused)) {
        throw new IOException("Input/output error");
      }
      super.rename(from, to);
    }

    private final class Base extends ForwardingAppender {
      Base(Appender out) {
        super(out);
      }

      @Override
      public void write(ByteBuffer bytes) throws IOException {
        Runnable once = meanwhile;
        meanwhile = () -> {};
        once.run();
        super.write(bytes);
      }
    }
  }

  /** Switches the append-only file on, and runs commands while its base is written. */
  private void switchOn(Runnable commands) {
    CountDownLatch writing = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1);
    disk.meanwhile =
        () -> {
          writing.countDown();
          Await.latch(done);
        };
    assertThat(client.send("CONFIG SET appendonly yes")).isEqualTo("+OK");
    Await.until(
        "its base is being written",
        () -> {
          local.engine.serverCron().tick(); // the previous job may have ended a moment later
          return writing.getCount() == 0;
        });
    commands.run();
    done.countDown();
  }

  private void switchOff() {
    client.send("CONFIG SET appendonly no");
    Await.until("it is off", () -> !persistence.log().isAppending());
    settle();
  }

  private void settle() {
    Await.until(
        "nothing is done in the background",
        () -> {
          local.engine.serverCron().tick();
          PersistenceInfo info = persistence.info();
          return !info.isRewriting() && !info.isSaving() && !info.isRewriteScheduled();
        });
  }

  private void tick() {
    local.advance(Duration.ofSeconds(2));
    local.engine.serverCron().tick();
  }

  private void end() {
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  /**
   * Starts a server on the disk as it is, and returns the data that another one finds afterwards.
   */
  private String foundByTheNextButOne() throws IOException {
    String found = "";
    for (int i = 0; i < 2; i++) {
      LocalEngine next = new LocalEngine("appendonly yes", "save 100000 100000");
      Persistence loaded = next.persistenceOn(disk);
      loaded.start();
      found = next.client().send("GET a");
      loaded.disableSaveAtEnd();
      loaded.end();
      next.close();
    }
    return found;
  }

  @Test
  void theNewIncrementalFileFailsBeforeTheBaseIsComplete() throws Exception {
    persistence.start();
    switchOn(() -> {
      disk.hook( // a write that fails with an IOException would be continued
          () -> {
            disk.hook(() -> {});
            throw new IllegalStateException("the writer ends");
          });
      client.send("SET a 1");
      Await.until("it is noticed", () -> persistence.info().appendingFailed());
    });
    settle();
    assertThat(client.send("SET a 2")).startsWith("-MISCONF");
    Await.until(
        "it is written again",
        () -> {
          tick();
          return client.send("SET a 2").equals("+OK");
        });
    Await.until(
        "all is durable",
        () -> {
          tick();
          return persistence.log().isDurable();
        });
    end();
    assertThat(TestLogs.takeErrors()).isNotEmpty();
    assertThat(foundByTheNextButOne()).isEqualTo("2");
  }

  @Test
  void memoryRunsOutWhileTheBaseIsWritten() throws Exception {
    persistence.start();
    disk.meanwhile =
        () -> {
          throw new OutOfMemoryError("a test's");
        };
    client.send("CONFIG SET appendonly yes");
    settle();
    assertThat(persistence.info().isAppending()).isFalse();
    assertThat(persistence.info().lastRewriteFailed()).isTrue();
    Await.until(
        "it is tried again",
        () -> {
          tick();
          return persistence.log().isDurable();
        });
    end();
  }

  @Test
  void memoryRunsOutWhileASnapshotIsWritten() throws Exception {
    persistence.start();
    disk.meanwhile =
        () -> {
          throw new OutOfMemoryError("a test's");
        };
    client.sendAndResume("BGSAVE");
    settle();
    assertThat(persistence.info().lastSaveFailed()).isTrue();
    assertThat(client.send("SET a 1")).startsWith("-MISCONF");
    end();
    assertThat(TestLogs.takeErrors()).isNotEmpty();
  }

  @Test
  void aFailedRewriteLosesNoFile() throws Exception {
    persistence.start();
    client.send("CONFIG SET appendonly yes");
    settle();
    client.send("SET a " + "v".repeat(1000));
    persistence.log().flush();
    long before = persistence.info().appendedBytes();
    disk.meanwhile =
        () -> {
          throw new OutOfMemoryError("a test's");
        };
    client.send("BGREWRITEAOF");
    settle();
    assertThat(persistence.info().lastRewriteFailed()).isTrue();
    client.send("SET b 1");
    persistence.log().flush();
    assertThat(persistence.info().appendedBytes()).isGreaterThan(before);
    end();
  }

  /** Leaves a file that the next server must not append to. */
  private void failToNameTheNewFiles() throws IOException {
    persistence.start();
    client.send("SET a 1");
    client.send("CONFIG SET appendonly yes");
    settle();
    client.send("SET a 1");
    switchOff();
    switchOn(() -> {
      client.send("SET a 2");
      disk.refused = ".manifest";
    });
    settle();
    disk.refused = "(nothing)";
    assertThat(persistence.info().lastRewriteFailed()).isTrue();
  }

  @Test
  void theNextServerDoesNotAppendToAnUnlistedFile() throws Exception {
    failToNameTheNewFiles();
    assertThat(foundByTheNextButOne()).isEqualTo("1");
    end();
  }

  @Test
  void aRewriteDoesNotAppendToAnUnlistedFile() throws Exception {
    failToNameTheNewFiles();
    client.send("CONFIG SET appendonly no");
    client.send("SET a 3");
    Await.until("it begins", () -> client.send("BGREWRITEAOF").contains("rewriting started"));
    settle();
    end();
    assertThat(foundByTheNextButOne()).isEqualTo("3");
  }
}
