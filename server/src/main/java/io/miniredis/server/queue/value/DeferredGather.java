package io.miniredis.server.queue.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A gather that has found no room for its children. Their payloads are not kept: the job wakes when
 * there is room, and its handler reaches the gather again.
 *
 * @param fullQueue the key of the queue that is at its MAXSIZE; null if memory is short
 * @param count the children for that queue
 * @param delivered the deliveries of that queue before the wait
 * @param childrenBytes the heap that all children will take
 * @param started as in a {@link JobStep}, like {@code deadline}
 */
public record DeferredGather(
    Slice name,
    @Nullable Slice fullQueue,
    int count,
    long delivered,
    long childrenBytes,
    long started,
    long deadline) {
  private static final int OBJECT_BYTES = 56 + 2 * 48;
  private static final int NO_QUEUE = -1;

  /** The same gather, waiting for memory. */
  public DeferredGather forMemory() {
    return new DeferredGather(name, null, 0, 0, childrenBytes, started, deadline);
  }

  private int textsLength() {
    return name.length() + (fullQueue == null ? 0 : fullQueue.length());
  }

  long bytes() {
    return OBJECT_BYTES + HeapSize.ofContent(textsLength());
  }

  /** The value of {@link JobAttribute#DEFERRED}. */
  Slice pack() {
    ByteBuffer out = ByteBuffer.allocate(3 * Integer.BYTES + 4 * Long.BYTES + textsLength());
    JobStep.putText(out, name.toBytes());
    if (fullQueue == null) {
      out.putInt(NO_QUEUE);
    } else {
      JobStep.putText(out, fullQueue.toBytes());
    }
    out.putInt(count).putLong(delivered).putLong(childrenBytes).putLong(started).putLong(deadline);
    return Slice.of(out.array());
  }

  static DeferredGather unpack(ByteBuffer in) {
    Slice name = Slice.of(JobStep.text(in).toBytes());
    int length = in.getInt();
    Slice queue = length == NO_QUEUE ? null : Slice.of(JobStep.text(in, length).toBytes());
    return new DeferredGather(
        name, queue, in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
