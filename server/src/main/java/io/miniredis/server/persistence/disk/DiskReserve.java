package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file, which lets a server start, vote and log deletions on a disk that another program
 * has filled.
 *
 * <p>A write that fails for lack of space truncates the file by a piece, and tries again. The
 * pieces are small, because the other program may take whatever space is left over. The file grows
 * back as soon as there is room.
 */
public final class DiskReserve {
  public static final int BYTES = 4 << 20;

  /**
   * The bytes of the ballast file that only essential writes may free on a full disk, such as those
   * for elections and startup. Snapshot data cannot use them.
   */
  public static final int LAST_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final int SMALLEST_PIECE = 4 << 10;
  private static final int LARGEST_PIECE = 128 << 10;
  private static final int RETRY_MILLIS = 100;
  private static final Pattern NO_SPACE =
      Pattern.compile("No space left|[qQ]uota exceeded|not enough space");

  private final Disk disk;
  private final Path directory;
  private final Path file;
  private final Runnable onUse;
  private volatile boolean closed;

  /**
   * @param onUse runs before space is released
   */
  public DiskReserve(Disk disk, Path file, Runnable onUse) {
    this.disk = disk;
    this.file = file;
    this.onUse = onUse;
    directory = file.resolveSibling("");
  }

  /**
   * Opens a file whose writes {@linkplain #spendOn get space} from this reserve.
   *
   * @param kept the bytes of the reserve that must not be released
   */
  public Disk.Appender append(Path target, int kept) throws IOException {
    Disk.Appender out = disk.append(target);
    return new Disk.Appender() {
      @Override
      public void write(ByteBuffer bytes) throws IOException {
        try {
          out.write(bytes); // without a lambda, which each write would allocate
        } catch (IOException e) {
          if (!makeRoomAfter(e, SMALLEST_PIECE, kept)) {
            throw e;
          }
          spendOn(() -> out.write(bytes), kept);
        }
      }

      @Override
      public void writeZeros(long from, long to) throws IOException {
        out.writeZeros(from, to);
      }

      @Override
      public void force() throws IOException {
        out.force();
      }

      @Override
      public void truncate(long length) throws IOException {
        out.truncate(length);
      }

      @Override
      public long size() throws IOException {
        return out.size();
      }

      @Override
      public void close() throws IOException {
        out.close();
      }
    };
  }

  private boolean makeRoomAfter(IOException e, int bytes, int kept) throws IOException {
    return isOutOfSpace(FileErrors.reason(e)) && release(bytes, kept);
  }

  /**
   * Whether an error was caused by a full disk. The message may be localized, so the free space is
   * checked too.
   */
  private boolean isOutOfSpace(String error) {
    return NO_SPACE.matcher(error).find()
        || (disk.exists(directory) && disk.usableBytes(directory) < LARGEST_PIECE);
  }

  /**
   * Runs a file operation. Each time it fails because the disk is full, shrinks the ballast file to
   * free some space, and tries again.
   *
   * @param change must be safe to run again after a failure
   * @param kept the bytes of the reserve that must not be released
   */
  public void spendOn(Disk.Change change, int kept) throws IOException {
    for (int piece = SMALLEST_PIECE; ; piece = Math.min(2 * piece, LARGEST_PIECE)) {
      try {
        change.run();
        return;
      } catch (IOException e) {
        if (!makeRoomAfter(e, piece, kept)) {
          throw e;
        }
      }
    }
  }

  /**
   * Runs a file operation that must not fail for lack of space. While the disk is full, it shrinks
   * the ballast file and retries; once that file is empty, it waits for free space.
   */
  public void spendOrWait(Disk.Change change) throws IOException {
    for (boolean warned = false; ; warned = true) {
      try {
        spendOn(change, 0);
        return;
      } catch (IOException e) {
        if (closed || !NO_SPACE.matcher(FileErrors.reason(e)).find()) {
          throw e;
        }
        if (!warned) {
          LOG.warn("Waiting for free disk space: {}", FileErrors.describe(e));
        }
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for free disk space");
      }
    }
  }

  private synchronized boolean release(int bytes, int kept) throws IOException {
    long size = size();
    if (size <= kept) {
      return false;
    }
    onUse.run();
    try (Disk.Appender out = disk.append(file)) {
      out.truncate(Math.max(kept, size - bytes));
      out.force(); // some file systems reuse blocks only after a commit of their journal
    }
    return true;
  }

  /**
   * Grows the ballast file back toward its full size, as far as the disk has room, and returns its
   * size.
   */
  public synchronized long refill() throws IOException {
    long size = size();
    while (size < BYTES && !closed && disk.usableBytes(directory) >= 2 * LARGEST_PIECE) {
      byte[] piece = new byte[(int) Math.min(LARGEST_PIECE, BYTES - size)];
      // The bytes are random, because the file system may compress the file.
      new Random(size).nextBytes(piece);
      try (Disk.Appender out = disk.append(file)) {
        out.write(ByteBuffer.wrap(piece));
      } catch (IOException e) {
        LOG.debug("{} cannot be filled", file, e);
        return size();
      }
      size += piece.length;
    }
    return size;
  }

  /** The bytes that the ballast file has now. */
  public long size() throws IOException {
    return disk.sizeIfAny(file);
  }

  /**
   * Makes file operations fail instead of waiting for free disk space, including those that are
   * waiting now.
   */
  public void close() {
    closed = true;
  }

  /**
   * {@linkplain #close Closes} it after a running {@link #refill}, so that the file stays as it is.
   */
  public synchronized void closeAfterRefill() {
    close();
  }
}
