package io.miniredis.server.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DiscardingAppender;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writing commands wait while the disk is slow, and continue as soon as possible. */
@Timeout(120)
class AofWriterTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private final LocalEngine local = new LocalEngine();
  private final Around around = new Around();
  private final AofWriter writer = writer();

  private AofWriter writer() {
    try {
      return new AofWriter(local.engine, around, Path.of("data"), new BusyFile(), 0);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** A file whose fsync blocks until it is released, and then fails. */
  private final class BusyFile extends DiscardingAppender {
    @Override
    public void force() throws IOException {
      try {
        released.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      throw new IOException("Input/output error");
    }
  }

  private final class Around implements AofWriter.Owner {
    private volatile boolean letGo; // no command was waiting at the last notification

    @Override
    public boolean isSaving() {
      return false;
    }

    @Override
    public void progressed() {
      letGo = !writer.isOverloaded();
    }

    @Override
    public void failed(IOException e) {}
  }

  @BeforeEach
  void theDiskIsBusy() {
    writer.start();
    local.clock.advance(Duration.ofSeconds(1));
    writer.append(new byte[] {'x'}, 0, 1);
    Await.until("it is being forced", writer::isForcing);
    local.clock.advance(Duration.ofSeconds(2));
    writer.tick();
    assertThat(writer.isOverloaded()).isTrue();
    around.letGo = false;
  }

  @Test
  void changesAreWrittenBeforeRepliesWithoutTheThread() {
    AofWriter unstarted = writer();
    unstarted.append(new byte[] {'x'}, 0, 1);

    unstarted.tryWrite();

    assertThat(unstarted.pending()).isZero();
    assertThat(unstarted.fileSize()).isEqualTo(AofLines.HEADER_LINE + 1 + AofLines.CHECKSUM_LINE);
    endWithFailure();
  }

  @Test
  void anEventLoopDoesNotWriteDuringAnFsync() {
    writer.append(new byte[] {'y'}, 0, 1);

    writer.tryWrite();

    assertThat(writer.pending()).isEqualTo(1);
    writer.requestWrite();
    Await.until("another thread has written", () -> writer.pending() == 0);
    endWithFailure();
  }

  @Test
  void repliesLeaveTheEndOfAFileToTheThread() {
    AofWriter unstarted = writer();
    unstarted.append(new byte[] {'x'}, 0, 1);
    unstarted.continueIn(new BusyFile());
    unstarted.append(new byte[] {'y'}, 0, 1);

    unstarted.tryWrite();

    assertThat(unstarted.pending()).isEqualTo(1);
    endWithFailure();
  }

  private void endWithFailure() {
    released.countDown();
    writer.close();
    assertThat(TestLogs.takeErrors()).hasSize(1);
  }

  @Test
  void aFailureReleasesWaitingCommands() {
    released.countDown();
    Await.until("they are let go", () -> around.letGo);
    writer.close();
    assertThat(TestLogs.takeErrors()).hasSize(1);
  }

  @Test
  void aLostChangeFailsTheFile() {
    local.engine.config().put(Settings.APPENDFSYNC, AppendFsync.NO);
    AofWriter other = writer();
    other.start();
    other.append(new byte[] {'x'}, 0, 1);
    other.missed();
    other.append(new byte[] {'x'}, 0, 1);
    Await.until("it is noticed", () -> other.failure() != null);
    assertThat(other.durable()).isZero();
    released.countDown();
    other.close();
    writer.close();
    assertThat(TestLogs.takeErrors()).hasSize(2);
  }

  @Test
  void switchingFsyncOffReleasesWaitingCommands() {
    local.engine.config().put(Settings.APPENDFSYNC, AppendFsync.NO);
    writer.tick();
    assertThat(around.letGo).isTrue();
    released.countDown();
    writer.close();
    assertThat(TestLogs.takeErrors()).hasSize(1);
  }
}
