package io.miniredis.server.persistence.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * The file operations that durability depends on. Tests replace it by a disk that loses data
 * without fsync in a crash.
 */
public interface Disk {
  /** The operating system's files. New ones get mode 0640, less the umask. */
  static Disk real() {
    return new FileDisk(/* ownerOnly= */ false, new LongAdder());
  }

  /** A file operation that takes little time on a healthy disk. */
  interface Change {
    void run() throws IOException;
  }

  /** A file open for appending. */
  interface Appender extends Closeable {
    /** Writes all bytes of the buffer. After a failure, its position is after the written ones. */
    void write(ByteBuffer bytes) throws IOException;

    /**
     * Writes zeros between two offsets after the data. Later writes overwrite them, and {@link
     * #truncate} removes them. An appender may ignore this: see {@link Prewriter}.
     */
    default void writeZeros(long from, long to) throws IOException {}

    /** Fsyncs the file. */
    void force() throws IOException;

    /** Truncates the file. */
    void truncate(long length) throws IOException;

    /** The length of the file in bytes. */
    long size() throws IOException;
  }

  /**
   * The same disk for files with secrets or their hashes: it creates files with mode 0600, and
   * directories with mode 0700, where the file system has modes.
   */
  default Disk ownerOnly() {
    return this;
  }

  /** Opens a file for appending, and creates it if necessary. */
  Appender append(Path file) throws IOException;

  /**
   * Opens a file for reading.
   *
   * @throws NoSuchFileException if it does not exist
   */
  SeekableByteChannel read(Path file) throws IOException;

  /**
   * Writes the bytes between two offsets again, in place, so that the file's next fsync covers
   * them. After a failed fsync, Linux marks the pages clean: reads still see them, even in another
   * process, but no later fsync writes them.
   */
  void writeAgain(Path file, long from, long to) throws IOException;

  boolean exists(Path file);

  /** The length of a file in bytes; 0 if it does not exist. */
  default long sizeIfAny(Path file) throws IOException {
    if (!exists(file)) {
      return 0;
    }
    try (SeekableByteChannel in = read(file)) {
      return in.size();
    } catch (NoSuchFileException e) {
      return 0; // it has just been deleted
    }
  }

  /** The free bytes on the file system of an existing directory. */
  default long usableBytes(Path directory) {
    return directory.toFile().getUsableSpace();
  }

  /** Whether {@link #usableBytes} means anything there. Some file systems report no size at all. */
  default boolean hasKnownSize(Path directory) {
    return directory.toFile().getTotalSpace() > 0;
  }

  /** Whether two existing directories share their free space. */
  default boolean shareVolume(Path one, Path other) throws IOException {
    return Files.getFileStore(one).equals(Files.getFileStore(other));
  }

  /** A number that changes with each completed write, fsync and rename: a stuck disk has none. */
  long completedOperations();

  /**
   * Locks a file or directory, which need not exist, against other servers until the result is
   * closed, or the process ends.
   *
   * @throws IOException if another server uses it; the one-line message contains it
   */
  Closeable lock(Path file) throws IOException;

  /** The names of a directory's files; empty if it does not exist. */
  List<String> list(Path directory) throws IOException;

  /** Creates a directory if necessary. A crash may lose it, unlike {@link #makeDirectory}. */
  void createDirectory(Path directory) throws IOException;

  /** Creates a directory if necessary, durably. Its parent must exist. */
  default void makeDirectory(Path directory) throws IOException {
    createDirectory(directory);
    forceDirectory(directory.resolveSibling(""));
  }

  /** Renames a file atomically, replacing an existing one. */
  void rename(Path from, Path to) throws IOException;

  /**
   * Creates a hard link to a file, or else a copy, which it fsyncs. The original may be deleted
   * afterwards, but not truncated.
   */
  default void linkOrCopy(Path from, Path to) throws IOException {
    try (Appender out = append(to)) {
      copy(from, out);
    }
  }

  /** Appends the bytes of a file to another, and fsyncs that. */
  default void copy(Path from, Appender out) throws IOException {
    try (SeekableByteChannel in = read(from)) {
      ByteBuffer bytes = ByteBuffer.allocate(64 << 10);
      while (in.read(bytes.clear()) >= 0) {
        out.write(bytes.flip());
      }
      out.force();
    }
  }

  /** Replaces the contents of a small file atomically and durably, by way of NAME.tmp. */
  default void replace(Path file, byte[] contents) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".tmp");
    try (Appender out = append(next)) {
      out.truncate(0);
      out.write(ByteBuffer.wrap(contents));
      out.force();
    }
    rename(next, file);
    forceDirectory(file.resolveSibling(""));
  }

  void delete(Path file) throws IOException;

  /**
   * Throws if the server has closed; see {@link FencedDisk}. Call it before creating, renaming or
   * deleting a file by other means than this disk.
   */
  default void requireOpen(Path file) throws IOException {}

  /** Fsyncs a directory, so that new and renamed files survive a crash. */
  void forceDirectory(Path directory) throws IOException;
}
