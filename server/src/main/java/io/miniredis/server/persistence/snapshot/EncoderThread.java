package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.engine.keyspace.SnapshotMemory;
import io.miniredis.server.persistence.rdb.RdbOutput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a very large value in a thread of its own, while the caller writes the bytes. A thread
 * that hangs in a write cannot be stopped, and would keep the value alive by its stack. This one
 * waits for a queue only, so it ends when the snapshot is aborted.
 */
final class EncoderThread {
  private static final int CHUNKS_IN_FLIGHT = 4;
  private static final int STOP_MILLIS = 100;
  private static final byte[] END = {};

  private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(CHUNKS_IN_FLIGHT);
  private final RdbOutput out;
  private final Thread thread;
  private volatile @Nullable Throwable failure;

  /**
   * @param encoding writes the value. It must not refer to it once the snapshot has stopped
   * @param out an empty output, which the thread closes
   */
  EncoderThread(Consumer<RdbOutput> encoding, RdbOutput out, BackgroundTasks tasks) {
    this.out = out;
    thread = tasks.threads("mini-redis-encode").newThread(() -> encode(encoding));
  }

  /** Passes all bytes to a file, in the caller's thread. */
  void writeTo(RdbOutput.Overflow file, SnapshotMemory memory) throws IOException {
    Runnable stop = this::stop;
    thread.start();
    memory.onStop(stop);
    try {
      for (byte[] chunk = chunks.take(); chunk.length > 0; chunk = chunks.take()) {
        file.take(chunk, chunk.length);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      memory.notOnStop(stop);
      stop();
    }
    if (failure != null) {
      throw new IOException("a value could not be encoded: " + failure, failure);
    }
  }

  private void encode(Consumer<RdbOutput> encoding) {
    try {
      out.overflow(this::put);
      encoding.accept(out);
      out.drain(this::put);
      chunks.put(END);
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      failure = e;
      chunks.clear();
      chunks.add(END);
    } finally {
      out.close();
    }
  }

  private void put(byte[] bytes, int length) throws IOException {
    try {
      if (length > 0) {
        chunks.put(Arrays.copyOf(bytes, length));
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("stopped");
    }
  }

  /** Waits briefly, because the value's memory counts as free as soon as this returns. */
  private void stop() {
    out.discard();
    thread.interrupt();
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
