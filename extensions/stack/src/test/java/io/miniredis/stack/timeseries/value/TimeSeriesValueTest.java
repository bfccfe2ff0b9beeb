package io.miniredis.stack.timeseries.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeSeriesValueTest {
  private final Random random = new Random(Long.getLong("seed", 1));

  private static TimeSeriesValue series(long retention, boolean isCompressed) {
    return new TimeSeriesValue(
        new SeriesOptions(retention, isCompressed, 96, DuplicatePolicy.LAST, 0, 0, List.of()));
  }

  private static List<Sample> read(SampleCursor cursor) {
    List<Sample> samples = new ArrayList<>();
    while (cursor.next()) {
      samples.add(cursor.sample());
    }
    return samples;
  }

  private static List<Sample> all(TimeSeriesValue series) {
    return read(new SeriesView(series).cursor(0, Long.MAX_VALUE, false));
  }

  private long anyTime() {
    return random.nextLong() >>> (1 + random.nextInt(63));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSeriesBehavesAsASortedMapAndLeavesItsCopiesAlone(boolean isCompressed) {
    TimeSeriesValue series = series(0, isCompressed);
    NavigableMap<Long, Sample> model = new TreeMap<>();
    for (int round = 0; round < 100; round++) {
      TimeSeriesValue copy = series.copy();
      List<Sample> before = List.copyOf(model.values());
      long from = anyTime();
      long to = round % 5 == 0 ? Long.MAX_VALUE : TimeBuckets.saturatedAdd(from, anyTime());
      Collection<Sample> range = model.subMap(from, true, to, true).descendingMap().values();
      assertThat(read(new SeriesView(series).cursor(from, to, true))).isEqualTo(List.copyOf(range));
      assertThat(series.countFrom(from)).isEqualTo(model.tailMap(from).size());
      assertThat(series.delete(from, to)).isEqualTo(range.size());
      range.clear();
      for (int i = 0; i < 40; i++) {
        double value = i % 3 == 0 ? Double.longBitsToDouble(random.nextLong()) : random.nextInt(3);
        Sample sample = new Sample(anyTime(), value);
        series.put(sample);
        model.put(sample.timestamp(), sample);
      }
      assertThat(all(series)).isEqualTo(List.copyOf(model.values()));
      assertThat(all(copy)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLateSampleLeavesAChunkAsAFreshEncodingWould(boolean isCompressed) {
    for (int round = 0; round < 50; round++) {
      NavigableMap<Long, Sample> model = new TreeMap<>();
      SampleChunk chunk = new SampleChunk(0, 0, isCompressed);
      model.put(0L, new Sample(0, 0));
      for (long time = 10; time <= 2000; time += 10) {
        model.put(time, new Sample(time, anyValue()));
        chunk.putLast(time, model.get(time).value());
      }
      for (int i = 0; i < 50; i++) {
        Sample late = new Sample(5L * random.nextInt(400), anyValue());
        assertThat(chunk.at(late.timestamp())).isEqualTo(model.put(late.timestamp(), late));
        chunk = chunk.with(late);
      }
      model.put(2010L, new Sample(2010, 1.5));
      chunk.putLast(2010, 1.5);

      DecodedChunk samples = chunk.decode();
      assertThat(samples.timestamps).containsExactly(model.keySet().toArray(Long[]::new));
      assertThat(samples.values)
          .containsExactly(model.values().stream().mapToDouble(Sample::value).toArray());
      assertThat(chunk.dataBytes())
          .isEqualTo(samples.encode(0, samples.size(), isCompressed).dataBytes());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void checkpointsStayValidThroughLateSamplesAppendsAndCopies(boolean isCompressed) {
    NavigableMap<Long, Sample> model = new TreeMap<>(Map.of(0L, new Sample(0, 0)));
    SampleChunk chunk = new SampleChunk(0, 0, isCompressed);
    for (int step = 0; step < 3000; step++) {
      long last = chunk.lastTimestamp();
      if (step < 300 || random.nextInt(4) == 0) {
        Sample next = new Sample(last + 1 + random.nextInt(3), anyValue());
        model.put(next.timestamp(), next);
        chunk = random.nextBoolean() ? chunk : chunk.copy();
        chunk.putLast(next.timestamp(), next.value());
        continue;
      }
      SampleChunk before = chunk;
      Sample late = new Sample(random.nextLong(last), anyValue());
      chunk = chunk.with(late);
      assertThat(before.at(late.timestamp())).isEqualTo(model.put(late.timestamp(), late));
      long time = random.nextLong(last);
      assertThat(chunk.at(time)).isEqualTo(model.get(time));
    }

    DecodedChunk samples = chunk.decode();
    assertThat(samples.timestamps).containsExactly(model.keySet().toArray(Long[]::new));
    assertThat(samples.values)
        .containsExactly(model.values().stream().mapToDouble(Sample::value).toArray());
    SampleChunk fresh = samples.encode(0, samples.size(), isCompressed);
    assertThat(chunk.dataBytes()).isEqualTo(fresh.dataBytes());
    assertThat(chunk.copy().heapBytes())
        .isStrictlyBetween(fresh.heapBytes(), fresh.heapBytes() * 4 / 3);
  }

  private double anyValue() {
    return random.nextInt(8) == 0 ? random.nextDouble() : random.nextInt(4);
  }

  @Test
  void aRegularGaugeTakesLessThanTwoBytesASample() {
    TimeSeriesValue series = new TimeSeriesValue(SeriesOptions.DEFAULT);
    for (int i = 0; i < 50_000; i++) {
      series.put(new Sample(1_700_000_000_000L + 1000L * i, 200 + random.nextInt(20)));
    }
    assertThat(series.bytes()).isLessThan(2 * 50_000);
  }

  @Test
  void retentionFreesChunks() {
    TimeSeriesValue series = series(10, false);
    IntStream.range(0, 1000).forEach(i -> series.put(new Sample(i, i)));
    assertThat(all(series)).hasSize(11);
    assertThat(series.chunks()).hasSizeLessThan(5);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TWA")
  void aCompactionEqualsAQueryAfterAnyChanges(Aggregator aggregator) {
    TimeSeriesValue source = series(0, true);
    TimeSeriesValue target = series(0, true);
    CompactionRule rule = new CompactionRule("target", aggregator, new TimeBuckets(10, 3));
    BucketAggregation query = new BucketAggregation(List.of(aggregator), rule.buckets(), 0, false);
    for (int step = 0; step < 300; step++) {
      changeAt(random.nextInt(step + 1), source, rule, target);
      List<Sample> compacted = all(target);
      Stream.ofNullable(rule.latest()).forEach(compacted::add);
      assertThat(compacted)
          .isEqualTo(read(new BucketCursor(new SeriesView(source), query, 0, 999, false)));
    }
  }

  private void changeAt(
      long time, TimeSeriesValue source, CompactionRule rule, TimeSeriesValue target) {
    if (random.nextInt(8) == 0 && source.delete(time, time + 25) > 0) {
      rule.deleted(source, time, time + 25, target);
    } else if (source.at(time) == null) {
      Sample sample = new Sample(time, random.nextInt(5) == 0 ? Double.NaN : random.nextInt(99));
      boolean isLast = time > source.lastTimestamp();
      source.put(sample);
      Stream.ofNullable(isLast ? rule.appended(sample) : rule.updated(source, time))
          .forEach(target::put);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void aBackfillIntoAGapLeavesFullChunks(boolean isFalling) {
    TimeSeriesValue series = new TimeSeriesValue(SeriesOptions.DEFAULT);
    List<Sample> samples =
        IntStream.range(0, 20_000).mapToObj(i -> new Sample(i, random.nextInt(99))).toList();
    samples.subList(19_000, 20_000).forEach(series::put);
    TimeSeriesValue copy = series.copy();
    IntStream.range(0, 19_000).forEach(i -> series.put(samples.get(isFalling ? 18_999 - i : i)));
    assertThat(all(series)).isEqualTo(samples);
    assertThat(all(copy)).isEqualTo(samples.subList(19_000, 20_000));
    assertThat(series.chunks()).hasSizeLessThan(12);
  }
}
