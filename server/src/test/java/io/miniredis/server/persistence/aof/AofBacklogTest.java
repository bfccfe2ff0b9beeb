package io.miniredis.server.persistence.aof;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DiscardingAppender;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The changes that collect during an fsync, if no reply waits for them. */
@Timeout(120)
class AofBacklogTest {
  private static final int UNIT = 100_000; // a much larger unit is not collected, but kept as it is
  private static final int MEGABYTE = 1 << 20;

  private final LocalEngine local = new LocalEngine();
  private final Semaphore fsyncs = new Semaphore(0);
  private final Semaphore afterFsync = new Semaphore(0);
  private final List<ByteBuffer> backlogs = new CopyOnWriteArrayList<>();
  private boolean hasForced; // confined to the writer's thread
  private AofWriter writer;

  @BeforeEach
  void start() throws IOException {
    writer = new AofWriter(local.engine, new Owner(), Path.of("data"), new SlowFile(), 0);
    writer.start();
  }

  @AfterEach
  void close() {
    fsyncs.release(2); // the changes, and the last fsync mark
    afterFsync.release(2);
    writer.close();
  }

  /** Appends during an fsync. The writer's thread then waits for {@link #afterFsync}. */
  private void collect(String backlog) {
    local.clock.advance(Duration.ofSeconds(1));
    append("x");
    Await.until("an fsync runs", fsyncs::hasQueuedThreads);
    for (int at = 0; at < backlog.length(); at += UNIT) {
      append(backlog.substring(at, Math.min(backlog.length(), at + UNIT)));
    }
    fsyncs.release();
    Await.until("it has ended", afterFsync::hasQueuedThreads);
  }

  private void append(String text) {
    byte[] bytes = text.getBytes(US_ASCII);
    local.engine.changeLog().betweenUnits(() -> writer.append(bytes, 0, bytes.length));
  }

  private void letTheThreadWrite() {
    afterFsync.release();
    Await.until("it is written", () -> writer.pending() == 0);
  }

  @Test
  void aSmallBacklogIsWrittenBeforeTheNextReply() {
    collect("small");

    writer.tryWrite();

    assertThat(writer.pending()).isZero();
  }

  @Test
  void theBufferOfAHugeBacklogServesTheNextOne() {
    collect("a".repeat(6 * MEGABYTE));
    letTheThreadWrite();
    collect("b".repeat(5 * MEGABYTE));
    letTheThreadWrite();

    assertThat(backlogs.getLast().array() == backlogs.getFirst().array()).isTrue();
    assertThat(backlogs.getLast().get(5 * MEGABYTE - 1)).isEqualTo((byte) 'b');
  }

  private final class SlowFile extends DiscardingAppender {
    @Override
    public void write(ByteBuffer bytes) {
      if (bytes.remaining() >= MEGABYTE) {
        backlogs.add(bytes.slice());
      }
      bytes.position(bytes.limit());
    }

    @Override
    public void force() {
      fsyncs.acquireUninterruptibly();
      hasForced = true;
    }
  }

  private final class Owner implements AofWriter.Owner {
    @Override
    public boolean isSaving() {
      return false;
    }

    @Override
    public void progressed() {
      if (hasForced) {
        hasForced = false;
        afterFsync.acquireUninterruptibly();
      }
    }

    @Override
    public void failed(IOException e) {}
  }
}
