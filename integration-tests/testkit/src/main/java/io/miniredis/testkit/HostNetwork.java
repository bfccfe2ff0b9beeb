package io.miniredis.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.Optional;

/**
 * Keeps the JVMs that start containers apart from the one with the browser. A container adds a
 * network interface to the machine, and Chromium then aborts its requests with {@code
 * ERR_NETWORK_CHANGED}. A claim waits for the JVMs of the other kind, and lasts until its own ends.
 */
public final class HostNetwork {
  private static Optional<FileLock> claim = Optional.empty();

  private HostNetwork() {}

  /** Claims the right to add and remove interfaces, which several JVMs can share. */
  static void claimForChanges() {
    claim(true);
  }

  /** Keeps other JVMs of this build from adding and removing interfaces. */
  public static void keepStable() {
    claim(false);
  }

  private static synchronized void claim(boolean shared) {
    if (claim.isEmpty()) {
      try {
        FileChannel file = FileChannel.open(ServerImage.lockFile("network"), CREATE, READ, WRITE);
        claim = Optional.of(file.lock(0, Long.MAX_VALUE, shared));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
