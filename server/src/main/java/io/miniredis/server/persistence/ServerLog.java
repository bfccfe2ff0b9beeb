package io.miniredis.server.persistence;

import io.miniredis.server.persistence.aof.AppendOnlyFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The append-only file of a server, as the rest of the server sees it. The defaults are those of a
 * server that has none: a member of a group, or one that has not opened its files yet.
 */
public interface ServerLog {
  ServerLog NONE = new ServerLog() {};

  /** The file, for those who wait for a position in it. */
  default @Nullable AppendOnlyFile file() {
    return null;
  }

  /** Whether changes are being appended. */
  default boolean isAppending() {
    return false;
  }

  /** Whether it has all data, and is not about to be turned off. */
  default boolean isWhole() {
    return false;
  }

  /** Whether it is {@linkplain #isWhole whole} and works, so that no write needs a snapshot. */
  default boolean keepsAllWrites() {
    return false;
  }

  /** Whether it is on, and useless until its first base is written. */
  default boolean isWritingFirstBase() {
    return false;
  }

  /** Whether the server saves no snapshot by itself, because the log needs the disk space. */
  default boolean displacesSnapshots() {
    return false;
  }

  /** Whether all changes so far are durable. */
  default boolean isDurable() {
    return false;
  }

  /** The error that keeps it from taking the changes that it should; null if there is none. */
  default @Nullable IOException failure() {
    return null;
  }

  /** Waits until all changes so far are written. */
  default void flush() {}

  /**
   * Keeps the changes that a failing disk does not take from filling the heap. For a replica, which
   * cannot refuse its master's writes: beyond a limit they are dropped, and the file is rewritten
   * once the disk recovers. The caller must not hold locks of shards.
   *
   * @return false if there are too many, and a running job keeps them from being dropped for now
   */
  default boolean limitBacklog() {
    return true;
  }

  /**
   * Clears the dataset, and loads the file with all changes so far. The caller holds the locks of
   * all shards.
   *
   * @throws IOException if the file cannot be loaded; or if it is missing, or a snapshot or rewrite
   *     is running, before anything is cleared
   */
  default void reload() throws IOException {
    throw new IOException("there is no append-only file; the data is unchanged");
  }
}
