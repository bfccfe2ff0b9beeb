package io.miniredis.server.queue.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The children of one gather, in the order of their payloads, with their outcomes. Results are kept
 * here, since the history of the children's queue forgets them.
 */
public final class JobChildren {
  public static final int MAX_COUNT = 10_000;

  private static final int SIZE_OF_CHILD = Long.BYTES + 1 + Integer.BYTES;

  private static final int OBJECT_BYTES = 64 + 3 * 24;
  private static final int NO_VALUE = -1;
  private static final ChildOutcome[] OUTCOMES = ChildOutcome.values();

  private final byte[] queue;
  private final long[] ids;
  private final byte[] outcomes;
  private final byte[] @Nullable [] values;
  private long token;
  private int unfinished;
  private int failed;
  private boolean retries;
  private long valuesSize;
  private long valuesBytes;

  /** Creates unfinished children without ids. */
  JobChildren(Slice queue, int count) {
    if (count < 0 || count > MAX_COUNT) {
      throw new IllegalArgumentException("a step has " + count + " children");
    }
    this.queue = queue.toBytes();
    ids = new long[count];
    outcomes = new byte[count];
    values = new byte[count][];
    unfinished = count;
  }

  /** The key of their queue. Must not be changed. */
  public byte[] queue() {
    return queue;
  }

  /**
   * A random number by which parent and children recognize each other. Their ids do not suffice:
   * ids are reused, a dead letter may get another one, and queues are copied.
   */
  public long token() {
    return token;
  }

  public int count() {
    return ids.length;
  }

  public int unfinished() {
    return unfinished;
  }

  /** The number of children that have ended without being done. */
  public int failed() {
    return failed;
  }

  /** Whether the next gather repeats the failed children, since the dead parent was retried. */
  boolean retries() {
    return retries && failed > 0;
  }

  /** The automatic id of a child. */
  public long id(int index) {
    return ids[index];
  }

  public ChildOutcome outcome(int index) {
    return OUTCOMES[outcomes[index]];
  }

  /** The result of a child that is done, or the error of a dead one; null if it has none. */
  public byte @Nullable [] value(int index) {
    return values[index];
  }

  /** The index of the first child that has failed; -1 if there is none. */
  public int firstFailed() {
    for (int i = 0; failed > 0 && i < ids.length; i++) {
      if (outcome(i).isFailure()) {
        return i;
      }
    }
    return -1;
  }

  /** The index of the next unfinished child, from an index on; -1 if there is none. */
  public int nextUnfinished(int from) {
    for (int i = from; i < ids.length; i++) {
      if (outcome(i) == ChildOutcome.UNFINISHED) {
        return i;
      }
    }
    return -1;
  }

  void retry() {
    retries = true;
  }

  /** Begins to wait for children under a new token. An id of 0 leaves a child as it is. */
  void start(long newToken, long[] newIds) {
    token = newToken;
    retries = false;
    for (int i = 0; i < ids.length; i++) {
      if (newIds[i] != 0) {
        ids[i] = newIds[i];
        set(i, ChildOutcome.UNFINISHED, null);
      }
    }
  }

  void set(int index, ChildOutcome outcome, byte @Nullable [] value) {
    tally(index, -1);
    outcomes[index] = (byte) outcome.ordinal();
    values[index] = value;
    tally(index, 1);
  }

  private void tally(int index, int sign) {
    unfinished += outcome(index) == ChildOutcome.UNFINISHED ? sign : 0;
    failed += outcome(index).isFailure() ? sign : 0;
    byte[] value = values[index];
    if (value != null) {
      valuesSize += (long) sign * value.length;
      valuesBytes += sign * HeapSize.ofBytes(value.length);
    }
  }

  /** Returns a copy without the results. */
  JobChildren withoutValues() {
    JobChildren copy = new JobChildren(Slice.of(queue), ids.length);
    copy.start(token, ids);
    for (int i = 0; i < ids.length; i++) {
      copy.set(i, outcome(i), null);
    }
    return copy;
  }

  /** The length of {@link #pack}, which is the same on every server. */
  long size() {
    return size(queue.length, ids.length) + valuesSize;
  }

  /** What a gather adds to the size of its job's steps before it has results. */
  public static long size(int keyLength, int count) {
    return 2L * Integer.BYTES + Long.BYTES + 1 + keyLength + (long) SIZE_OF_CHILD * count;
  }

  long bytes() {
    return OBJECT_BYTES
        + HeapSize.ofBytes(queue.length)
        + (long) SIZE_OF_CHILD * ids.length
        + valuesBytes;
  }

  void pack(ByteBuffer out) {
    JobStep.putText(out, queue);
    out.putInt(ids.length).putLong(token).put((byte) (retries ? 1 : 0));
    for (int i = 0; i < ids.length; i++) {
      out.putLong(ids[i]).put(outcomes[i]);
      byte[] value = values[i];
      if (value == null) {
        out.putInt(NO_VALUE);
      } else {
        JobStep.putText(out, value);
      }
    }
  }

  static JobChildren unpack(ByteBuffer in) {
    JobChildren children = new JobChildren(JobStep.text(in), in.getInt());
    children.token = in.getLong();
    children.retries = in.get() != 0;
    for (int i = 0; i < children.count(); i++) {
      children.ids[i] = in.getLong();
      ChildOutcome outcome = OUTCOMES[in.get()];
      int length = in.getInt();
      children.set(i, outcome, length == NO_VALUE ? null : JobStep.text(in, length).toBytes());
    }
    return children;
  }
}
