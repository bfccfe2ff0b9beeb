package io.miniredis.standalone;

import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The file with the process id (setting {@code pidfile}). */
final class PidFile {
  private PidFile() {}

  /** Writes the file, if there is a name. A failure is only a warning, as with Redis. */
  static void write(String name, Consumer<String> warn) {
    if (name.isEmpty()) {
      return;
    }
    try {
      Files.writeString(Path.of(name), ProcessHandle.current().pid() + "\n");
    } catch (IOException | InvalidPathException e) {
      warn.accept("Could not write the pid file " + name + ": " + FileErrors.reason(e));
    }
  }

  /** Deletes the file, if there is a name. */
  static void delete(String name, Logger log) {
    if (name.isEmpty()) {
      return;
    }
    try {
      Files.deleteIfExists(Path.of(name));
    } catch (IOException | InvalidPathException e) {
      log.debug("Could not delete the pid file {}: {}", name, FileErrors.reason(e));
    }
  }
}
