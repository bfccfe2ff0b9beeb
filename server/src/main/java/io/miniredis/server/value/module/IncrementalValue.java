package io.miniredis.server.value.module;

import io.miniredis.server.value.table.SnapshotIterator;

/** A {@link ModuleValue} that a snapshot can read in steps, between which commands change it. */
public interface IncrementalValue {
  /**
   * Begins to write the present content, in a form that the reader of its type accepts.
   *
   * @param atEnd runs after the last field
   */
  SnapshotIterator writeInSteps(ModuleOutput out, Runnable atEnd);

  /** Begins to hash the present content, with the same result as {@link ModuleValue#hash}. */
  SnapshotIterator hashInSteps(Hasher out, long seed);
}
