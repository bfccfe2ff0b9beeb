package io.miniredis.stack.probabilistic;

import static io.miniredis.stack.probabilistic.ProbabilisticCalls.field;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.require;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.requireArity;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.store;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.stack.probabilistic.value.CentroidDistribution;
import io.miniredis.stack.probabilistic.value.TDigest;
import java.util.ArrayList;
import java.util.List;

/** The TDIGEST.* commands, on sketches of a distribution. */
final class TDigestCommands {
  private static final KeyspaceEvent CREATED = KeyspaceEvent.module("tdigest.create");
  private static final KeyspaceEvent CLEARED = KeyspaceEvent.module("tdigest.reset");
  private static final KeyspaceEvent ADDED = KeyspaceEvent.module("tdigest.add");
  private static final KeyspaceEvent MERGED = KeyspaceEvent.module("tdigest.merge");
  private static final CommandError KEY_EXISTS =
      CommandError.of("ERR T-Digest: key already exists");
  private static final CommandError BAD_KEYWORD = CommandError.of("ERR T-Digest: wrong keyword");
  private static final CommandError BAD_COMPRESSION =
      CommandError.of("ERR T-Digest: error parsing compression parameter");
  private static final CommandError NO_COMPRESSION =
      CommandError.of("ERR T-Digest: compression parameter needs to be a positive integer");
  private static final CommandError TOO_LARGE = CommandError.of("ERR T-Digest: allocation failed");
  private static final CommandError TARGET_TOO_LARGE =
      CommandError.of("ERR T-Digest: allocation of destination digest failed");
  private static final CommandError BAD_OBSERVATION =
      CommandError.of("ERR T-Digest: error parsing val parameter");
  private static final CommandError INFINITE =
      CommandError.of("ERR T-Digest: val parameter needs to be a finite number");
  private static final CommandError OVERFLOW = CommandError.of("ERR T-Digest: overflow detected");
  private static final CommandError BAD_NUMKEYS =
      CommandError.of("ERR T-Digest: error parsing numkeys");
  private static final CommandError NO_SOURCES =
      CommandError.of("ERR T-Digest: numkeys needs to be a positive integer");
  private static final int DEFAULT_COMPRESSION = 100;
  private static final int FIRST_SOURCE = 3;

  /** The options of TDIGEST.MERGE. The compression is 0 if there is none. */
  private record MergeOptions(int compression, boolean overrides) {}

  private static final CommandError NO_KEY = CommandError.of("ERR T-Digest: key does not exist");
  private static final CommandError BAD_QUANTILE =
      CommandError.of("ERR T-Digest: error parsing quantile");
  private static final CommandError QUANTILE_RANGE =
      CommandError.of("ERR T-Digest: quantile should be in [0,1]");
  private static final CommandError BAD_CDF = CommandError.of("ERR T-Digest: error parsing cdf");
  private static final CommandError BAD_VALUE =
      CommandError.of("ERR T-Digest: error parsing value");
  private static final CommandError BAD_RANK = CommandError.of("ERR T-Digest: error parsing rank");
  private static final CommandError NEGATIVE_RANK =
      CommandError.of("ERR T-Digest: rank needs to be non negative");
  private static final CommandError BAD_LOW =
      CommandError.of("ERR T-Digest: error parsing low_cut_percentile");
  private static final CommandError BAD_HIGH =
      CommandError.of("ERR T-Digest: error parsing high_cut_percentile");
  private static final CommandError CUT_RANGE =
      CommandError.of(
          "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]");
  private static final CommandError CUT_ORDER =
      CommandError.of("ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile");

  // The sizes of Redis's structures, which TDIGEST.INFO reports.
  private static final long DIGEST_BYTES = 80;
  private static final long CENTROID_BYTES = 16;

  private TDigestCommands() {}

  static final CommandSpec TDIGEST_CREATE =
      CommandSpec.command(
              CommandGroup.TDIGEST, "TDIGEST.CREATE", -2, "key [COMPRESSION compression]")
          .denyOom()
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .insertsInto(1)
          .docs("2.4.0", "O(1)", "Creates an empty t-digest.");

  static void create(Call call) {
    boolean hasOption = call.argc() == 4;
    requireArity(call, hasOption || call.argc() == 2);
    if (call.find(1, TDigest.TYPE) != null) {
      throw KEY_EXISTS;
    }
    if (hasOption && !call.argIs(2, "COMPRESSION")) {
      throw BAD_KEYWORD;
    }
    int compression = hasOption ? compression(call, 3, TOO_LARGE) : DEFAULT_COMPRESSION;
    store(call, new TDigest(compression), CREATED);
  }

  static final CommandSpec TDIGEST_RESET =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.RESET", 2, "key")
          .denyOom()
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .deletesFrom(1)
          .docs("2.4.0", "O(1)", "Removes all observations from a t-digest.");

  static void reset(Call call) {
    store(call, new TDigest(existing(call, 1).compression()), CLEARED);
  }

