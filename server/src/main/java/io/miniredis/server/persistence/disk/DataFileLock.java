package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.type.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents two servers from writing the same file, or the files of the same directory. The
 * operating system locks a small file beside it, which contains the process id, so the lock ends
 * with the process. Other programs are not affected.
 *
 * <p>File locks have two traps. They belong to a process, so a second server in the same JVM would
 * get the lock too. And a process loses a lock when it closes <em>any</em> channel to the file. So
 * a system property, which is visible across class loaders, records what this process has locked,
 * and the file is not opened a second time. The application around an embedded server may still
 * open it, as a backup does. So a lock also counts as held while the process that the file names
 * has that very file {@linkplain OpenFiles open for writing}, which neither a killed process nor a
 * later one with its id has.
 *
 * <p>Releasing a lock deletes its file. Another server may have opened the file just before, and
 * would lock a file without a name. So after locking, the name is checked to still belong to the
 * locked file, and else the lock is retried.
 */
public final class DataFileLock implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DataFileLock.class);
  private static final String PROPERTY = "io.miniredis.lock:";
  private static final int MAX_NUMBER_LENGTH = 32; // bytes to read of the other process's id
  private static final int TRIES = 100;

  /** The locked byte: far beyond the text, since a lock forbids reading on some systems. */
  private static final long PLACE = Long.MAX_VALUE - 1;

  private final Path file;
  private final String property;
  private final @Nullable FileChannel channel;

  private DataFileLock(Path file, String property, @Nullable FileChannel channel) {
    this.file = file;
    this.property = property;
    this.channel = channel;
  }

  /** The small file that the operating system locks on behalf of a file or directory. */
  public static Path fileOf(Path locked) {
    return locked.resolveSibling("." + locked.getFileName() + ".lock");
  }

  /**
   * Locks a file or directory, which need not exist. If files cannot be written or locked beside
   * it, only servers in this process are excluded, and a warning is logged.
   *
   * @throws IOException if another server uses it; the one-line message contains it
   */
  static DataFileLock acquire(Path locked) throws IOException {
    Path directory = locked.toAbsolutePath().resolveSibling("").toRealPath();
    Path file = fileOf(directory.resolve(locked.getFileName()));
    String property = PROPERTY + file;
    String self = Long.toString(ProcessHandle.current().pid());
    if (System.getProperties().putIfAbsent(property, self) != null) {
      throw inUse(locked, self);
    }
    FileChannel channel = null;
    boolean done = false;
    try {
      channel = lock(locked, file);
      done = true;
    } finally {
      if (!done) {
        System.clearProperty(property);
      }
    }
    return new DataFileLock(file, property, channel);
  }

  private static @Nullable FileChannel lock(Path locked, Path file) throws IOException {
    for (int i = 0; i < TRIES; i++) {
      FileChannel channel = null;
      boolean done = false;
      try {
        Object key = makeIfAbsent(file);
        channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock(PLACE, 1, false);
        String owner = owner(channel);
        if (lock == null) {
          throw new InUseException(owner);
        }
        if (Objects.equals(key, key(file))) {
          if (isProcessId(owner) && OpenFiles.isWrittenByAnother(owner, file)) {
            throw new InUseException(owner);
          }
          sign(channel);
          done = true;
          return channel;
        }
      } catch (NoSuchFileException e) {
        LOG.debug("{} has just been released", file);
      } catch (InUseException e) {
        throw inUse(locked, e.owner);
      } catch (IOException | UnsupportedOperationException e) {
        LOG.warn(
            "{} cannot be locked: make sure that no other server uses it: {}",
            locked,
            FileErrors.describe(e));
        return null;
      } finally {
        if (!done && channel != null) {
          channel.close();
        }
      }
    }
    throw inUse(locked, "");
  }

  /** Creates the file if necessary. Returns its unique key (inode); null if the system has none. */
  private static @Nullable Object makeIfAbsent(Path file) throws IOException {
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException e) {
      LOG.debug("{} exists already", file);
    }
    return key(file);
  }

  private static @Nullable Object key(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  /** Records the process id, if the disk has room: the operating system's lock holds without it. */
  private static void sign(FileChannel channel) throws IOException {
    String text = ProcessHandle.current().pid() + "\n";
    channel.truncate(0);
    try {
      channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), 0);
    } catch (IOException e) {
      LOG.debug("The process id cannot be written to a lock file", e);
    }
  }

  private static String owner(FileChannel channel) throws IOException {
    ByteBuffer text = ByteBuffer.allocate(MAX_NUMBER_LENGTH);
    channel.read(text, 0);
    return new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).strip();
  }

  private static final class InUseException extends IOException {
    private static final long serialVersionUID = 1L;
    private final String owner;

    InUseException(String owner) {
      super(owner);
      this.owner = owner;
    }
  }

  private static boolean isProcessId(String owner) {
    return !owner.isEmpty() && owner.chars().allMatch(Character::isDigit);
  }

  private static IOException inUse(Path locked, String owner) {
    return new IOException(
        locked
            + " is used by another server"
            + (isProcessId(owner) ? ", of process " + owner : "")
            + ": give each server its own 'dir' or file name");
  }

  /** Releases the lock. */
  @Override
  public void close() {
    try (FileChannel held = channel) {
      if (held != null && key(file) != null) { // else another server may own the file by now
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.debug("{} could not be deleted", file, e);
    } finally {
      System.clearProperty(property);
    }
  }
}
