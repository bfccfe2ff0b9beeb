package io.miniredis.cluster.storage;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and fsyncs one byte from time to time, so that the {@link WatchedDisk} of an idle member
 * has an operation that can hang. It also measures the free space, which may hang just as well.
 */
public final class DiskProbe {
  private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

  private final Disk disk;
  private final Path directory;
  private final Executor workers;
  private volatile boolean running;
  private volatile long endedNanos = System.nanoTime();
  private volatile long freeBytes = -1;
  private volatile boolean failing;

  public DiskProbe(Disk disk, Path directory, Executor workers) {
    this.disk = disk;
    this.directory = directory;
    this.workers = workers;
  }

  /** Starts a probe in the background, if the last one has ended so long ago. For one thread. */
  public void startAfter(long millis) {
    long idleMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - endedNanos);
    if (!running && (freeBytes < 0 || idleMillis >= millis)) {
      running = true;
      workers.execute(this::probe);
    }
  }

  /** The usable space of the file system; empty before the first probe. */
  public OptionalLong freeBytes() {
    return freeBytes < 0 ? OptionalLong.empty() : OptionalLong.of(freeBytes);
  }

  private void probe() {
    freeBytes = directory.toFile().getUsableSpace();
    try (Disk.Appender out = disk.append(directory.resolve("probe"))) {
      out.truncate(0);
      out.write(ByteBuffer.wrap(new byte[] {'\n'}));
      out.force();
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn(
            "A test write has failed: {}. Repair the disk or free space on it, since this node"
                + " exits when it cannot write its Raft log",
            FileErrors.describe(e));
      }
      failing = true;
    } finally {
      endedNanos = System.nanoTime();
      running = false;
    }
  }
}
