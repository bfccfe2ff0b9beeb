package io.miniredis.server.config;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fsyncs directories, so that new and renamed files survive a power failure. Some network and
 * shared folders cannot do that. As in Redis, this is not an error.
 */
public final class DirectorySync {
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySync.class);
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private DirectorySync() {}

  /**
   * Fsyncs a directory, if its file system supports that.
   *
   * @throws IOException if the fsync failed; the message contains the directory
   */
  public static void force(Path directory) throws IOException {
    if (File.separatorChar != '/') {
      return; // Windows cannot open a directory
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      try {
        channel.force(true);
      } catch (IOException e) {
        if (!isUnsupported(e)) {
          throw new IOException(
              "Cannot fsync the directory " + directory + ": " + e.getMessage(), e);
        }
        if (HAS_WARNED.compareAndSet(false, true)) {
          LOG.warn(
              "The file system of {} does not support fsync on directories ({}). A power failure"
                  + " may lose files that were just created or renamed. Use a local file system"
                  + " if that matters",
              directory,
              e.getMessage());
        }
      }
    }
  }

  /** Whether an fsync failed because the file system does not implement it. */
  public static boolean isUnsupported(IOException failure) {
    String message = Objects.toString(failure.getMessage(), "");
    return switch (message) {
      case "Invalid argument", "Bad file descriptor", "Operation not supported" -> true;
      default -> isTranslatedEinval(message);
    };
  }

  /** Java has only the text of an error, in the system's language. A device provokes this one. */
  private static boolean isTranslatedEinval(String message) {
    try (FileChannel device = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
      device.force(true);
      return false;
    } catch (IOException e) {
      return message.equals(e.getMessage());
    }
  }
}
