package io.miniredis.stack.timeseries.value;

import io.miniredis.server.value.table.CopyOnWriteMark;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a series in the order of time. Only the last chunk changes in place; all others are
 * replaced, so copies share them.
 */
final class SampleStore {
  /** A backfill buffers this many samples in a separate chunk. */
  private static final int SAMPLES_PER_BATCH = 64;

  final List<SampleChunk> chunks = new ArrayList<>(1);
  @Nullable CopyOnWriteMark sharing;
  private long size;
  private long heapBytes;

  SampleStore copy() {
    SampleStore copy = new SampleStore();
    copy.replace(0, 0, chunks);
    copy.copyLastChunk();
    return copy;
  }

  private void copyLastChunk() {
    if (!chunks.isEmpty()) {
      replace(chunks.size() - 1, chunks.size(), List.of(chunks.getLast().copy()));
    }
  }

  long heapBytes() {
    return heapBytes;
  }

  @Nullable Sample last() {
    return chunks.isEmpty() ? null : chunks.getLast().last();
  }

  /**
   * The index of the first chunk that ends at or after a time, or else of the last; -1 for none.
   */
  int indexOf(long time) {
    int low = 0;
    int high = chunks.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (chunks.get(middle).lastTimestamp() < time) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return high;
  }

  /** The number of samples at or after a time. */
  long countFrom(long time) {
    if (chunks.isEmpty() || time <= chunks.get(0).firstTimestamp()) {
      return size;
    }
    List<SampleChunk> rest = chunks.subList(indexOf(time), chunks.size());
    return rest.stream().mapToLong(SampleChunk::size).sum()
        - rest.get(0).decode().countUpTo(time - 1);
  }

  /** Adds a sample, or replaces the one of its time. */
  void put(Sample sample, SeriesOptions options) {
    Sample last = last();
    long time = sample.timestamp();
    if (last == null || (time > last.timestamp() && chunks.getLast().isFull(options.chunkSize()))) {
      copyLastChunk(); // frees its spare capacity
      add(new SampleChunk(time, sample.value(), options.isCompressed()));
      dropOutdated(time, options.retention());
    } else if (time >= last.timestamp()) {
      SampleChunk chunk = chunks.getLast();
      long before = chunk.heapBytes();
      chunk.putLast(time, sample.value());
      heapBytes += chunk.heapBytes() - before;
      size += time > last.timestamp() ? 1 : 0;
    } else if (time < chunks.get(indexOf(time)).firstTimestamp()) {
      putBefore(indexOf(time), sample, options);
    } else {
      putWithin(indexOf(time), sample, options);
    }
  }

  private void putWithin(int index, Sample sample, SeriesOptions options) {
    SampleChunk chunk = chunks.get(index);
    long time = sample.timestamp();
    SampleChunk changed = time < chunk.lastTimestamp() ? chunk.with(sample) : null;
    if (changed != null && fits(changed, options)) {
      replace(index, index + 1, List.of(changed));
    } else {
      splice(time, time, sample, options);
    }
  }

  private static boolean fits(SampleChunk chunk, SeriesOptions options) {
    return chunk.size() <= SampleChunk.MAX_SAMPLES
        && chunk.dataBytes() <= options.chunkSize() * 5 / 4;
  }

  /**
   * Adds a sample in the gap before a chunk, without rewriting a large one each time. A rising
   * backfill extends the chunk before the gap. A falling one fills a small chunk, which then joins
   * the next.
   */
  private void putBefore(int index, Sample sample, SeriesOptions options) {
    long time = sample.timestamp();
    SampleChunk next = chunks.get(index);
    if (next.size() < SAMPLES_PER_BATCH && !next.isFull(options.chunkSize())) {
      splice(time, time, sample, options);
    } else if (index > 0 && !chunks.get(index - 1).isFull(options.chunkSize())) {
      SampleChunk extended = chunks.get(index - 1).copy();
      extended.putLast(time, sample.value());
      replace(index - 1, index, List.of(extended.copy()));
    } else {
      joinIfSmall(index, options);
      replace(index, index, List.of(new SampleChunk(time, sample.value(), options.isCompressed())));
    }
  }

  private void joinIfSmall(int index, SeriesOptions options) {
    if (index + 1 == chunks.size()) {
      return;
    }
    SampleChunk head = chunks.get(index);
    SampleChunk tail = chunks.get(index + 1);
    if (head.size() + tail.size() <= SampleChunk.MAX_SAMPLES
        && head.dataBytes() + tail.dataBytes() <= options.chunkSize()) {
      replace(
          index,
          index + 2,
          encode(head.decode().join(head.size(), null, tail.decode(), 0), options));
    }
  }

  void add(SampleChunk chunk) {
    replace(chunks.size(), chunks.size(), List.of(chunk));
  }

  private void dropOutdated(long lastTimestamp, long retention) {
    if (retention > 0) {
      replace(0, indexOf(lastTimestamp - retention), List.of());
    }
  }

  /** Deletes a range, and returns the number of its samples. */
  long delete(long from, long to, SeriesOptions options) {
    long before = size;
    if (size > 0 && from <= to) {
      splice(from, to, null, options);
      copyLastChunk(); // a shared chunk may have become the last
    }
    return before - size;
  }

  private void splice(long from, long to, @Nullable Sample added, SeriesOptions options) {
    int first = indexOf(from);
    int last = indexOf(to);
    DecodedChunk head = chunks.get(first).decode();
    DecodedChunk tail = first == last ? head : chunks.get(last).decode();
    DecodedChunk samples = head.join(head.countUpTo(from - 1), added, tail, tail.countUpTo(to));
    replace(first, last + 1, samples.size() == 0 ? List.of() : encode(samples, options));
  }

  /** Encodes samples as one chunk, or as two halves if that is clearly too large. */
  private static List<SampleChunk> encode(DecodedChunk samples, SeriesOptions options) {
    SampleChunk whole = samples.encode(0, samples.size(), options.isCompressed());
    if (fits(whole, options)) {
      return List.of(whole);
    }
    int half = samples.size() / 2;
    return List.of(
        samples.encode(0, half, options.isCompressed()),
        samples.encode(half, samples.size(), options.isCompressed()));
  }

  private void replace(int from, int to, List<SampleChunk> added) {
    long before = heapBytes;
    chunks.addAll(to, added);
    count(added, 1);
    if (sharing != null && from < Math.min(to, chunks.size() - added.size() - 1)) {
      sharing.keep(heapBytes - before); // the last chunk is never shared
    }
    count(chunks.subList(from, to), -1);
    chunks.subList(from, to).clear();
  }

  private void count(List<SampleChunk> some, long sign) {
    for (SampleChunk chunk : some) {
      size += sign * chunk.size();
      heapBytes += sign * chunk.heapBytes();
    }
  }
}
