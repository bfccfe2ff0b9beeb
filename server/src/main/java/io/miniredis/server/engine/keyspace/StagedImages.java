package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the packed strings of one step of a snapshot, so that they are encoded and compressed
 * after their shard is unlocked. Other values pass through.
 */
final class StagedImages implements Snapshot.Images {
  private static final int FIELD_BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

  private final Snapshot.Images target;
  private final ByteBuffer staged;
  private final Slice stagedKey = new Slice();
  private final Slice stagedText = new Slice();

  StagedImages(Snapshot.Images target, int capacity) {
    this.target = target;
    this.staged = ByteBuffer.allocate(capacity);
  }

  @Override
  public void add(
      Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency) {
    if (value != null || (long) FIELD_BYTES + key.length() + text.length() > staged.remaining()) {
      target.add(key, value, text, expiry, idleSeconds, frequency);
      return;
    }
    staged.putInt(key.length()).put(key.array(), key.offset(), key.length());
    staged.putInt(text.length()).put(text.array(), text.offset(), text.length());
    staged.putLong(expiry).putLong(idleSeconds).putInt(frequency);
  }

  @Override
  public Snapshot.@Nullable Large begin(
      Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency) {
    return target.begin(key, value, text, expiry, idleSeconds, frequency);
  }

  @Override
  public long size() {
    return target.size() + staged.position();
  }

  /** Adds the copied strings to the target. */
  void flush() {
    staged.flip();
    while (staged.hasRemaining()) {
      target.add(
          next(stagedKey),
          null,
          next(stagedText),
          staged.getLong(),
          staged.getLong(),
          staged.getInt());
    }
    staged.clear();
  }

  private Slice next(Slice into) {
    int length = staged.getInt();
    into.wrap(staged.array(), staged.position(), length);
    staged.position(staged.position() + length);
    return into;
  }
}
