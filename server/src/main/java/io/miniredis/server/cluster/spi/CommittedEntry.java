package io.miniredis.server.cluster.spi;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.CompletableFuture;

/** A proposed entry that a majority has stored. Valid during {@link StateMachine#apply} only. */
public interface CommittedEntry extends AppliedLog {
  /**
   * The proposed bytes, from position to limit of a buffer that has an array. They never change.
   */
  ByteBuffer data();

  /**
   * Stores a snapshot of the state up to and including this entry, in the background, and then
   * drops the entries that it covers. The log takes no snapshots on its own, since a leader's
   * memory is ahead of it. It closes the source in any case, also if it skips the snapshot.
   */
  void saveSnapshot(SnapshotSource source);

  /** Reads the last snapshot, if any, and the entries between it and this one (exclusive). */
  @Override
  void readHistory(History reader) throws IOException;

  /**
   * Finishes applying this entry once something has arrived, such as a snapshot from the leader.
   * The log delivers no other event meanwhile, and the entry stays valid. It must be the last
   * action of {@link StateMachine#apply}.
   *
   * @param download must not fail, and must end when the node does
   */
  default <T> void continueAfter(CompletableFuture<T> download, Continuation<T> rest)
      throws IOException {
    rest.accept(download.join());
  }

  /** The rest of the work on an entry. */
  interface Continuation<T> {
    void accept(T value) throws IOException;
  }

  /** A point-in-time image of the state. */
  interface SnapshotSource extends AutoCloseable {
    /** Writes the image, which takes long. The caller syncs and closes the channel. */
    void writeTo(WritableByteChannel out) throws IOException;

    /**
     * Reports whether a restart of this member now begins with this image. Any thread; the first
     * call counts.
     */
    default void ended(boolean isStored) {}

    @Override
    void close();
  }

  /** Rebuilds the state of a deposed leader, in the thread that calls {@link #readHistory}. */
  interface History {
    void snapshot(SeekableByteChannel snapshot) throws IOException;

    void entry(ByteBuffer data) throws IOException;
  }
}
