package io.miniredis.server.persistence.disk;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/**
 * The open files of other processes, as Linux shows them in {@code /proc}. It does not show those
 * of another PID namespace, and only root sees those of another user.
 */
final class OpenFiles {
  private static final Path PROCESSES = Path.of("/proc");

  private OpenFiles() {}

  /** Whether a process other than this one is known to have a file open for writing. */
  static boolean isWrittenByAnother(String processId, Path file) {
    // Threads share the numbers of processes, so an old process id may now be one of our threads.
    if (Files.exists(PROCESSES.resolve("self", "task", processId))) {
      return false;
    }
    try (DirectoryStream<Path> descriptors =
        Files.newDirectoryStream(PROCESSES.resolve(processId, "fd"))) {
      for (Path descriptor : descriptors) {
        if (writes(descriptor, file)) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException _) {
      return false; // the process has exited, or cannot be inspected
    }
  }

  /** Compares the names first, since following a link to another file system may hang. */
  private static boolean writes(Path descriptor, Path file) {
    try {
      return Files.readSymbolicLink(descriptor).endsWith(file.getFileName())
          && Files.isSameFile(descriptor, file)
          && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
              .contains(PosixFilePermission.OWNER_WRITE);
    } catch (IOException _) {
      return false; // it has just been closed
    }
  }
}
