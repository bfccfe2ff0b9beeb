package io.miniredis.server.cluster.spi;

import java.io.IOException;

/** The part of a log that its state machine has applied. */
public interface AppliedLog {

  /** Reads the last snapshot, if any, and the applied entries after it. */
  void readHistory(CommittedEntry.History reader) throws IOException;
}
