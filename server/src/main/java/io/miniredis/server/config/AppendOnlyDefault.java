package io.miniredis.server.config;

import io.miniredis.server.config.table.Settings;

/**
 * What a single server that keeps its files has assumed at its start, because {@code appendonly}
 * was not set. The append-only file is on, unless {@code save ""} asks for no files.
 *
 * @param snapshotName the {@code dbfilename} to which that file belongs
 */
record AppendOnlyDefault(boolean isOn, String snapshotName) {
  static AppendOnlyDefault of(SettingValues values) {
    return new AppendOnlyDefault(
        !values.get(Settings.SAVE).isEmpty(), values.get(Settings.DBFILENAME));
  }

  /** Whether a start with these values would find the same state without {@code appendonly}. */
  boolean holdsFor(SettingValues now) {
    return now.get(Settings.APPENDONLY) == isOn && of(now).isOn == isOn && !losesItsFile(now);
  }

  /** Whether a start with these values would take the append-only file for another server's. */
  boolean losesItsFile(SettingValues now) {
    return isOn && !now.get(Settings.DBFILENAME).equals(snapshotName);
  }
}
