package io.miniredis.stack.timeseries.value;

import io.miniredis.server.value.HeapSize;
import org.jspecify.annotations.Nullable;

/**
 * One or more consecutive samples. The last is not encoded yet, so that a counter can replace it
 * cheaply.
 */
public final class SampleChunk {
  /** The limit bounds the work to read or change one sample, however well they compress. */
  static final int MAX_SAMPLES = 4096;

  static final int SAMPLE_BYTES = 16;
  private static final int OVERHEAD = 136;

  private final GorillaCodec writer;
  private final long firstTimestamp;
  private long lastTimestamp;
  private double lastValue;
  private int size = 1;
  private Checkpoints checkpoints = Checkpoints.NONE;

  /** Makes a chunk of one sample. */
  SampleChunk(long timestamp, double value, boolean isCompressed) {
    this(new GorillaCodec(new long[0], timestamp, 0, isCompressed), timestamp);
    lastTimestamp = timestamp;
    lastValue = value;
  }

  private SampleChunk(GorillaCodec writer, long firstTimestamp) {
    this.writer = writer;
    this.firstTimestamp = firstTimestamp;
  }

  /** A copy without spare capacity. */
  SampleChunk copy() {
    return copy(writer.copy(), size, checkpoints);
  }

  private SampleChunk copy(GorillaCodec encoded, int samples, Checkpoints ofEncoded) {
    SampleChunk copy = new SampleChunk(encoded, firstTimestamp);
    copy.checkpoints = ofEncoded;
    copy.lastTimestamp = lastTimestamp;
    copy.lastValue = lastValue;
    copy.size = samples;
    return copy;
  }

  public long firstTimestamp() {
    return firstTimestamp;
  }

  public Sample last() {
    return new Sample(lastTimestamp, lastValue);
  }

  long lastTimestamp() {
    return lastTimestamp;
  }

  public int size() {
    return size;
  }

  /** The bytes that the samples take. */
  public int dataBytes() {
    return Math.ceilDiv((int) writer.position, Byte.SIZE) + SAMPLE_BYTES;
  }

  long heapBytes() {
    return OVERHEAD
        + HeapSize.ofContent((long) writer.words.length * Long.BYTES)
        + checkpoints.heapBytes();
  }

  boolean isFull(int chunkSize) {
    return size >= MAX_SAMPLES || dataBytes() >= chunkSize;
  }

  /** Appends a later sample, or replaces the last by one of the same time. */
  void putLast(long timestamp, double value) {
    if (timestamp > lastTimestamp) {
      writer.write(lastTimestamp, Double.doubleToLongBits(lastValue));
      size++;
    }
    lastTimestamp = timestamp;
    lastValue = value;
  }

  /** The sample of a time, or null. */
  @Nullable Sample at(long time) {
    if (time < firstTimestamp || time >= lastTimestamp) {
      return time == lastTimestamp ? last() : null;
    }
    GorillaCodec reader = readerBefore(time);
    if (!reader.skipTo(time, writer.position)) {
      return null;
    }
    reader.read();
    return new Sample(time, Double.longBitsToDouble(reader.value));
  }

  /** Returns a copy with a new or changed sample, from the first time to before the last. */
  SampleChunk with(Sample sample) {
    long time = sample.timestamp();
    GorillaCodec reader = readerBefore(time);
    Checkpoints passed = checkpoints.before(time);
    boolean exists = skipTo(time, reader, passed);
    GorillaCodec changed = reader.writer();
    changed.write(time, Double.doubleToLongBits(sample.value()));
    if (exists) {
      reader.read();
    }
    changed.catchUp(reader, writer);
    passed.addMoved(checkpoints, reader.position, changed.position);
    changed.copyRest(reader, writer);
    return copy(changed, exists ? size : size + 1, passed.orNone());
  }

  private GorillaCodec readerBefore(long time) {
    GorillaCodec reader = writer.reader(firstTimestamp, 0);
    checkpoints.seek(reader, time);
    return reader;
  }

  /** As {@link GorillaCodec#skipTo}, and records checkpoints on the way. */
  private boolean skipTo(long time, GorillaCodec reader, Checkpoints passed) {
    while (true) {
      long next = reader.position + Checkpoints.SPACING;
      boolean exists = reader.skipTo(time, Math.min(next, writer.position));
      if (reader.position < next) {
        return exists;
      }
      passed.add(reader);
    }
  }

  DecodedChunk decode() {
    return new DecodedChunk(writer.reader(firstTimestamp, 0), size, last());
  }
}
