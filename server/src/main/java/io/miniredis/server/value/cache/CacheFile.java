package io.miniredis.server.value.cache;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A file of the cache. It is deleted once its owner and all snapshots have released it. */
final class CacheFile {
  /** The JDK copies each transfer to native memory of its size. */
  private static final int MAX_TRANSFER = 64 << 10;

  final Path path;
  private final DiskCache cache;
  private final AtomicInteger users = new AtomicInteger(1);
  private final AtomicBoolean awaitsErasure = new AtomicBoolean();
  private volatile long size;

  CacheFile(DiskCache cache, Path path) {
    this.cache = cache;
    this.path = path;
  }

  void retain() {
    users.incrementAndGet();
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      cache.discard(this);
    }
  }

  /** Releases the file for its owner. */
  void giveUp() {
    awaitErasure();
    release();
  }

  /** Counts the file in {@link DiskCache#filesToErase} until it is deleted. */
  void awaitErasure() {
    cache.filesToErase.addAndGet(awaitsErasure.getAndSet(true) ? 0 : 1);
  }

  boolean awaitsErasure() {
    return awaitsErasure.get();
  }

  void deleted() {
    cache.fileBytes.addAndGet(-size);
    cache.filesToErase.addAndGet(awaitsErasure.get() ? -1 : 0);
  }

  DamagedCacheException damaged(String cause) {
    return cache.failedToRead(path, cause);
  }

  /**
   * A descriptor of the file, for one thread at a time. It is no channel, since an interrupt of the
   * thread would close that.
   */
  final class Handle {
    private @Nullable RandomAccessFile open;

    private RandomAccessFile at(long position) throws IOException {
      if (open == null) {
        open = new RandomAccessFile(path.toFile(), "rw");
      }
      open.seek(position);
      return open;
    }

    void write(long position, byte[] bytes, int length) throws IOException {
      RandomAccessFile file = at(position);
      for (int done = 0; done < length; done += MAX_TRANSFER) {
        file.write(bytes, done, Math.min(MAX_TRANSFER, length - done));
      }
      long end = Math.max(size, position + length);
      cache.fileBytes.addAndGet(end - size);
      size = end;
      cache.wrote();
    }

    void read(long position, byte[] into, int offset, int length) {
      try {
        RandomAccessFile file = at(position);
        for (int done = 0; done < length; done += MAX_TRANSFER) {
          file.readFully(into, offset + done, Math.min(MAX_TRANSFER, length - done));
        }
      } catch (IOException e) {
        throw damaged(e.toString());
      }
    }

    /** Frees the descriptor. The next access opens the file again. */
    void close() {
      RandomAccessFile file = open;
      open = null;
      try {
        if (file != null) {
          file.close();
        }
      } catch (IOException e) {
        cache.failedToWrite(e); // a checksum shows whether anything was lost
      }
    }
  }
}