  static final CommandSpec TDIGEST_ADD =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.ADD", -3, "key value [value ...]")
          .denyOom()
          .insertsInto(1)
          .summarizes()
          .docs("2.4.0", "O(N) for N values", "Adds observations to a t-digest.");

  static void add(Call call) {
    TDigest digest = existing(call, 1);
    call.memory().reserve(digest.bytesFor(call.argc() - 2));
    double[] values = new double[call.argc() - 2];
    for (int i = 0; i < values.length; i++) {
      values[i] = call.doubleArg(2 + i, BAD_OBSERVATION);
      if (Double.isInfinite(values[i])) {
        throw INFINITE;
      }
    }
    requireRoom(digest, values.length);
    digest.add(values);
    call.changed(1, ADDED);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec TDIGEST_MERGE =
      CommandSpec.command(
              CommandGroup.TDIGEST,
              "TDIGEST.MERGE",
              -4,
              "destination numkeys source [source ...] [COMPRESSION compression] [OVERRIDE]")
          .denyOom()
          .updates(1)
          .keys(KeySpec.readOnly(2, KeySpec.Use.ACCESS).keynum(0, 1, 1))
          .gathers()
          .docs(
              "2.4.0",
              "O(N*log(N)) for N centroids of all sources",
              "Merges t-digests into one, which is created if absent.");

  /** Merges with the given compression, else that of a kept target, else the sources' greatest. */
  static void merge(Call call) {
    TDigest target = call.find(1, TDigest.TYPE);
    int end = FIRST_SOURCE + sourceCount(call);
    MergeOptions options = mergeOptions(call, end);
    List<TDigest> inputs = new ArrayList<>();
    int inherited = 0;
    for (int i = FIRST_SOURCE; i < end; i++) {
      inputs.add(existing(call, i));
      inherited = Math.max(inherited, inputs.getLast().compression());
    }
    if (target != null && !options.overrides()) {
      inputs.add(0, target);
      inherited = target.compression();
    }
    TDigest merged = new TDigest(options.compression() > 0 ? options.compression() : inherited);
    long centroids = inputs.stream().mapToLong(TDigest::centroidCount).sum();
    int largest = inputs.stream().mapToInt(TDigest::centroidCount).max().orElse(0);
    long working = TDigest.workingBytes(Math.min(centroids, (long) merged.capacity() + largest));
    call.memory().reserve(StoredResult.need(call, 1, merged.bytesFor(centroids), working, 0));
    for (TDigest input : inputs) {
      requireRoom(merged, input.weight());
      merged.addAll(input);
    }
    store(call, merged, MERGED);
  }

  private static int sourceCount(Call call) {
    long sources = call.longArg(2, BAD_NUMKEYS);
    if (sources <= 0) {
      throw NO_SOURCES;
    }
    requireArity(call, sources <= call.argc() - FIRST_SOURCE);
    return (int) sources;
  }

  private static MergeOptions mergeOptions(Call call, int first) {
    int compression = 0;
    boolean overrides = false;
    for (OptionReader reader = call.options(first); reader.hasNext(); ) {
      if (reader.option("COMPRESSION")) {
        compression = compression(call, reader.value(), TARGET_TOO_LARGE);
      } else if (reader.accept("OVERRIDE")) {
        overrides = true;
      } else {
        throw reader.accept("COMPRESSION") ? CommandError.arity(call.spec()) : BAD_KEYWORD;
      }
    }
    return new MergeOptions(compression, overrides);
  }

  private static int compression(Call call, int index, CommandError tooLarge) {
    if (call.longArg(index, BAD_COMPRESSION) <= 0) {
      throw NO_COMPRESSION;
    }
    return (int) call.longArg(index, 1, TDigest.MAX_COMPRESSION, tooLarge);
  }

  private static void requireRoom(TDigest digest, long observations) {
    if (observations > TDigest.MAX_WEIGHT - digest.weight()) {
      throw OVERFLOW;
    }
  }

  static TDigest existing(Call call, int key) {
    return require(call.find(key, TDigest.TYPE), NO_KEY);
  }

  static final CommandSpec TDIGEST_MIN =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.MIN", 2, "key")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs("2.4.0", "O(1)", "Returns the smallest observation of a t-digest.");

  static void min(Call call) {
    call.reply().doubleValue(existing(call, 1).min());
  }

  static final CommandSpec TDIGEST_MAX =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.MAX", 2, "key")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs("2.4.0", "O(1)", "Returns the greatest observation of a t-digest.");

  static void max(Call call) {
    call.reply().doubleValue(existing(call, 1).max());
  }

  static final CommandSpec TDIGEST_QUANTILE =
      CommandSpec.command(
              CommandGroup.TDIGEST, "TDIGEST.QUANTILE", -3, "key quantile [quantile ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs("2.4.0", "O(N) for N quantiles", "Estimates the values at quantiles.");

  static void quantile(Call call) {
    CentroidDistribution distribution = existing(call, 1).distribution();
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      double fraction = call.doubleArg(i, BAD_QUANTILE);
      if (fraction < 0 || fraction > 1) {
        throw QUANTILE_RANGE;
      }
      call.reply().doubleValue(distribution.quantile(fraction));
    }
  }

  static final CommandSpec TDIGEST_CDF =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.CDF", -3, "key value [value ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs(
              "2.4.0",
              "O(N) for N values",
              "Estimates the fractions of observations below values.");

  static void cdf(Call call) {
    CentroidDistribution distribution = existing(call, 1).distribution();
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      call.reply().doubleValue(distribution.cdf(call.doubleArg(i, BAD_CDF)));
    }
  }

  static final CommandSpec TDIGEST_RANK =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.RANK", -3, "key value [value ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs(
              "2.4.0", "O(N) for N values", "Estimates the numbers of observations below values.");

  static void rank(Call call) {
    replyRanks(call, false);
  }

  static final CommandSpec TDIGEST_REVRANK =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.REVRANK", -3, "key value [value ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs(
              "2.4.0", "O(N) for N values", "Estimates the numbers of observations above values.");

  static void reverseRank(Call call) {
    replyRanks(call, true);
  }

  private static void replyRanks(Call call, boolean isReverse) {
    TDigest digest = existing(call, 1);
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      call.reply().integer(rankOf(digest, call.doubleArg(i, BAD_VALUE), isReverse));
    }
  }

  /** The rank, with halves rounded down; -1 before the first observation. */
  private static long rankOf(TDigest digest, double value, boolean isReverse) {
    if (digest.weight() == 0) {
      return -2;
    }
    if (isReverse ? value > digest.max() : value < digest.min()) {
      return -1;
    }
    double below = digest.distribution().cdf(value) * digest.weight();
    return isReverse ? digest.weight() - Math.round(below) : -Math.round(-below);
  }

  static final CommandSpec TDIGEST_BYRANK =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.BYRANK", -3, "key rank [rank ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs("2.4.0", "O(N) for N ranks", "Estimates the values at ranks, from the smallest.");

  static void byRank(Call call) {
    replyValues(call, false);
  }

  static final CommandSpec TDIGEST_BYREVRANK =
      CommandSpec.command(
              CommandGroup.TDIGEST, "TDIGEST.BYREVRANK", -3, "key reverse_rank [reverse_rank ...]")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .docs("2.4.0", "O(N) for N ranks", "Estimates the values at ranks, from the greatest.");

  static void byReverseRank(Call call) {
    replyValues(call, true);
  }

  private static void replyValues(Call call, boolean isReverse) {
    TDigest digest = existing(call, 1);
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      long rank = call.longArg(i, BAD_RANK);
      if (rank < 0) {
        throw NEGATIVE_RANK;
      }
      call.reply()
          .doubleValue(
              digest.distribution().valueAtRank(isReverse ? digest.weight() - 1 - rank : rank));
    }
  }

  static final CommandSpec TDIGEST_TRIMMED_MEAN =
      CommandSpec.command(
              CommandGroup.TDIGEST,
              "TDIGEST.TRIMMED_MEAN",
              4,
              "key low_cut_quantile high_cut_quantile")
          .reads(1)
          .docs("2.4.0", "O(N) for N centroids", "Estimates the mean between two quantiles.");

  static void trimmedMean(Call call) {
    TDigest digest = existing(call, 1);
    double low = call.doubleArg(2, BAD_LOW);
    double high = call.doubleArg(3, BAD_HIGH);
    if (Math.min(low, high) < 0 || Math.max(low, high) > 1) {
      throw CUT_RANGE;
    }
    if (low >= high) {
      throw CUT_ORDER;
    }
    call.reply().doubleValue(digest.distribution().trimmedMean(low, high));
  }

  static final CommandSpec TDIGEST_INFO =
      CommandSpec.command(CommandGroup.TDIGEST, "TDIGEST.INFO", 2, "key")
          .acl(AclCategory.TDIGEST, AclCategory.FAST)
          .reads(1)
          .tips("dont_cache")
          .docs("2.4.0", "O(1)", "Returns information about a t-digest.");

  static void info(Call call) {
    TDigest digest = existing(call, 1);
    call.reply().map(9);
    field(call, "Compression", digest.compression());
    field(call, "Capacity", digest.capacity());
    field(call, "Merged nodes", digest.mergedCentroids());
    field(call, "Unmerged nodes", digest.unmergedCentroids());
    field(call, "Merged weight", digest.mergedWeight());
    field(call, "Unmerged weight", digest.weight() - digest.mergedWeight());
    field(call, "Observations", digest.weight());
    field(call, "Total compressions", digest.compressions());
    field(call, "Memory usage", DIGEST_BYTES + CENTROID_BYTES * digest.capacity());
  }
}
