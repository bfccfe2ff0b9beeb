package io.miniredis.server.persistence.snapshot;

import java.io.IOException;

/** A snapshot was not taken, because the server may not serve reads. */
public final class SnapshotRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  /**
   * @param refusal the error line that a read gets
   */
  SnapshotRefusedException(String refusal) {
    super("this server may not serve reads (" + refusal + ")");
  }
}
