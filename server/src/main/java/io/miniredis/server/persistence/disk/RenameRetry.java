package io.miniredis.server.persistence.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * Retries a rename with exponential backoff, for about a second. On Windows, a rename fails while
 * another program has either file open, as a virus scanner does just after a file was written.
 *
 * @param isWindows whether to retry at all: on other systems, the same errors are permanent
 * @param pause waits for a number of milliseconds
 */
record RenameRetry(boolean isWindows, LongConsumer pause) {
  static final RenameRetry OF_THIS_SYSTEM =
      new RenameRetry(
          System.getProperty("os.name", "").startsWith("Windows"),
          millis -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis)));

  private static final long LONGEST_PAUSE_MILLIS = 512;

  /** Runs a rename, and throws the error of its last attempt. */
  void run(Disk.Change rename) throws IOException {
    for (long millis = 1; ; millis *= 2) {
      try {
        rename.run();
        return;
      } catch (FileSystemException e) {
        if (!isWindows || !mayBeInUse(e) || millis > LONGEST_PAUSE_MILLIS) {
          throw e;
        }
        pause.accept(millis);
      }
    }
  }

  /** A sharing violation has no exception class of its own, and its message is localized. */
  private static boolean mayBeInUse(FileSystemException e) {
    return e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
  }
}
