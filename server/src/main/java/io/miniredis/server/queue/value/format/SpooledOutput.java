package io.miniredis.server.queue.value.format;

import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.CachedRecord;
import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.RecordFiles;
import io.miniredis.server.value.cache.RecordSnapshot;
import io.miniredis.server.value.module.ModuleOutput;
import io.miniredis.server.value.table.CopyOnWriteMark;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the numbers and strings of a value in the cache until the snapshot is ready to write them.
 * So all values can be read at once, while the file takes one after the other. What the cache
 * cannot take stays in the snapshot's memory.
 */
public final class SpooledOutput implements ModuleOutput {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final byte[] NO_BODY = {};
  private static final byte NUMBER = 0;
  private static final byte STRING = 1;
  private static final byte UNCOMPRESSED = 2;

  private final ModuleOutput out;
  private final CacheArea area;
  private final Deque<ByteBuffer> unwritten = new ArrayDeque<>();
  private ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
  private CopyOnWriteMark mark = CopyOnWriteMark.PERMANENT;
  private @Nullable RecordSnapshot written;
  private boolean isClosed;

  public SpooledOutput(ModuleOutput out, DiskCache cache) {
    this.out = out;
    area = cache.open();
  }

  public synchronized void countCopies(CopyOnWriteMark with) {
    mark = with;
  }

  @Override
  public Slice key() {
    return out.key();
  }

  @Override
  public void writeUnsigned(long number) {
    room(1 + Long.BYTES).put(NUMBER).putLong(number);
  }

  @Override
  public void writeString(Slice bytes) {
    write(STRING, bytes);
  }

  @Override
  public void writeUncompressed(Slice bytes) {
    write(UNCOMPRESSED, bytes);
  }

  @Override
  public void writeDouble(double number) {
    throw new IllegalArgumentException("a double cannot be spooled");
  }

  @Override
  public void writeString(ByteSource bytes) {
    throw new IllegalArgumentException("a stream of bytes cannot be spooled");
  }

  private void write(byte kind, Slice bytes) {
    room(1 + Integer.BYTES + bytes.length())
        .put(kind)
        .putInt(bytes.length())
        .put(bytes.array(), bytes.offset(), bytes.length());
  }

  private ByteBuffer room(int bytes) {
    if (chunk.remaining() < bytes) {
      flush();
      chunk = ByteBuffer.allocate(Math.max(CHUNK_BYTES, bytes));
    }
    return chunk;
  }

  private void flush() {
    long kept = store(chunk.flip());
    mark.keep(kept); // without the monitor: this may stop the snapshot
  }

  /** Returns the bytes that stay in memory. */
  private synchronized long store(ByteBuffer full) {
    if (isClosed
        || (unwritten.isEmpty() && area.records().append(full, NO_BODY) != RecordFiles.FAILED)) {
      return 0;
    }
    unwritten.add(full);
    return full.capacity();
  }

  /** Ends the writing. */
  public void seal() {
    flush();
    chunk = ByteBuffer.allocate(0);
    synchronized (this) {
      written = area.records().snapshot();
      area.close();
    }
  }

  /** Passes the next fields to the output. Returns false if there are none left. */
  public boolean replayNext() {
    ByteBuffer in = next();
    Slice text = new Slice();
    while (in != null && in.hasRemaining()) {
      byte kind = in.get();
      if (kind == NUMBER) {
        out.writeUnsigned(in.getLong());
        continue;
      }
      int length = in.getInt();
      text.wrap(in.array(), in.arrayOffset() + in.position(), length);
      in.position(in.position() + length);
      if (kind == STRING) {
        out.writeString(text);
      } else {
        out.writeUncompressed(text);
      }
    }
    return in != null;
  }

  private synchronized @Nullable ByteBuffer next() {
    if (isClosed || written == null) {
      throw new IllegalStateException("the snapshot has ended");
    }
    CachedRecord record = written.next();
    return record == null ? unwritten.poll() : record.fields();
  }

  /** Drops everything. Any thread may call this. */
  public synchronized void close() {
    isClosed = true;
    unwritten.clear();
    area.close();
    if (written != null) {
      written.close();
    }
  }
}
