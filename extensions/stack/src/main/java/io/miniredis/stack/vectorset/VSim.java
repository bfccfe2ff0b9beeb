package io.miniredis.stack.vectorset;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.vector.Neighbor;
import io.miniredis.stack.vectorset.value.UnitVector;
import io.miniredis.stack.vectorset.value.VectorSetValue;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Replies with the elements that are most similar to a vector or to an element. NOTHREAD changes
 * nothing, since a search always runs in the client's event loop.
 *
 * <p>Checked in this order: the key's type, vector or element, options. An absent key ends the
 * checks with an empty array.
 */
final class VSim {
  private static final CommandError INVALID_COUNT = CommandError.of("ERR invalid COUNT");
  private static final CommandError INVALID_EPSILON = CommandError.of("ERR invalid EPSILON");
  private static final CommandError INVALID_FILTER_EF = CommandError.of("ERR invalid FILTER-EF");
  private static final long FILTER_EF_PER_RESULT = 100;
  private static final int BYTES_PER_FILTER_CHARACTER = 32; // of heap, once it is parsed

  private final Call call;
  private final VectorSetValue set;
  private final UnitVector query;
  private boolean withScores;
  private boolean withAttributes;
  private boolean exact;
  private long count = 10;
  private int ef = 100;
  private double epsilon = Double.POSITIVE_INFINITY;
  private @Nullable IntPredicate filter;
  private long filterEf;

  private VSim(Call call, VectorSetValue set) {
    this.call = call;
    this.set = set;
    VectorArgument vector = call.argIs(2, "ELE") ? null : VectorArgument.parse(call, 2);
    query = vector == null ? vectorOf(call.arg(3), set) : fit(vector, set);
    OptionReader options = call.options(vector == null ? 4 : vector.end());
    while (options.hasNext()) {
      readOption(options);
    }
  }

  static final CommandSpec VSIM =
      CommandSpec.command(
              CommandGroup.VECTORSET,
              "VSIM",
              -4,
              "key <ELE | FP32 | VALUES> vector-or-element [WITHSCORES] [WITHATTRIBS] [COUNT count]"
                  + " [EPSILON max-distance] [EF search-exploration-factor] [FILTER expression]"
                  + " [FILTER-EF max-filtering-effort] [TRUTH] [NOTHREAD]")
          .reads(1)
          .docs("8.0.0", "O(log(N))", "Returns the most similar elements of a vector set.");

  static void execute(Call call) {
    VectorSetValue set = call.find(1, VectorSetValue.TYPE);
    if (set == null) {
      call.reply().array(0);
    } else {
      new VSim(call, set).reply();
    }
  }

  private static UnitVector vectorOf(Slice element, VectorSetValue set) {
    int id = set.find(element);
    if (id == VectorSetValue.ABSENT) {
      throw CommandError.of("ERR element not found in set");
    }
    return UnitVector.of(set.embedding(id));
  }

  /** A query may have the dimensions from before or from after the set's projection. */
  private static UnitVector fit(VectorArgument vector, VectorSetValue set) {
    if (vector.dimensions() == set.dimensions()) {
      return vector.normalize(null);
    }
    if (set.projection() == null) {
      throw vector.dimensionMismatch(set);
    }
    return vector.normalize(set.projection());
  }

  private void readOption(OptionReader options) {
    if (options.accept("WITHSCORES")) {
      withScores = true;
    } else if (options.accept("WITHATTRIBS")) {
      withAttributes = true;
    } else if (options.accept("TRUTH")) {
      exact = true;
    } else if (options.option("COUNT")) {
      count = call.longArg(options.value(), 1, Long.MAX_VALUE, INVALID_COUNT);
    } else if (options.option("EF")) {
      ef = VectorArgument.parseEf(call, options.value());
    } else if (options.option("EPSILON")) {
      epsilon = call.doubleArg(options.value(), INVALID_EPSILON);
      if (epsilon <= 0) {
        throw INVALID_EPSILON;
      }
    } else if (options.option("FILTER")) {
      HeapMeter heap = call.memory().newMeter();
      heap.add((long) BYTES_PER_FILTER_CHARACTER * call.length(options.value()));
      AttributeFilter expression =
          AttributeFilterParser.parse(call.arg(options.value()).toString());
      filter = id -> expression.matches(set.attributes(id), heap);
    } else if (options.option("FILTER-EF")) {
      filterEf = call.longArg(options.value(), 1, Long.MAX_VALUE, INVALID_FILTER_EF);
    } else if (!options.accept("NOTHREAD")) {
      throw CommandError.of("ERR syntax error in VSIM command");
    }
  }

  private void reply() {
    int k = (int) Math.min(count, set.size());
    List<Neighbor> found =
        exact
            ? set.index().exactNearest(query.direction(), k, filter)
            : set.index().nearestWithEffort(query.direction(), k, ef, filter, maxExpansions(k));
    int close = found.size();
    while (close > 0 && found.get(close - 1).distance() / 2 > (float) epsilon) {
      close--;
    }
    VectorSetReply.neighbors(
        call.reply(), set, found.subList(0, close), withScores, withAttributes);
  }

  private int maxExpansions(int k) {
    long effort = filterEf == 0 ? Math.max(ef, k * FILTER_EF_PER_RESULT) : filterEf;
    return filter == null ? Integer.MAX_VALUE : Math.clamp(effort, 1, Integer.MAX_VALUE);
  }
}
