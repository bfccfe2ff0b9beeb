package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;
import java.io.IOException;

/**
 * Decodes streams: listpacks of entries, the stream's ids and counters, and its groups ({@link
 * StreamGroupDecoder}). Version 2 (Redis 7.0) added the first id, the greatest deleted id and the
 * number of entries ever added; version 3 (7.2) the active time of consumers; version 4 (8.6) the
 * idempotent producers; version 5 (8.8) the released entries of groups.
 */
final class StreamDecoder {
  private static final int ID_BYTES = 16;
  private static final int DELETED = 1;
  private static final int SAME_FIELDS = 2;

  private final ValueLimits limits;
  private final StreamGroupDecoder groups = new StreamGroupDecoder();
  private final Slice packed = new Slice();
  private final Slice number = new Slice();
  private final StreamEntryBuffer master = new StreamEntryBuffer();
  private final StreamEntryBuffer entry = new StreamEntryBuffer();

  StreamDecoder(ValueLimits limits) {
    this.limits = limits;
  }

  StreamValue read(int type, RdbInput in) throws IOException {
    StreamValue stream = new StreamValue(limits);
    long offset = in.offset();
    int listpacks = in.readCount(2);
    for (int i = 0; i < listpacks; i++) {
      readListpack(in, stream);
    }
    long length = in.readLength();
    if (length != stream.size()) {
      throw new RdbException(
          offset,
          "a stream of " + stream.size() + " entries that claims " + Long.toUnsignedString(length));
    }
    StreamId last = readId(in);
    if (last.isBefore(stream.lastId())) {
      throw new RdbException(offset, "a stream whose last id is before that of an entry");
    }
    stream.lastId(last);
    if (type != RdbType.STREAM) {
      readId(in); // the first id, which the entries determine
      stream.maxDeletedId(readId(in));
      stream.entriesAdded(in.readLength());
    } else {
      stream.entriesAdded(length);
    }
    int groupCount = in.readCount(1);
    for (int i = 0; i < groupCount; i++) {
      groups.read(type, in, stream);
    }
    if (type >= RdbType.STREAM_4) {
      StreamProducersCodec.readRedis(in, stream);
    }
    return stream;
  }

  static StreamId readId(RdbInput in) throws IOException {
    long ms = in.readLength();
    return new StreamId(ms, in.readLength());
  }

  private void readListpack(RdbInput in, StreamValue stream) throws IOException {
    long offset = in.offset();
    in.readString(packed);
    if (packed.length() != ID_BYTES) {
      throw new RdbException(offset, "an id of " + packed.length() + " bytes in a stream");
    }
    RdbInput id = new RdbInput(packed.array(), packed.offset(), ID_BYTES);
    long ms = id.readLongBe();
    long seq = id.readLongBe();
    offset = in.offset();
    ListpackReader elements = new ListpackReader(in.readString(packed), offset);
    long live = count(elements);
    long deleted = count(elements);
    int fields = (int) count(elements);
    master.clear();
    for (int i = 0; i < fields; i++) {
      elements.need(master.add());
      master.add();
    }
    if (number(elements) != 0) {
      throw elements.corrupt("does not end its fields with 0");
    }
    while (elements.hasNext()) {
      if (readEntry(elements, number(elements), ms, seq, fields, stream)) {
        live--;
      } else {
        deleted--;
      }
    }
    if (live != 0 || deleted != 0) {
      throw elements.corrupt("has a wrong number of entries");
    }
  }

  /** Decodes one entry. Returns false if it is marked as deleted. */
  private boolean readEntry(
      ListpackReader elements, long flags, long ms, long seq, int fields, StreamValue stream)
      throws IOException {
    if ((flags & ~(DELETED | SAME_FIELDS)) != 0) {
      throw elements.corrupt("has an entry with unknown flags");
    }
    StreamId id = new StreamId(ms + number(elements), seq + number(elements));
    long elementCount;
    if ((flags & SAME_FIELDS) != 0) {
      for (int i = 0; i < fields; i++) {
        elements.need(master.elementToRead(2 * i + 1));
      }
      elementCount = fields + 3L;
    } else {
      long own = count(elements);
      entry.clear();
      for (long i = 0; i < 2 * own; i++) {
        elements.need(entry.add());
      }
      elementCount = 2 * own + 4;
    }
    if (number(elements) != elementCount) {
      throw elements.corrupt("has an entry with a wrong number of elements");
    }
    if ((flags & DELETED) != 0) {
      return false;
    }
    StreamEntryBuffer content = (flags & SAME_FIELDS) != 0 ? master : entry;
    if (!id.isAfter(stream.lastId())) {
      throw elements.corrupt("has entries with unordered ids");
    }
    if (content.elements() == 0 || content.bytes() > StreamValue.LARGEST_ENTRY) {
      throw elements.corrupt("has an entry without fields, or one that is too large");
    }
    stream.add(id, content);
    return true;
  }

  private long number(ListpackReader elements) throws RdbException {
    return elements.needLong(number);
  }

  private long count(ListpackReader elements) throws RdbException {
    long n = number(elements);
    if (n < 0 || n > Integer.MAX_VALUE / 2) {
      throw elements.corrupt("has a count of " + n);
    }
    return n;
  }
}
