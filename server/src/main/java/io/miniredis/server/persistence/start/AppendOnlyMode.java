package io.miniredis.server.persistence.start;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;

/** The setting {@code appendonly} at a start. */
public enum AppendOnlyMode {
  /** It is not set, and the append-only file is on. */
  BY_DEFAULT,
  YES,
  /** It is set to no, or the default does not turn it on. */
  NO;

  public static AppendOnlyMode of(Config config) {
    if (!config.get(Settings.APPENDONLY)) {
      return NO;
    }
    return config.appendsByDefault() ? BY_DEFAULT : YES;
  }

  public boolean appends() {
    return this != NO;
  }
}
