package io.miniredis.server.engine.keyspace;

import java.io.IOException;

/** A snapshot ended because its copies did not fit in the heap. The disk has not failed. */
public final class SnapshotAbortedException extends IOException {
  private static final long serialVersionUID = 1;

  SnapshotAbortedException() {
    super("the snapshot was aborted for lack of memory");
  }
}
