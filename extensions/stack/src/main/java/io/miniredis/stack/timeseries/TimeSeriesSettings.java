package io.miniredis.stack.timeseries;

import static io.miniredis.server.config.table.Setting.Trait.EFFECTIVE;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.SettingTable;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.stack.timeseries.value.DuplicatePolicy;
import io.miniredis.stack.timeseries.value.SeriesOptions;

/** The settings for the defaults of new time series. */
interface TimeSeriesSettings {
  SettingTable TIME_SERIES = new SettingTable("Time series");

  /** Default CHUNK_SIZE in bytes. */
  Setting<String> TS_CHUNK_SIZE_BYTES =
      TIME_SERIES
          .text(
              "ts-chunk-size-bytes",
              "4096",
              SeriesOptions.CHUNK_SIZES,
              TimeSeriesSettings::chunkSize)
          .with(EFFECTIVE);

  /** Compaction rules for series that TS.ADD, TS.INCRBY and TS.DECRBY create. */
  Setting<String> TS_COMPACTION_POLICY =
      TIME_SERIES
          .text(
              "ts-compaction-policy",
              "",
              "rules such as max:1M:1h;avg:1h:30d",
              TimeSeriesSettings::compactionPolicy)
          .with(EFFECTIVE);

  /** Default DUPLICATE_POLICY. */
  Setting<DuplicatePolicy> TS_DUPLICATE_POLICY =
      TIME_SERIES.oneOf("ts-duplicate-policy", DuplicatePolicy.BLOCK).with(EFFECTIVE);

  /** ENCODING of the series that ts-compaction-policy creates. */
  Setting<String> TS_ENCODING =
      TIME_SERIES.choice("ts-encoding", "compressed", "compressed", "uncompressed").with(EFFECTIVE);

  /** Default time difference of IGNORE in milliseconds. */
  Setting<Long> TS_IGNORE_MAX_TIME_DIFF =
      TIME_SERIES.number("ts-ignore-max-time-diff", 0, 0).with(EFFECTIVE);

  /** Default value difference of IGNORE. */
  Setting<String> TS_IGNORE_MAX_VAL_DIFF =
      TIME_SERIES
          .text(
              "ts-ignore-max-val-diff",
              "0",
              "a non-negative number",
              TimeSeriesSettings::difference)
          .with(EFFECTIVE);

  /** Threads for queries across a cluster. */
  Setting<Integer> TS_NUM_THREADS =
      TIME_SERIES
          .integer("ts-num-threads", 3, 1, 16)
          .ignored("a query uses the threads of the cluster node");

  /** Default RETENTION in milliseconds; 0 keeps all samples. */
  Setting<Long> TS_RETENTION_POLICY =
      TIME_SERIES.number("ts-retention-policy", 0, 0).with(EFFECTIVE);

  /** Checks the size of a time series' chunks. */
  private static String chunkSize(String bytes) {
    if (!bytes.matches("\\d{1,9}") || !SeriesOptions.isChunkSize(Long.parseLong(bytes))) {
      throw new ConfigException("argument must be " + SeriesOptions.CHUNK_SIZES);
    }
    return bytes;
  }

  /** Checks default compaction rules. */
  private static String compactionPolicy(String policy) {
    CompactionTemplate.parseAll(policy);
    return policy;
  }

  /** Checks a decimal number that is not negative. */
  private static String difference(String number) {
    if (!number.matches("\\d+(\\.\\d+)?([eE][-+]?\\d+)?")) {
      throw new ConfigException("argument must be a non-negative number");
    }
    return number;
  }
}
