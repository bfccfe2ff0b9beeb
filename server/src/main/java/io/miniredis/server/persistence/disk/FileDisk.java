package io.miniredis.server.persistence.disk;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.config.DirectorySync;
import io.miniredis.server.config.type.FileErrors;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The operating system's files. The message of each exception has the path and the cause. */
final class FileDisk implements Disk {
  /** The JDK copies a write through a direct buffer of its size, which each thread keeps. */
  private static final int MAX_WRITE = 256 << 10;

  private static final int MAX_ZEROS = 64 << 10;

  private final boolean ownerOnly;
  private final LongAdder completedOperations;

  FileDisk(boolean ownerOnly, LongAdder completedOperations) {
    this.ownerOnly = ownerOnly;
    this.completedOperations = completedOperations;
  }

  @Override
  public Disk ownerOnly() {
    return new FileDisk(/* ownerOnly= */ true, completedOperations);
  }

  /** The attributes of a new file or directory. The system subtracts the umask from the mode. */
  private static FileAttribute<?>[] attributes(Path path, String mode) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  private final class FileAppender implements Appender {
    private final Path file;
    private final FileChannel channel;

    FileAppender(Path file, FileChannel channel) {
      this.file = file;
      this.channel = channel;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      int end = bytes.limit();
      try {
        while (bytes.position() < end) {
          channel.write(bytes.limit((int) Math.min(end, (long) bytes.position() + MAX_WRITE)));
        }
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      } finally {
        bytes.limit(end);
      }
      completedOperations.increment();
    }

    @Override
    public void writeZeros(long from, long to) throws IOException {
      ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(to - from, MAX_ZEROS));
      try {
        for (long at = from; at < to; ) {
          at += channel.write(zeros.clear().limit((int) Math.min(to - at, MAX_ZEROS)), at);
        }
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      }
    }

    @Override
    public void force() throws IOException {
      try {
        channel.force(false);
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      }
      completedOperations.increment();
    }

    @Override
    public void truncate(long length) throws IOException {
      try {
        channel.truncate(length);
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      }
    }

    @Override
    public long size() throws IOException {
      try {
        return channel.size();
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      }
    }

    @Override
    public void close() throws IOException {
      try {
        channel.close();
      } catch (IOException e) {
        throw FileErrors.at(file, e);
      }
    }
  }

  @Override
  public Appender append(Path file) throws IOException {
    try {
      // not APPEND, with which no write could overwrite zeros
      FileChannel channel =
          FileChannel.open(
              file,
              Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE),
              attributes(file, ownerOnly ? "rw-------" : "rw-r-----"));
      seekToEnd(channel);
      return new FileAppender(file, channel);
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
  }

  private static void seekToEnd(FileChannel channel) throws IOException {
    try {
      if (channel.size() > 0) { // a pipe cannot seek
        channel.position(channel.size());
      }
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public SeekableByteChannel read(Path file) throws IOException {
    return DataFiles.open(file);
  }

  @Override
  public void writeAgain(Path file, long from, long to) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(to - from, 0, MAX_WRITE));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      for (long at = from; at < to; ) {
        if (channel.read(bytes.clear().limit((int) Math.min(to - at, MAX_WRITE)), at) < 0) {
          throw new EOFException("the file ends before byte " + to);
        }
        at += channel.write(bytes.flip(), at);
        completedOperations.increment();
      }
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
  }

  @Override
  public boolean exists(Path file) {
    return !Files.notExists(file); // a file behind a missing permission is not absent
  }

  @Override
  public long completedOperations() {
    return completedOperations.sum();
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return DataFileLock.acquire(file);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    // Listing opens the path: that would release a lock on a file, and hang on a named pipe.
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.at(directory, e);
    } catch (UncheckedIOException e) {
      throw FileErrors.at(directory, requireNonNull(e.getCause()));
    }
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    try {
      Files.createDirectories(
          directory, attributes(directory, ownerOnly ? "rwx------" : "rwxrwxrwx"));
    } catch (IOException e) {
      throw FileErrors.at(directory, e);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      RenameRetry.OF_THIS_SYSTEM.run(() ->
          Files.move(
              from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    } catch (IOException e) {
      throw FileErrors.at(from, e);
    }
    completedOperations.increment();
  }

  @Override
  public void linkOrCopy(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from.toRealPath());
    } catch (IOException | UnsupportedOperationException e) {
      Disk.super.linkOrCopy(from, to); // another file system, or one without hard links
      return;
    }
    completedOperations.increment();
  }

  @Override
  public void delete(Path file) throws IOException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    DirectorySync.force(directory);
    completedOperations.increment();
  }
}
