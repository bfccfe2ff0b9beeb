package io.miniredis.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/**
 * Replaces a file atomically and durably: after a crash, either the old or the new contents are
 * there.
 */
public final class AtomicFileWriter {
  private AtomicFileWriter() {}

  /** Writes and fsyncs a temporary file, and renames it to {@code file}, whose mode it keeps. */
  public static void replace(Path file, byte[] contents) throws IOException {
    replace(file, contents, /* keepsMode= */ true);
  }

  /** As {@link #replace(Path, byte[])}, for secrets: the file has mode 0600 afterwards. */
  public static void replaceOwnerOnly(Path file, byte[] contents) throws IOException {
    replace(file, contents, /* keepsMode= */ false);
  }

  private static void replace(Path file, byte[] contents, boolean keepsMode) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    Path directory = target.resolveSibling("");
    Path fresh = Files.createTempFile(directory, target.getFileName() + ".", ".tmp"); // mode 0600
    try {
      copyAttributes(target, fresh, keepsMode);
      try (FileChannel channel = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
        ByteBuffer rest = ByteBuffer.wrap(contents);
        while (rest.hasRemaining()) {
          channel.write(rest);
        }
        channel.force(true);
      }
      Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(fresh);
    }
    DirectorySync.force(directory);
  }

  private static void copyAttributes(Path from, Path to, boolean withMode) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(from, PosixFileAttributeView.class);
    if (view == null || !Files.exists(from)) {
      return;
    }
    PosixFileAttributes old = view.readAttributes();
    if (withMode) {
      Files.setPosixFilePermissions(to, old.permissions());
    }
    // Only root may give a file away. After its restore, the server's user must still read it.
    if (Files.getOwner(to).getName().equals("root")) {
      try {
        Files.setOwner(to, old.owner());
      } catch (FileSystemException e) {
        return; // root without CAP_CHOWN, as in a container
      }
    }
  }
}
