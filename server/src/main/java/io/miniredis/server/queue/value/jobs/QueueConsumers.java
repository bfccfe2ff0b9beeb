package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.RecordTable;
import java.util.function.Consumer;

/**
 * The consumers of a queue by name: all that hold a lease, and a few recent ones that no longer do.
 * Only lease holders are persisted, as an attribute of their jobs.
 */
public final class QueueConsumers {
  private static final int MAX_IDLE = 64;

  private final RecordTable byName = new RecordTable();
  private final QueueNode idle = QueueNode.end(); // without a lease, the oldest first
  private int holding;
  private long bytes = 32 + QueueNode.END_BYTES;

  long bytes() {
    return bytes + byName.heapBytes();
  }

  boolean has(Slice name) {
    return byName.find(name) != null;
  }

  /** Finds or creates a consumer, and records {@code now} as the time of its last delivery. */
  public QueueConsumer named(Slice name, long now) {
    QueueConsumer consumer = (QueueConsumer) byName.find(name);
    if (consumer == null) {
      while (byName.size() - holding >= MAX_IDLE) {
        remove((QueueConsumer) idle.after);
      }
      consumer = new QueueConsumer(name);
      byName.insert(consumer, Hashing.hash(name));
      idle.precededBy(consumer);
      bytes += consumer.bytes();
    }
    consumer.due = Math.max(consumer.due, now);
    return consumer;
  }

  private void remove(QueueConsumer consumer) {
    Slice name = consumer.name();
    byName.removeAt(byName.locate(name.array(), name.offset(), name.length(), Hashing.hash(name)));
    consumer.leave();
    consumer.listed = false;
    bytes -= consumer.bytes();
  }

  /**
   * Counts a new lease for a consumer, and returns that consumer. If it had been dropped from this
   * registry, it is registered again as a new object.
   */
  QueueConsumer leaseBegins(QueueConsumer given) {
    QueueConsumer consumer = given.listed ? given : named(given.name(), given.due);
    if (consumer.leased++ == 0) {
      consumer.leave();
      holding++;
    }
    return consumer;
  }

  void leaseEnds(QueueConsumer consumer) {
    if (--consumer.leased == 0) {
      idle.precededBy(consumer);
      holding--;
      if (byName.size() - holding > MAX_IDLE) {
        remove((QueueConsumer) idle.after);
      }
    }
  }

  void forEach(Consumer<QueueConsumer> visitor) {
    byName.forEach(consumer -> visitor.accept((QueueConsumer) consumer));
  }
}
