package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Opens data files with readable errors. */
public final class DataFiles {
  private DataFiles() {}

  /**
   * Opens a file for reading.
   *
   * @throws NoSuchFileException if it does not exist
   * @throws IOException otherwise, with a one-line message that contains the file and the cause
   */
  public static FileChannel open(Path file) throws IOException {
    refuseDirectory(file);
    try {
      return FileChannel.open(file, StandardOpenOption.READ);
    } catch (NoSuchFileException e) {
      throw FileErrors.at(file, e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + FileErrors.reason(e), e);
    }
  }

  /** Throws if the file is a directory. */
  public static void refuseDirectory(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory where a data file should be");
    }
  }
}
