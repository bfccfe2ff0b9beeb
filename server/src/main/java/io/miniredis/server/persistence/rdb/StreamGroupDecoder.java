package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.PendingEntry;
import io.miniredis.server.value.stream.StreamConsumer;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;
import java.io.IOException;

/**
 * Decodes a stream's consumer groups: last delivered id, pending entries, and consumers with their
 * pending ids. Every pending entry must have exactly one consumer.
 */
final class StreamGroupDecoder {

  private static final int ID_BYTES = 16;
  private static final int PENDING_BYTES = ID_BYTES + Long.BYTES + 1;

  private final Slice name = new Slice();
  private byte[] held = {};

  void read(int type, RdbInput in, StreamValue stream) throws IOException {
    long offset = in.offset();
    in.readString(name);
    if (stream.group(name) != null) {
      throw new RdbException(offset, "a stream with a duplicate consumer group");
    }
    held = name.moveTo(held);
    StreamId last = StreamDecoder.readId(in);
    long read = type == RdbType.STREAM ? stream.entriesUpTo(last) : in.readLength();
    StreamGroup group = stream.createGroup(name, last, read);
    StreamConsumer unowned = group.createPlaceholder();
    readPending(in, group, unowned);
    int consumers = in.readCount(1);
    for (int i = 0; i < consumers; i++) {
      readConsumer(type, in, group, unowned);
    }
    if (type == RdbType.STREAM_5) {
      readReleased(in, group, unowned);
    }
    if (unowned.pending().size() > 0) {
      throw new RdbException(offset, "a consumer group with a pending entry without a consumer");
    }
    group.dropPlaceholder(unowned);
  }

  private static void readPending(RdbInput in, StreamGroup group, StreamConsumer unowned)
      throws IOException {
    PendingEntry last = null;
    for (int left = in.readCount(PENDING_BYTES); left > 0; left--) {
      long offset = in.offset();
      long ms = in.readLongBe();
      long seq = in.readLongBe();
      long deliveredAt = Math.max(0, in.readLongLe());
      long deliveries = Math.max(0, in.readLength());
      if (last != null && StreamId.compare(ms, seq, last.ms(), last.seq()) <= 0) {
        throw new RdbException(offset, "a consumer group with unordered pending ids");
      }
      last = group.add(ms, seq, unowned, deliveredAt, deliveries);
    }
  }

  private void readConsumer(int type, RdbInput in, StreamGroup group, StreamConsumer unowned)
      throws IOException {
    long offset = in.offset();
    in.readString(name);
    if (group.consumer(name) != null) {
      throw new RdbException(offset, "Duplicate stream consumer detected");
    }
    held = name.moveTo(held);
    long seen = in.readLongLe();
    StreamConsumer consumer = group.create(name, seen);
    consumer.active(type >= RdbType.STREAM_3 ? in.readLongLe() : seen);
    int pending = in.readCount(ID_BYTES);
    for (int i = 0; i < pending; i++) {
      PendingEntry p = findUnowned(in, unowned);
      group.deliver(p, consumer, p.deliveredAt(), p.deliveries());
    }
  }

  /** Reads the ids of the entries that consumers released, in the order of their release. */
  private static void readReleased(RdbInput in, StreamGroup group, StreamConsumer unowned)
      throws IOException {
    for (int left = in.readCount(ID_BYTES); left > 0; left--) {
      PendingEntry p = findUnowned(in, unowned);
      group.release(p, p.deliveries());
    }
  }

  /** Reads the id of a pending entry that no consumer owns so far. */
  private static PendingEntry findUnowned(RdbInput in, StreamConsumer unowned) throws IOException {
    long offset = in.offset();
    PendingEntry p = unowned.pending().find(in.readLongBe(), in.readLongBe());
    if (p == null) {
      throw new RdbException(
          offset,
          "a consumer with a pending entry that its consumer group lacks or contains twice");
    }
    return p;
  }
}
