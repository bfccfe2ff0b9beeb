package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamProducers;
import io.miniredis.server.value.stream.StreamValue;
import java.io.IOException;

/**
 * The recent idempotent messages of a stream's producers: the retention limits, the counters, and
 * the messages. Redis's format has them after the groups of the stream, without their times of
 * arrival. So a file has them with these times in an auxiliary field before the stream's key too,
 * which other servers ignore.
 */
final class StreamProducersCodec {
  static final String NAME = "mini-redis-producers";

  private static final int MESSAGE_BYTES = 2 + 3 * Long.BYTES;

  private StreamProducersCodec() {}

  static void write(StreamProducers producers, ByteSink sink) {
    long[] count = {0};
    producers.forEach((producer, message, id, millis) -> count[0]++);
    RdbOutput out = new RdbOutput(false);
    out.overflow((bytes, length) -> sink.write(bytes, 0, length));
    out.writeLength(producers.duration());
    out.writeLength(producers.maxSize());
    out.writeLength(producers.added());
    out.writeLength(producers.duplicates());
    out.writeLength(count[0]);
    producers.forEach((producer, message, id, millis) -> {
      out.writeString(producer);
      out.writeString(message);
      out.writeLongLe(id.ms());
      out.writeLongLe(id.seq());
      out.writeLongLe(millis);
    });
    sink.write(out.toBytes());
  }

  /**
   * Decodes the producers into a stream.
   *
   * @param offset the offset of the auxiliary field, for error messages
   */
  static void read(byte[] remark, long offset, StreamValue stream) throws IOException {
    RdbInput in = new RdbInput(remark, 0, remark.length);
    try {
      read(in, stream.getOrCreateProducers());
    } catch (RdbException e) {
      throw new RdbException(offset, "producers of a stream: " + e.getMessage());
    }
  }

  private static void read(RdbInput in, StreamProducers producers) throws IOException {
    int duration = within(in, StreamProducers.MAX_DURATION);
    producers.configure(duration, within(in, StreamProducers.MAX_MAX_SIZE));
    producers.clear(); // those of Redis's format
    producers.counts(in.readLength(), in.readLength());
    int count = in.readCount(MESSAGE_BYTES);
    for (int i = 0; i < count; i++) {
      Slice producer = Slice.of(in.readString(new Slice()).toBytes());
      Slice message = Slice.of(in.readString(new Slice()).toBytes());
      StreamId id = new StreamId(in.readLongLe(), in.readLongLe());
      long millis = in.readLongLe();
      if (millis < 0 || !producers.restore(producer, message, id, millis)) {
        throw in.corrupt("a message twice, or at no time");
      }
    }
    if (in.remaining() > 0) {
      throw in.corrupt("more than there should be");
    }
  }

  /** Encodes the producers in the format of Redis 8.6. */
  static void writeRedis(StreamProducers producers, RdbOutput out) {
    int[] senders = {0};
    producers.forEachProducer((name, count) -> senders[0]++, (producer, message, id, millis) -> {});
    out.writeLength(producers.duration());
    out.writeLength(producers.maxSize());
    out.writeLength(senders[0]);
    producers.forEachProducer(
        (name, count) -> {
          out.writeString(name);
          out.writeLength(count);
        },
        (producer, message, id, millis) -> {
          out.writeString(message);
          StreamEncoder.writeId(id, out);
        });
    out.writeLength(producers.added());
    out.writeLength(producers.duplicates());
  }

  /** Decodes the producers in the format of Redis 8.6. A message's time is that of its entry. */
  static void readRedis(RdbInput in, StreamValue stream) throws IOException {
    int duration = within(in, StreamProducers.MAX_DURATION);
    int maxSize = within(in, StreamProducers.MAX_MAX_SIZE);
    int senders = in.readCount(2);
    StreamProducers producers = stream.getOrCreateProducers();
    producers.configure(duration, maxSize);
    for (int i = 0; i < senders; i++) {
      Slice producer = Slice.of(in.readString(new Slice()).toBytes());
      for (int left = in.readCount(3); left > 0; left--) {
        long offset = in.offset();
        Slice message = Slice.of(in.readString(new Slice()).toBytes());
        StreamId id = StreamDecoder.readId(in);
        if (!producers.restore(producer, message, id, Math.max(0, id.ms()))) {
          throw new RdbException(offset, "a stream with an idempotent message twice");
        }
      }
    }
    producers.counts(in.readLength(), in.readLength());
  }

  private static int within(RdbInput in, int most) throws IOException {
    long n = in.readLength();
    if (n < 1 || n > most) {
      throw in.corrupt("a setting of " + n);
    }
    return (int) n;
  }
}
