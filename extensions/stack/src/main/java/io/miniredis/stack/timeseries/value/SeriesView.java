package io.miniredis.stack.timeseries.value;

import org.jspecify.annotations.Nullable;

/** The samples that a query sees: retained and filtered. Valid until the series changes. */
public final class SeriesView {
  /** A condition on samples. */
  public interface SampleFilter {
    boolean accepts(long timestamp, double value);
  }

  /** The last number before a time and the first one from then on. NaN is not a number. */
  record Neighbors(@Nullable Sample before, @Nullable Sample after) {
    boolean surround(long time) {
      return (before == null || before.timestamp() < time)
          && (after == null || after.timestamp() >= time);
    }
  }

  private final SampleStore store;
  private final long retainedFrom;
  private final SampleFilter filter;
  private @Nullable DecodedChunk cached;
  private int cachedIndex;
  private @Nullable Neighbors neighbors; // kept, since all buckets in a gap have the same

  public SeriesView(TimeSeriesValue series) {
    this(series, (timestamp, value) -> true, null);
  }

  /**
   * Creates a view.
   *
   * @param latest a sample that is added if it is later than all others
   */
  public SeriesView(TimeSeriesValue series, SampleFilter filter, @Nullable Sample latest) {
    this.filter = filter;
    retainedFrom = series.retainedFrom();
    if (latest != null && latest.timestamp() > series.lastTimestamp()) {
      store = series.samples.copy();
      store.add(new SampleChunk(latest.timestamp(), latest.value(), true));
    } else {
      store = series.samples;
    }
  }

  public SampleCursor cursor(long from, long to, boolean isReverse) {
    return new RangeCursor(Math.max(from, retainedFrom), to, isReverse);
  }

  /** The first sample of a range in a direction, or null. */
  public @Nullable Sample first(long from, long to, boolean isReverse) {
    SampleCursor cursor = cursor(from, to, isReverse);
    return cursor.next() ? cursor.sample() : null;
  }

  Neighbors neighbors(long time) {
    if (neighbors == null || !neighbors.surround(time)) {
      neighbors =
          new Neighbors(
              firstNumber(cursor(0, time - 1, true)),
              firstNumber(cursor(time, Long.MAX_VALUE, false)));
    }
    return neighbors;
  }

  /** The last number before a time, or null. */
  @Nullable Sample before(long time) {
    return neighbors(time).before();
  }

  /** The first number after a time, or null. */
  @Nullable Sample after(long time) {
    return time == Long.MAX_VALUE ? null : neighbors(time + 1).after();
  }

  private static @Nullable Sample firstNumber(SampleCursor cursor) {
    while (cursor.next()) {
      if (!Double.isNaN(cursor.value(0))) {
        return cursor.sample();
      }
    }
    return null;
  }

  private DecodedChunk decode(int index) {
    if (cached == null || cachedIndex != index) {
      cached = store.chunks.get(index).decode();
      cachedIndex = index;
    }
    return cached;
  }

  private final class RangeCursor extends SampleCursor {
    private final long from;
    private final long to;
    private final int step;
    private int nextChunk;
    private int chunksLeft;
    private @Nullable DecodedChunk chunk;
    private int position;
    private int samplesLeft;

    RangeCursor(long from, long to, boolean isReverse) {
      super(1);
      this.from = from;
      this.to = to;
      step = isReverse ? -1 : 1;
      nextChunk = store.indexOf(isReverse ? to : from);
      chunksLeft = nextChunk < 0 || from > to ? 0 : store.indexOf(to) - store.indexOf(from) + 1;
    }

    @Override
    public boolean next() {
      while (samplesLeft > 0 || chunksLeft > 0) {
        if (samplesLeft == 0 || chunk == null) {
          openChunk();
          continue;
        }
        timestamp = chunk.timestamps[position];
        values[0] = chunk.values[position];
        position += step;
        samplesLeft--;
        if (filter.accepts(timestamp, values[0])) {
          return true;
        }
      }
      return false;
    }

    private void openChunk() {
      chunk = decode(nextChunk);
      nextChunk += step;
      chunksLeft--;
      int first = chunk.countUpTo(from - 1);
      samplesLeft = chunk.countUpTo(to) - first;
      position = step > 0 ? first : first + samplesLeft - 1;
    }
  }
}
