package io.miniredis.server.queue.value.steps;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The children of one gather, in the order of their payloads, with their outcomes. Their results
 * are kept here alone, and are released with the parent.
 */
public final class JobChildren {
  public static final int MAX_COUNT = 10_000;

  private static final int SIZE_OF_CHILD = 2 * Long.BYTES + Short.BYTES + 1 + Integer.BYTES;

  private static final int OBJECT_BYTES = 88 + 6 * 24;
  private static final int NO_VALUE = -1;
  private static final ChildOutcome[] OUTCOMES = ChildOutcome.values();

  /**
   * The state of a gather. It decides whether a redelivered parent gets its children's stored
   * outcomes, or runs the failed children again.
   */
  public enum Phase {
    /**
     * The gather still accepts new outcomes of its children, as when a dead child is retried. A
     * parent that repeats the gather gets the stored outcomes, and no child runs again.
     */
    OPEN,
    /**
     * The outcomes of the gather's children are frozen, since a later step of the parent has relied
     * on them. A parent that repeats the gather gets these outcomes.
     */
    FINAL,
    /**
     * The dead parent job was retried, so its failed children run again when it repeats the gather.
     */
    RETRIED,
    /**
     * The parent was rewound to this gather with Q.RETRY FROM. When it repeats the gather, the
     * failed children run again, or it may name different children.
     */
    REWOUND
  }

  private final List<byte[]> queues;
  private final short[] queueIndexes;
  private final long[] ids;
  private final byte[] outcomes;
  private final byte[] @Nullable [] values;
  private final long token;
  private final long[] digests;
  private final int childBytes;
  private final int keysSize;
  public Phase phase = Phase.OPEN;
  private int unfinished;
  private int failed;
  private int timedOut;
  private long valuesSize;
  private long valuesBytes;

  /**
   * Creates the record of a gather's children, with no results yet. Each array has one element per
   * child, and is not copied.
   *
   * @param queueIndexes the position of each child's queue in {@code queues}
   * @param outcome supplies a child's initial outcome by its index
   * @param childBytes the average heap size of a child in its queue
   */
  public JobChildren(
      List<byte[]> queues,
      short[] queueIndexes,
      long[] ids,
      IntFunction<ChildOutcome> outcome,
      long token,
      long[] digests,
      int childBytes) {
    this.queues = List.copyOf(queues);
    this.queueIndexes = queueIndexes;
    this.ids = ids;
    this.token = token;
    this.digests = digests;
    this.childBytes = childBytes;
    keysSize = keysSize(queues);
    outcomes = new byte[ids.length];
    values = new byte[ids.length][];
    unfinished = ids.length;
    for (int i = 0; i < ids.length; i++) {
      Objects.checkIndex(queueIndexes[i], queues.size());
      set(i, outcome.apply(i), null);
    }
  }

  /** The distinct keys of the children's queues. Must not be changed. */
  public List<byte[]> queues() {
    return queues;
  }

  /** The key of a child's queue: an element of {@link #queues}. */
  public byte[] queue(int index) {
    return queues.get(queueIndexes[index]);
  }

  /** The keys of the queues that have unfinished children. */
  public List<byte[]> awaitedQueues() {
    BitSet awaited = new BitSet();
    for (int i = nextUnfinished(0); i >= 0; i = nextUnfinished(i + 1)) {
      awaited.set(queueIndexes[i]);
    }
    return awaited.stream().mapToObj(queues::get).toList();
  }

