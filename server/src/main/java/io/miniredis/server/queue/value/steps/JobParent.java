package io.miniredis.server.queue.value.steps;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobFlow;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;

/**
 * A child job's reference to its parent job, with the group and priority that it inherits. Siblings
 * share one instance.
 */
public final class JobParent {
  private static final int OBJECT_BYTES = 72;

  private final byte[] queue;
  private final byte[] id;
  private final long token;
  private final byte[] root;
  private final byte[] group;
  private final long priority;
  public final long flow;
  public final long queueHash;
  public final long rootHash;
  private final int bytes;

  /**
   * Whether the child is in the same queue as its parent or its root job. It must then overtake
   * jobs whose flows have not begun.
   */
  public final boolean sharesQueue;

  /**
   * Creates the reference from children to their parent.
   *
   * @param root the key of the queue in which the flow began
   * @param flow the {@linkplain JobFlow#number number} of the flow
   * @param group the group that descendants inherit; empty for none
   */
  public JobParent(
      Slice queue,
      Slice id,
      long token,
      Slice root,
      long flow,
      Slice group,
      long priority,
      boolean sharesQueue) {
    this.queue = queue.toBytes();
    this.id = id.toBytes();
    this.token = token;
    this.root = root.contentEquals(queue) ? this.queue : root.toBytes();
    this.flow = flow;
    this.group = group.isEmpty() ? JobStep.NO_BYTES : group.toBytes();
    this.priority = priority;
    this.sharesQueue = sharesQueue;
    queueHash = Hashing.hash(queue);
    rootHash = Hashing.hash(root);
    bytes = (int) countBytes();
  }

  /** The key of the queue of the job that has begun the flow. Must not be changed. */
  public byte[] root() {
    return root;
  }

  /**
   * The group that the child's own children inherit, even if the child is in no group itself; empty
   * for none.
   */
  public byte[] group() {
    return group;
  }

  /** The priority that the child's own children inherit, even if its queue has no priorities. */
  public long priority() {
    return priority;
  }

  /** The key of the parent's queue. Must not be changed. */
  public byte[] queue() {
    return queue;
  }

  /** The parent's id at the time of the gather, for display only. Must not be changed. */
  public byte[] id() {
    return id;
  }

  /** The random number that identifies the parent's gather, since job ids can be reused. */
  public long token() {
    return token;
  }

  public long bytes() {
    return bytes;
  }

  private long countBytes() {
    return OBJECT_BYTES
        + HeapSize.ofBytes(queue.length)
        + HeapSize.ofBytes(id.length)
        + (rootHash == queueHash ? 0 : HeapSize.ofBytes(root.length))
        + (group.length == 0 ? 0 : HeapSize.ofBytes(group.length));
  }

  /**
   * Serializes this parent and a child's index in its gather, as the value of {@link
   * JobAttribute#PARENT}.
   */
  public Slice pack(int index) {
    int texts = queue.length + id.length + root.length + group.length;
    ByteBuffer out = ByteBuffer.allocate(5 * Integer.BYTES + 3 * Long.BYTES + 1 + texts);
    JobStep.putText(out.putInt(index), queue);
    JobStep.putText(out, id);
    JobStep.putText(out.putLong(token), root);
    JobStep.putText(out.putLong(flow), group);
    out.putLong(priority).put((byte) (sharesQueue ? 1 : 0));
    return Slice.of(out.array());
  }

  /**
   * Reads what {@link #pack} has written: the index, and the parent.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static Map.Entry<Integer, JobParent> unpack(Slice packed) {
    return JobStep.parse(
        packed,
        in -> Map.entry(Objects.checkIndex(in.getInt(), JobChildren.MAX_COUNT), unpack(in)));
  }

  private static JobParent unpack(ByteBuffer in) {
    return new JobParent(
        JobStep.text(in),
        JobStep.text(in),
        in.getLong(),
        JobStep.text(in),
        in.getLong(),
        JobStep.text(in),
        in.getLong(),
        in.get() != 0);
  }
}
