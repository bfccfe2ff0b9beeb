package io.miniredis.server.queue.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;

/** The job that has gathered a child. Siblings share one instance. */
public final class JobParent {
  private static final int OBJECT_BYTES = 40;

  private final byte[] queue;
  private final byte[] id;
  private final long token;
  final long queueHash;

  public JobParent(Slice queue, Slice id, long token) {
    this.queue = queue.toBytes();
    this.id = id.toBytes();
    this.token = token;
    queueHash = Hashing.hash(queue);
  }

  /** The key of its queue. Must not be changed. */
  public byte[] queue() {
    return queue;
  }

  /** Its id when it gathered, for display. Must not be changed. */
  public byte[] id() {
    return id;
  }

  /** See {@link JobChildren#token}. */
  public long token() {
    return token;
  }

  long bytes() {
    return OBJECT_BYTES + HeapSize.ofBytes(queue.length) + HeapSize.ofBytes(id.length);
  }

  /** The value of {@link JobAttribute#PARENT} for one of the children. */
  Slice pack(int index) {
    ByteBuffer out = ByteBuffer.allocate(3 * Integer.BYTES + Long.BYTES + queue.length + id.length);
    out.putInt(index).putLong(token);
    JobStep.putText(out, queue);
    JobStep.putText(out, id);
    return Slice.of(out.array());
  }

  /** Reads what {@link #pack} has written after the index. */
  static JobParent unpack(ByteBuffer in) {
    long token = in.getLong();
    return new JobParent(JobStep.text(in), JobStep.text(in), token);
  }
}
