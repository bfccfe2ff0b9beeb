package io.miniredis.server.value.cache;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of one moment. Their files stay until they are read. Thread-safe. */
public final class RecordSnapshot {
  private final Deque<RecordFile> files;
  private final ReadBuffer in = new ReadBuffer();
  private @Nullable CachedRecord previous; // of the first file
  private boolean isClosed;

  RecordSnapshot(List<RecordFile> files) {
    this.files = new ArrayDeque<>(files);
  }

  /**
   * The next record; null after the last.
   *
   * @throws IllegalStateException once it is closed, so that no reader takes that for the end
   */
  public synchronized @Nullable CachedRecord next() {
    if (isClosed) {
      throw new IllegalStateException("the snapshot has ended");
    }
    while (!files.isEmpty()) {
      int from = previous == null ? 0 : RecordFile.ordinalOf(previous.location()) + 1;
      previous = files.getFirst().next(from, previous, in);
      if (previous != null) {
        return previous;
      }
      files.removeFirst().release();
    }
    return null;
  }

  public synchronized void close() {
    isClosed = true;
    previous = null;
    files.forEach(RecordFile::release);
    files.clear();
  }
}
