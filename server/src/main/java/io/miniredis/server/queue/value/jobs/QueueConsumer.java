package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;

/** A named consumer of a queue. Its record contains the name. */
public final class QueueConsumer extends QueueNode {
  public static final int MAX_NAME_LENGTH = 512;

  private static final int OBJECT_BYTES = 40 + 40; // with the slice

  private final Slice name;
  public int leased;
  public boolean renews; // a worker that renews its leases while it lives; not saved
  boolean listed = true; // a job may outlast its consumer's entry in the table

  QueueConsumer(Slice name) {
    super(PackedRecord.of(name, new Slice()));
    this.name = PackedRecord.key(record, new Slice());
  }

  /** The name, which must not be changed. */
  public Slice name() {
    return name;
  }

  /** The number of its leases. */
  public int leased() {
    return leased;
  }

  /** The tick of its last delivery. */
  public long lastDelivery() {
    return due;
  }

  long bytes() {
    return OBJECT_BYTES + PackedRecord.heapBytes(record);
  }
}
