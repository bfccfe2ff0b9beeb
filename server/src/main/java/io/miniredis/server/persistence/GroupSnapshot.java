package io.miniredis.server.persistence;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import io.miniredis.server.persistence.disk.ChannelAppender;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The data of a cluster node in the RDB format, as the base of its group's log. */
public final class GroupSnapshot implements AutoCloseable {
  private final SnapshotFile file;
  private final PersistenceJobs jobs;
  private final AtomicBoolean closed = new AtomicBoolean();

  private GroupSnapshot(SnapshotFile file, PersistenceJobs jobs) {
    this.file = file;
    this.jobs = jobs;
    jobs.cancelBy(file::cancel);
  }

  /** Begins a snapshot of this moment; null while another one is written. */
  public static @Nullable GroupSnapshot begin(
      Engine engine, FunctionStore functions, Persistence persistence) {
    PersistenceJobs jobs = persistence.jobs;
    if (!jobs.reserve(PersistenceJobs.Kind.REWRITE)) {
      return null;
    }
    try {
      return new GroupSnapshot(SnapshotFile.begin(engine, functions, true, () -> {}), jobs);
    } catch (RuntimeException | Error e) {
      jobs.release();
      throw e;
    }
  }

  /** Begins the digest of this moment, which takes a snapshot's turn; null while one is written. */
  public static @Nullable DigestSnapshot beginDigest(
      Engine engine, FunctionStore functions, Persistence persistence) {
    PersistenceJobs jobs = persistence.jobs;
    if (!jobs.reserve(PersistenceJobs.Kind.DIGEST)) {
      return null;
    }
    try {
      DigestSnapshot digest = new DigestSnapshot(engine, functions::sources, jobs::release);
      jobs.cancelBy(digest::cancel);
      return digest;
    } catch (RuntimeException | Error e) {
      jobs.release();
      throw e;
    }
  }

  /** Loads a snapshot, expired keys included, and leaves the channel positioned after it. */
  public static void load(Engine engine, FunctionStore functions, SeekableByteChannel in)
      throws IOException {
    RdbLoader.load(engine, functions, in, Path.of("snapshot"), RdbLoader.Kind.PREAMBLE);
  }

  /** Writes the snapshot and a trailer, without a sync. Returns the number of bytes. */
  public long writeTo(WritableByteChannel out, byte[] trailer) throws IOException {
    ChannelAppender appender = new ChannelAppender(out);
    file.write(appender);
    appender.write(ByteBuffer.wrap(trailer));
    return appender.size();
  }

  /** Writes the snapshot as a file of its own, which is durable when this returns. */
  public void writeTo(Disk.Appender out) throws IOException {
    file.write(out);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      file.close();
      jobs.release();
    }
  }
}
