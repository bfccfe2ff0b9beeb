package io.miniredis.stack.timeseries.value;

import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redis's layout of the chunks of a series. An uncompressed sample is a timestamp and a value,
 * little-endian. A compressed chunk has its first sample, the state of its writer, and the other
 * samples as {@link GorillaCodec} bits.
 */
final class ChunkCodec {
  private static final int WRITER_FIELDS = 5;

  private final ModuleInput in;
  private final TimeSeriesValue series;
  private @Nullable SampleChunk unfinished;
  private long lastTimestamp;

  private ChunkCodec(ModuleInput in, TimeSeriesValue series) {
    this.in = in;
    this.series = series;
  }

  static void write(List<SampleChunk> chunks, boolean isCompressed, ModuleOutput out) {
    out.writeUnsigned(Math.max(1, chunks.size()));
    if (chunks.isEmpty()) {
      write(new DecodedChunk(0), isCompressed, out); // Redis needs a chunk to append to
    }
    chunks.forEach(chunk -> write(chunk.decode(), isCompressed, out));
  }

  private static void write(DecodedChunk samples, boolean isCompressed, ModuleOutput out) {
    if (isCompressed) {
      writeCompressed(samples, out);
      return;
    }
    ByteBuffer data =
        ByteBuffer.allocate(Math.max(1, samples.size()) * SampleChunk.SAMPLE_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < samples.size(); i++) {
      data.putLong(samples.timestamps[i]).putDouble(samples.values[i]);
    }
    out.writeUnsigned(samples.size() == 0 ? 0 : samples.timestamps[0]);
    out.writeUnsigned(samples.size());
    out.writeUnsigned(data.capacity());
    out.writeString(data.array());
  }

  private static void writeCompressed(DecodedChunk samples, ModuleOutput out) {
    long firstTimestamp = samples.size() == 0 ? 0 : samples.timestamps[0];
    long firstValue = samples.size() == 0 ? 0 : Double.doubleToLongBits(samples.values[0]);
    long[] words = new long[1 + Math.ceilDiv(samples.size() * GorillaCodec.MAX_BITS, Long.SIZE)];
    GorillaCodec writer =
        new GorillaCodec(words, firstTimestamp, firstValue, /* compresses= */ true);
    for (int i = 1; i < samples.size(); i++) {
      writer.write(samples.timestamps[i], Double.doubleToLongBits(samples.values[i]));
    }
    int usedWords = (int) (writer.position / Long.SIZE) + 1;
    ByteBuffer data = ByteBuffer.allocate(usedWords * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    data.asLongBuffer().put(writer.words, 0, usedWords);
    out.writeUnsigned(data.capacity());
    out.writeUnsigned(samples.size());
    out.writeUnsigned(writer.position);
    out.writeUnsigned(firstValue);
    out.writeUnsigned(firstTimestamp);
    out.writeUnsigned(writer.timestamp);
    out.writeUnsigned(writer.interval);
    out.writeUnsigned(writer.value);
    out.writeUnsigned(writer.leading);
    out.writeUnsigned(writer.trailing);
    out.writeString(data.array());
  }

  /** Reads the chunks into a series without samples. */
  static void read(ModuleInput in, TimeSeriesValue series) throws IOException {
    ChunkCodec codec = new ChunkCodec(in, series);
    for (int left = in.readCount(); left > 0; left--) {
      if (series.options().isCompressed()) {
        codec.readCompressed();
      } else {
        codec.readUncompressed();
      }
      codec.finishChunk();
    }
  }

  private void readUncompressed() throws IOException {
    in.readUnsigned(); // the first timestamp
    long count = in.readUnsigned();
    in.readUnsigned(); // the length of the data
    ByteBuffer data = littleEndian(in.readString());
    if (count < 0 || count > data.capacity() / SampleChunk.SAMPLE_BYTES) {
      throw in.corrupt("a chunk with a wrong number of samples");
    }
    for (long i = 0; i < count; i++) {
      add(data.getLong(), data.getDouble());
    }
  }

  private void readCompressed() throws IOException {
    in.readUnsigned(); // the length of the data
    long count = in.readUnsigned();
    long bits = in.readUnsigned();
    long firstValue = in.readUnsigned();
    long firstTimestamp = in.readUnsigned();
    for (int i = 0; i < WRITER_FIELDS; i++) {
      in.readUnsigned();
    }
    byte[] data = in.readString();
    if (count < 0 || bits < 0 || bits > (long) data.length * Byte.SIZE || count - 1 > bits / 2) {
      throw in.corrupt("a chunk with a wrong number of samples");
    }
    // Spare words let a damaged last sample end beyond the data.
    long[] words = new long[(int) ((bits + GorillaCodec.MAX_BITS) / Long.SIZE) + 2];
    for (int i = 0; i < (bits + Byte.SIZE - 1) / Byte.SIZE; i++) {
      words[i / Long.BYTES] |= Byte.toUnsignedLong(data[i]) << (i % Long.BYTES * Byte.SIZE);
    }
    GorillaCodec reader =
        new GorillaCodec(words, firstTimestamp, firstValue, /* compresses= */ true);
    for (long i = 0; i < count; i++) {
      if (i > 0) {
        reader.read();
      }
      if (reader.position > bits || reader.trailing < 0) {
        throw in.corrupt("a chunk with malformed samples");
      }
      add(reader.timestamp, Double.longBitsToDouble(reader.value));
    }
  }

  /** A sample replaces one of the same time, which old versions of Redis have stored twice. */
  private void add(long timestamp, double value) throws IOException {
    if (timestamp < lastTimestamp) {
      throw in.corrupt("samples out of order");
    }
    if (unfinished != null && unfinished.size() == SampleChunk.MAX_SAMPLES) {
      finishChunk();
    }
    if (unfinished != null) {
      unfinished.putLast(timestamp, value);
    } else if (timestamp == series.lastTimestamp()) {
      series.put(new Sample(timestamp, value));
    } else {
      unfinished = new SampleChunk(timestamp, value, series.options().isCompressed());
    }
    lastTimestamp = timestamp;
  }

  private void finishChunk() {
    if (unfinished != null) {
      series.samples.add(unfinished.copy());
      unfinished = null;
    }
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