  /** The first 8 bytes of the SHA-256 of each payload. Must not be changed. */
  public long[] digests() {
    return digests;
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

  /** The number of children that have ended unsuccessfully: dead, cancelled, lost or timed out. */
  public int failed() {
    return failed;
  }

  /**
   * Whether the parent was retried with Q.RETRY, so that its failed children are put again when it
   * next reaches this gather.
   */
  public boolean retries() {
    return (phase == Phase.RETRIED || phase == Phase.REWOUND) && failed > 0;
  }

  /**
   * Whether the parent was rewound to this gather, so that its handler may now name different
   * children.
   */
  public boolean isReplaceable() {
    return phase == Phase.REWOUND;
  }

  JobStep.Outcome outcome() {
    if (unfinished > 0) {
      return JobStep.Outcome.WAITING;
    } else if (timedOut > 0) {
      return JobStep.Outcome.TIMEOUT;
    }
    return failed > 0 ? JobStep.Outcome.FAILED : JobStep.Outcome.DONE;
  }

  /** The automatic id of a child; 0 if the gather has timed out before it was put. */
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

  /**
   * For a retried gather, copies the results of the children that succeeded in the previous
   * attempt.
   */
  public void keepResults(JobChildren former) {
    for (int i = 0; i < Math.min(count(), former.count()); i++) {
      if (outcome(i) == ChildOutcome.DONE) {
        set(i, ChildOutcome.DONE, former.value(i));
      }
    }
  }

  public void timeOut() {
    for (int i = nextUnfinished(0); i >= 0; i = nextUnfinished(i + 1)) {
      set(i, ChildOutcome.TIMEOUT, null);
    }
  }

  public void set(int index, ChildOutcome outcome, byte @Nullable [] value) {
    tally(index, -1);
    outcomes[index] = (byte) outcome.ordinal();
    values[index] = value;
    tally(index, 1);
  }

  private void tally(int index, int sign) {
    unfinished += outcome(index) == ChildOutcome.UNFINISHED ? sign : 0;
    failed += outcome(index).isFailure() ? sign : 0;
    timedOut += outcome(index) == ChildOutcome.TIMEOUT ? sign : 0;
    byte[] value = values[index];
    if (value != null) {
      valuesSize += (long) sign * value.length;
      valuesBytes += sign * HeapSize.ofBytes(value.length);
    }
  }

  /** Returns a copy without the results. */
  public JobChildren withoutValues() {
    return new JobChildren(queues, queueIndexes, ids, this::outcome, token, digests, childBytes);
  }

  /**
   * The serialized size of these children and their results, in bytes. Unlike the heap size, it is
   * the same on every server.
   */
  long size() {
    return size(keysSize, ids.length) + valuesSize;
  }

  /** The bytes that a new gather of {@code count} children counts towards its job's size limit. */
  public static long size(List<byte[]> queues, int count) {
    return size(keysSize(queues), count);
  }

  private static long size(int keysSize, int count) {
    return 3L * Integer.BYTES + Long.BYTES + 1 + keysSize + (long) SIZE_OF_CHILD * count;
  }

  static void packKeys(ByteBuffer out, List<byte[]> keys) {
    out.putInt(keys.size());
    keys.forEach(key -> JobStep.putText(out, key));
  }

  static List<byte[]> unpackKeys(ByteBuffer in) {
    List<byte[]> keys = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      keys.add(JobStep.text(in).toBytes());
    }
    return keys;
  }

  static int keysSize(List<byte[]> queues) {
    return queues.stream().mapToInt(key -> Integer.BYTES + key.length).sum();
  }

  public long bytes() {
    return OBJECT_BYTES
        + keysSize
        + queues.size() * HeapSize.ofBytes(0)
        + (long) SIZE_OF_CHILD * ids.length
        + valuesBytes;
  }

  public long valuesSize() {
    return valuesSize;
  }

  /** The estimated heap size of the unfinished children in their queues. */
  public long unfinishedBytes() {
    return (long) unfinished * childBytes;
  }

  public Slice pack() {
    ByteBuffer out = ByteBuffer.allocate((int) size());
    pack(out);
    return Slice.of(out.array());
  }

  void pack(ByteBuffer out) {
    packKeys(out, queues);
    out.putInt(ids.length);
    for (int i = 0; i < ids.length; i++) {
      out.putShort(queueIndexes[i]).putLong(ids[i]).putLong(digests[i]);
    }
    out.putLong(token).putInt(childBytes).put((byte) phase.ordinal());
    for (int i = 0; i < ids.length; i++) {
      out.put(outcomes[i]);
      byte[] value = values[i];
      if (value == null) {
        out.putInt(NO_VALUE);
      } else {
        JobStep.putText(out, value);
      }
    }
  }

  public static JobChildren unpack(ByteBuffer in) {
    List<byte[]> queues = unpackKeys(in);
    int count = Objects.checkIndex(in.getInt(), MAX_COUNT + 1);
    short[] queueIndexes = new short[count];
    long[] ids = new long[count];
    long[] digests = new long[count];
    for (int i = 0; i < count; i++) {
      queueIndexes[i] = in.getShort();
      ids[i] = in.getLong();
      digests[i] = in.getLong();
    }
    JobChildren children =
        new JobChildren(
            queues,
            queueIndexes,
            ids,
            i -> ChildOutcome.UNFINISHED,
            in.getLong(),
            digests,
            in.getInt());
    children.phase = Phase.values()[in.get()];
    for (int i = 0; i < count; i++) {
      ChildOutcome outcome = OUTCOMES[in.get()];
      int length = in.getInt();
      children.set(i, outcome, length == NO_VALUE ? null : JobStep.text(in, length).toBytes());
    }
    return children;
  }
}
