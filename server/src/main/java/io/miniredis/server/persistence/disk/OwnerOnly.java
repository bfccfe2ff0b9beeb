package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.LoggerFactory;

/** Restricts an existing file to its owner. {@link Disk#ownerOnly} does so for new files. */
public final class OwnerOnly {
  private OwnerOnly() {}

  /**
   * Sets a mode such as {@code rw-------}. A failure is only logged, since some network file
   * systems take their modes from the mount.
   */
  public static void restrict(Path path, String mode) {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    try {
      if (view != null) {
        view.setPermissions(PosixFilePermissions.fromString(mode));
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(OwnerOnly.class)
          .warn("Other users may be able to read password hashes: {}", FileErrors.describe(e));
    }
  }
}
