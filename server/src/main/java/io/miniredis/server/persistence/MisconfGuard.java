package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects writes (MISCONF) while they could be lost: the append-only file cannot be written, or the
 * last snapshot failed while that file is off, and {@code stop-writes-on-bgsave-error} is on.
 */
final class MisconfGuard {
  private static final String NOT_SAVED =
      "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to"
          + " disk. Commands that may modify the data set are disabled, because this instance is"
          + " configured to report errors during writes if RDB snapshotting fails"
          + " (stop-writes-on-bgsave-error option). Please check the Redis logs for details about"
          + " the RDB error.";
  private static final String NOT_APPENDED = "MISCONF Errors writing to the AOF file: ";

  private final Config config;
  private final WriteRefusal writeRefusal;
  private final SaveStatus record;
  private final Supplier<ServerLog> log;

  MisconfGuard(
      Config config, WriteRefusal writeRefusal, SaveStatus record, Supplier<ServerLog> log) {
    this.config = config;
    this.writeRefusal = writeRefusal;
    this.record = record;
    this.log = log;
  }

  /** Applies changes of the relevant settings at once. */
  void followSettings() {
    config.onChange(Settings.APPENDONLY, on -> update());
    config.onChange(Settings.SAVE, points -> update());
    config.onChange(Settings.STOP_WRITES_ON_BGSAVE_ERROR, on -> update());
  }

  /** Re-evaluates the state, after a failure or recovery. */
  void update() {
    String reason;
    do {
      reason = reason();
      writeRefusal.diskFailure(reason);
    } while (!Objects.equals(reason, reason())); // another thread may have set a newer one
  }

  private @Nullable String reason() {
    IOException failure = log.get().failure();
    if (failure != null) {
      return NOT_APPENDED + FileErrors.reason(failure);
    }
    boolean counts =
        record.lastSaveFailed()
            && !log.get().isWhole()
            && !config.get(Settings.SAVE).isEmpty()
            && config.isOn(Settings.STOP_WRITES_ON_BGSAVE_ERROR);
    return counts ? NOT_SAVED : null;
  }
}
