package io.miniredis.server.persistence.disk;

import io.miniredis.server.engine.Engine;

/** The switches that DEBUG sets for tests of persistence. */
public final class DebugSwitches {
  private volatile boolean skipsChecksums;
  private volatile long aofFlushSleepMicros;

  /** Returns the server's instance. */
  public static DebugSwitches of(Engine engine) {
    return engine.part(DebugSwitches.class, e -> new DebugSwitches());
  }

  /** Whether RESTORE and the loading of snapshots accept wrong checksums. */
  public boolean skipsChecksums() {
    return skipsChecksums;
  }

  public void skipChecksums(boolean skips) {
    skipsChecksums = skips;
  }

  /** The delay before each write to the append-only file. */
  public long aofFlushSleepMicros() {
    return aofFlushSleepMicros;
  }

  public void aofFlushSleepMicros(long micros) {
    aofFlushSleepMicros = micros;
  }
}
