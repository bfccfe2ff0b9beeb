package io.miniredis.server.value.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cache files of one server. Each value that uses them has a {@link CacheArea}. Thread-safe.
 *
 * <p>A failed write loses nothing, since the element stays in memory. A failed read does: the cache
 * is then <em>damaged</em> for good, and the server must restart from its log.
 *
 * <p>A value can leave the keyspace in many ways, and none of them closes its area. Instead the
 * server regularly {@linkplain #retainOnly names the areas} that its keys still have.
 */
public final class DiskCache {
  /** What the cache needs from its server. */
  public interface Host {
    /** Returns an existing directory that no other server uses. Asked for each new file. */
    Path directory() throws IOException;

    /** Runs a task that waits for the disk, on another thread. */
    void inBackground(Runnable task);

    /** Called once, under any locks, when a read has failed. */
    void damaged(String problem);
  }

  private static final int MAX_READERS = 8;

  private final LongSupplier indexBytes;
  private final AtomicInteger readers = new AtomicInteger();
  private final Set<CacheArea> areas = ConcurrentHashMap.newKeySet();
  private final Queue<CacheFile> garbage = new ConcurrentLinkedQueue<>();
  private final AtomicLong lastFile = new AtomicLong();
  final AtomicLong fileBytes = new AtomicLong();
  final AtomicLong recordBytes = new AtomicLong();
  final AtomicLong records = new AtomicLong();
  final AtomicLong filesToErase = new AtomicLong();
  private final AtomicLong damages = new AtomicLong();
  volatile long indexBytesPerArea;
  private volatile @Nullable Host host;
  private volatile @Nullable String damage;
  private volatile @Nullable String writeFailure;

  /**
   * Creates a cache whose writes fail until it has a host.
   *
   * @param indexBytes the heap that all areas together may take for the pages of their indexes
   */
  public DiskCache(LongSupplier indexBytes) {
    this.indexBytes = indexBytes;
  }

  public void use(Host server) {
    host = server;
  }

  /** Opens an empty area. It has no file before its first write. */
  public CacheArea open() {
    CacheArea area = new CacheArea(this);
    areas.add(area);
    shareIndexBytes();
    return area;
  }

  private void shareIndexBytes() {
    indexBytesPerArea = indexBytes.getAsLong() / Math.max(1, areas.size());
  }

  /** Whether any area is open. */
  public boolean isInUse() {
    return !areas.isEmpty();
  }

  /** The size of all files, including those that wait for their deletion. */
  public long fileBytes() {
    return fileBytes.get();
  }

  /** The size of all records that are in use: about what they add to a snapshot. */
  public long recordBytes() {
    return recordBytes.get();
  }

  public long records() {
    return records.get();
  }

  /**
   * The number of files that may still have bytes of {@linkplain RecordFiles#erase erased} data.
   * That includes all files that wait for their deletion, or for a snapshot to pass them.
   */
  public long filesToErase() {
    return filesToErase.get();
  }

  /** Why the last write has failed; null if it has not. */
  public @Nullable String writeFailure() {
    return writeFailure;
  }

  /** Throws if a read has failed, since a value may then lack elements or be half changed. */
  public void requireIntact() {
    String problem = damage;
    if (problem != null) {
      throw new DamagedCacheException(problem);
    }
  }

  /** Closes all other areas. No value may be in use meanwhile, nor outside the keyspace. */
  public void retainOnly(Set<CacheArea> used) {
    areas.stream().filter(area -> !used.contains(area)).toList().forEach(CacheArea::close);
  }

  /** Whether files wait for {@link #deleteGarbage}. */
  public boolean hasGarbage() {
    return !garbage.isEmpty();
  }

  /** Deletes the files that are no longer used. That is slow, so no lock should be held. */
  public void deleteGarbage() {
    for (int left = garbage.size(); left > 0; left--) {
      CacheFile file = garbage.poll();
      try {
        if (file != null) {
          Files.deleteIfExists(file.path);
          file.deleted();
        }
      } catch (IOException e) {
        garbage.add(file);
      }
    }
  }

  void closed(CacheArea area) {
    areas.remove(area);
    shareIndexBytes();
    if (areas.isEmpty()) {
      writeFailure = null;
    }
  }

  CacheFile newFile(String suffix) throws IOException {
    Host server = host;
    if (server == null) {
      throw new IOException("the server has no directory");
    }
    return new CacheFile(this, server.directory().resolve(lastFile.incrementAndGet() + suffix));
  }

  /** Runs reads in the background, unless the disk is still busy with earlier ones. */
  void readAhead(Runnable reads) {
    boolean isStarted = false;
    try {
      if (readers.incrementAndGet() <= MAX_READERS) {
        Objects.requireNonNull(host)
            .inBackground(() -> {
              try {
                reads.run();
              } finally {
                readers.decrementAndGet();
              }
            });
        isStarted = true;
      }
    } catch (OutOfMemoryError e) {
      // no more threads: the command that needs the records reads them
    } finally {
      readers.addAndGet(isStarted ? 0 : -1);
    }
  }

  void discard(CacheFile file) {
    garbage.add(file);
  }

  void wrote() {
    writeFailure = null;
  }

  void failedToWrite(IOException cause) {
    writeFailure = String.valueOf(cause.getMessage());
  }

  DamagedCacheException failedToRead(Path file, String cause) {
    String problem = "The cache file " + file + " cannot be read: " + cause;
    if (damages.getAndIncrement() == 0) {
      damage = problem;
      Objects.requireNonNull(host).damaged(problem);
    }
    return new DamagedCacheException(problem);
  }
}
