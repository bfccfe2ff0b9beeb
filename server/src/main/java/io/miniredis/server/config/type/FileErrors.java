package io.miniredis.server.config.type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * Words the errors of files for an operator. The JDK's messages have either the path or the cause:
 * only the path for a missing file or permission, and only the cause for a failed read or write.
 */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns one line with the path, if the exception has one, and the cause. For a missing
   * permission it adds the user of this process and the owner of the file.
   */
  public static String describe(Throwable failure) {
    Throwable cause = unwrap(failure);
    if (!(cause instanceof FileSystemException e) || e.getFile() == null) {
      return reason(cause);
    }
    String target = e.getOtherFile() == null ? "" : " -> " + e.getOtherFile();
    return e.getFile() + target + ": " + reason(e);
  }

  /** Returns the cause without the path, for a message that names the file itself. */
  public static String reason(Throwable failure) {
    Throwable cause = unwrap(failure);
    if (!(cause instanceof FileSystemException e)) {
      return cause instanceof IOException && cause.getMessage() != null
          ? cause.getMessage()
          : cause.toString();
    }
    if (e.getReason() != null) {
      return e.getReason();
    } else if (e instanceof NoSuchFileException) {
      return "there is no such file";
    } else if (e instanceof AccessDeniedException) {
      return "permission denied" + (e.getFile() == null ? "" : owners(Path.of(e.getFile())));
    } else if (e instanceof FileAlreadyExistsException) {
      return "a file of that name is in the way";
    } else if (e instanceof NotDirectoryException) {
      return "not a directory";
    } else if (e instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    return e.getClass().getSimpleName();
  }

  /**
   * Returns an exception whose message has the path and the cause, for the failure of an operation
   * on {@code file}. A {@link NoSuchFileException} keeps its type.
   */
  public static FileSystemException at(Path file, IOException failure) {
    String path = file.toString();
    String other = null;
    if (failure instanceof FileSystemException e) {
      path = Objects.requireNonNullElse(e.getFile(), path);
      other = e.getOtherFile();
    }
    FileSystemException named =
        failure instanceof NoSuchFileException
            ? new NoSuchFileException(path, other, reason(failure))
            : new FileSystemException(path, other, reason(failure));
    named.initCause(failure);
    return named;
  }

  /** The user of this process, as {@code user 999 (redis)}. */
  public static String user() {
    String name = System.getProperty("user.name", "?");
    try {
      return "user " + Files.getAttribute(Path.of("/proc/self"), "unix:uid") + " (" + name + ")";
    } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
      return "user " + name;
    }
  }

  private static Throwable unwrap(Throwable failure) {
    boolean wraps =
        failure instanceof UncheckedIOException || failure instanceof DirectoryIteratorException;
    return wraps ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
  }

  /** Names the file, or the nearest directory above it that can be seen, with owner and mode. */
  private static String owners(Path file) {
    Path seen = file.toAbsolutePath().normalize();
    while (seen != null && !Files.exists(seen)) {
      seen = seen.getParent();
    }
    if (seen == null) {
      return " for " + user();
    }
    try {
      PosixFileAttributes attributes = Files.readAttributes(seen, PosixFileAttributes.class);
      return " for "
          + user()
          + "; "
          + seen
          + " has the owner "
          + attributes.owner().getName()
          + " and the mode "
          + PosixFilePermissions.toString(attributes.permissions())
          + ": change them with chown or chmod";
    } catch (IOException | UnsupportedOperationException e) {
      return " for " + user();
    }
  }
}
