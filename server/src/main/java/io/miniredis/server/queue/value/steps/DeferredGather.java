package io.miniredis.server.queue.value.steps;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A gather that is postponed until there is room for its children. Their payloads are not kept: the
 * job wakes when there is room, and its handler repeats the gather.
 *
 * @param fullQueue the key of the queue that is at its MAXSIZE; null if memory is short
 * @param count the number of children for that queue
 * @param delivered the total deliveries of that queue before the wait
 * @param childrenBytes the heap that all children will take
 * @param started the start of the step, in milliseconds after the job's put
 */
public record DeferredGather(
    Slice name,
    @Nullable Slice fullQueue,
    int count,
    long delivered,
    long childrenBytes,
    long started,
    Timeout timeout) {
  private static final int OBJECT_BYTES = 56 + 2 * 48 + 64;
  private static final int NO_QUEUE = -1;

  /**
   * The timeout of a postponed gather. It expires when the {@linkplain DeferredGather#watchedQueues
   * watched queues} have finished no job for {@code millis}.
   *
   * @param millis 0 for no timeout
   * @param queues the keys of the children's queues; empty without a timeout
   * @param deadline in milliseconds after the job's put
   * @param finished the number of jobs that the watched queues had finished when the deadline was
   *     set
   */
  public record Timeout(long millis, List<byte[]> queues, long deadline, long finished) {
    public static final Timeout NONE = new Timeout(0, List.of(), JobStep.NEVER, 0);
  }

  /** Returns a copy that waits for free memory, instead of for room in a full queue. */
  public DeferredGather forMemory() {
    return new DeferredGather(name, null, 0, 0, childrenBytes, started, timeout);
  }

  /**
   * Returns a copy with a new deadline.
   *
   * @param deadline in milliseconds after the job's put
   * @param finished the number of jobs that the watched queues have finished so far
   */
  public DeferredGather until(long deadline, long finished) {
    Timeout moved = new Timeout(timeout.millis, timeout.queues, deadline, finished);
    return new DeferredGather(name, fullQueue, count, delivered, childrenBytes, started, moved);
  }

  /**
   * The queues whose progress restarts the timeout: the full queue, or in a wait for memory, all
   * queues of the children.
   */
  public List<byte[]> watchedQueues() {
    return fullQueue == null ? timeout.queues : List.of(fullQueue.toBytes());
  }

  /** All queues that {@link #watchedQueues} can return during this wait. */
  public List<byte[]> linkedQueues() {
    return Stream.concat(Stream.ofNullable(fullQueue).map(Slice::toBytes), timeout.queues.stream())
        .toList();
  }

  private int textsLength() {
    return name.length()
        + (fullQueue == null ? 0 : fullQueue.length())
        + JobChildren.keysSize(timeout.queues);
  }

  public long bytes() {
    return OBJECT_BYTES
        + HeapSize.ofContent(textsLength())
        + timeout.queues.size() * HeapSize.ofBytes(0);
  }

  /** Serializes this gather, as the value of {@link JobAttribute#DEFERRED}. */
  public Slice pack() {
    ByteBuffer out = ByteBuffer.allocate(4 * Integer.BYTES + 6 * Long.BYTES + textsLength());
    JobStep.putText(out, name.toBytes());
    if (fullQueue == null) {
      out.putInt(NO_QUEUE);
    } else {
      JobStep.putText(out, fullQueue.toBytes());
    }
    out.putInt(count).putLong(delivered).putLong(childrenBytes).putLong(started);
    out.putLong(timeout.millis);
    JobChildren.packKeys(out, timeout.queues);
    out.putLong(timeout.deadline).putLong(timeout.finished);
    return Slice.of(out.array());
  }

  public static DeferredGather unpack(ByteBuffer in) {
    Slice name = Slice.of(JobStep.text(in).toBytes());
    int length = in.getInt();
    Slice queue = length == NO_QUEUE ? null : Slice.of(JobStep.text(in, length).toBytes());
    return new DeferredGather(
        name, queue, in.getInt(), in.getLong(), in.getLong(), in.getLong(), unpackTimeout(in));
  }

  private static Timeout unpackTimeout(ByteBuffer in) {
    long millis = Objects.checkIndex(in.getLong(), QueueOptions.MAX_MILLIS + 1);
    return new Timeout(millis, JobChildren.unpackKeys(in), in.getLong(), in.getLong());
  }
}
