package io.miniredis.stack.timeseries.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redis's layout of a time series in RDB data: key, options, last sample, source, labels, {@link
 * RuleCodec rules} and {@link ChunkCodec chunks}. All versions are read, and the newest is written.
 */
public final class TimeSeriesCodec {
  static final int VERSION = 9;

  // the first versions that have these parts
  private static final int WITH_FLAGS = 1;
  private static final int WITH_CHUNKS = 2;
  private static final int WITH_POLICY = 3;
  private static final int WITH_IGNORE = 8;

  private static final int UNCOMPRESSED = 1;
  private static final int COMPRESSED = 2;

  /** In the order of their numbers, from 1. The number 0 stands for the server's default. */
  private static final List<DuplicatePolicy> POLICIES =
      List.of(
          DuplicatePolicy.BLOCK,
          DuplicatePolicy.LAST,
          DuplicatePolicy.FIRST,
          DuplicatePolicy.MIN,
          DuplicatePolicy.MAX,
          DuplicatePolicy.SUM);

  private TimeSeriesCodec() {}

  static void write(TimeSeriesValue series, ModuleOutput out) {
    writeHead(series, series.samples.countFrom(0), out);
    ChunkCodec.write(series.chunks(), series.options().isCompressed(), out);
  }

  /** Writes the content alone: chunks end elsewhere in a series that came from Redis. */
  static void digest(TimeSeriesValue series, ModuleOutput out) {
    writeHead(series, series.countFrom(0), out);
    long hash = 0;
    SampleCursor cursor = new SeriesView(series).cursor(0, Long.MAX_VALUE, false);
    while (cursor.next()) {
      hash = mix(mix(hash, cursor.timestamp()), Double.doubleToLongBits(cursor.value(0)));
    }
    out.writeUnsigned(hash);
  }

  private static long mix(long hash, long word) {
    return Long.rotateLeft((hash ^ word) * 0x9e37_79b9_7f4a_7c15L, 29);
  }

  private static void writeHead(TimeSeriesValue series, long samples, ModuleOutput out) {
    SeriesOptions options = series.options();
    out.writeString(out.key());
    out.writeUnsigned(options.retention());
    out.writeUnsigned(options.chunkSize());
    out.writeUnsigned(options.isCompressed() ? COMPRESSED : UNCOMPRESSED);
    Sample last = series.last();
    out.writeUnsigned(last == null ? 0 : last.timestamp());
    out.writeDouble(last == null ? 0 : last.value());
    out.writeUnsigned(samples);
    DuplicatePolicy policy = options.duplicatePolicy();
    out.writeUnsigned(policy == null ? 0 : POLICIES.indexOf(policy) + 1);
    String source = series.source();
    out.writeUnsigned(source == null ? 0 : 1);
    if (source != null) {
      out.writeString(ByteSource.ofLatin1(source));
    }
    out.writeUnsigned(options.ignoredMillis());
    out.writeDouble(options.ignoredDifference());
    out.writeUnsigned(options.labels().size());
    for (Label label : options.labels()) {
      out.writeString(ByteSource.ofLatin1(label.name()));
      out.writeString(ByteSource.ofLatin1(label.value()));
    }
    out.writeUnsigned(series.rules().size());
    series.rules().forEach(rule -> RuleCodec.write(rule, out));
  }

  public static TimeSeriesValue read(ModuleInput in) throws IOException {

    in.requireVersion(0, VERSION);
    TimeSeriesValue series = readHead(in);
    for (int left = in.readCount(); left > 0; left--) {
      series.rules().add(RuleCodec.read(in));
    }
    if (in.version() >= WITH_CHUNKS) {
      ChunkCodec.read(in, series);
    } else {
      readPlainSamples(in, series);
    }
    return series;
  }

  private static TimeSeriesValue readHead(ModuleInput in) throws IOException {
    int version = in.version();
    in.readString(); // the key
    long retention = in.readUnsigned();
    long chunkSize = in.readUnsigned() * (version >= WITH_CHUNKS ? 1 : SampleChunk.SAMPLE_BYTES);
    boolean isCompressed = version >= WITH_FLAGS && (in.readUnsigned() & UNCOMPRESSED) == 0;
    if (version >= WITH_CHUNKS) {
      in.readUnsigned(); // the last sample and the number of samples follow from the chunks
      in.readDouble();
      in.readUnsigned();
    }
    DuplicatePolicy policy = version >= WITH_POLICY ? readPolicy(in) : null;
    String source = version >= WITH_CHUNKS && in.readUnsigned() != 0 ? readText(in) : null;
    long millis = version >= WITH_IGNORE ? in.readUnsigned() : 0;
    double difference = version >= WITH_IGNORE ? in.readDouble() : 0;
    if (!(retention >= 0 && chunkSize > 0 && millis >= 0 && difference >= 0)) {
      throw in.corrupt("a time series with invalid options");
    }
    // Older versions of Redis allow any size.
    int bytes =
        Math.clamp(chunkSize & -8, SeriesOptions.MIN_CHUNK_SIZE, SeriesOptions.MAX_CHUNK_SIZE);
    TimeSeriesValue series =
        new TimeSeriesValue(
            new SeriesOptions(
                retention, isCompressed, bytes, policy, millis, difference, readLabels(in)));
    series.source(source);
    return series;
  }

  private static @Nullable DuplicatePolicy readPolicy(ModuleInput in) throws IOException {
    long number = in.readUnsigned();
    if (number < 0 || number > POLICIES.size()) {
      throw in.corrupt("a time series with the unknown duplicate policy " + number);
    }
    return number == 0 ? null : POLICIES.get((int) number - 1);
  }

  private static List<Label> readLabels(ModuleInput in) throws IOException {
    List<Label> labels = new ArrayList<>();
    for (int left = in.readCount(); left > 0; left--) {
      labels.add(new Label(readText(in), readText(in)));
    }
    return List.copyOf(labels);
  }

  private static void readPlainSamples(ModuleInput in, TimeSeriesValue series) throws IOException {
    for (int left = in.readCount(); left > 0; left--) {
      Sample sample = new Sample(in.readUnsigned(), in.readDouble());
      if (sample.timestamp() < Math.max(0, series.lastTimestamp())) {
        throw in.corrupt("samples out of order");
      }
      series.put(sample);
    }
  }

  static String readText(ModuleInput in) throws IOException {
    return new String(in.readString(), ISO_8859_1);
  }
}
