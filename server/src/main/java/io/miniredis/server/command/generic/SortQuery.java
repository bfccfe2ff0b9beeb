package io.miniredis.server.command.generic;

import io.miniredis.server.command.shared.ClusterMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of SORT. Each is checked as it comes. Of repeated options the last one applies,
 * except that GET accumulates.
 *
 * @param by the pattern of the weights, or null to sort by the elements
 * @param sorted false if BY has no *, so that the elements keep their order
 * @param gets the GET patterns; none: the elements
 * @param count of the elements in the reply; negative: all
 * @param storeKey the argument that names the destination, or 0
 */
record SortQuery(
    @Nullable SortPattern by,
    boolean sorted,
    List<SortPattern> gets,
    boolean descending,
    boolean alpha,
    long offset,
    long count,
    int storeKey) {
  /** The options with values, except STORE. */
  static final KeySpec.Option[] VALUED = {
    new KeySpec.Option("BY", 1), new KeySpec.Option("LIMIT", 2), new KeySpec.Option("GET", 1)
  };

  private static final CommandError BY_DENIED =
      CommandError.of("ERR BY option of SORT denied due to insufficient ACL permissions.");

  private static final CommandError GET_DENIED =
      CommandError.of("ERR GET option of SORT denied due to insufficient ACL permissions.");

  /**
   * Parses the options from argument 2 on.
   *
   * @throws CommandError {@link CommandError#SYNTAX}, {@link CommandError#NOT_INTEGER}, or if the
   *     user may not read the keys of patterns
   */
  static SortQuery parse(Call call, boolean mayStore, ClusterMode cluster) {
    SortPattern by = null;
    boolean sorted = true;
    List<SortPattern> gets = new ArrayList<>();
    boolean descending = false;
    boolean alpha = false;
    long offset = 0;
    long count = -1;
    int storeKey = 0;
    OptionReader options = call.options(2);
    while (options.hasNext()) {
      if (options.accept("ASC")) {
        descending = false;
      } else if (options.accept("DESC")) {
        descending = true;
      } else if (options.accept("ALPHA")) {
        alpha = true;
      } else if (options.option("LIMIT", 2)) {
        offset = call.longArg(options.value());
        count = call.longArg(options.value() + 1);
      } else if (mayStore && options.option("STORE")) {
        storeKey = options.value();
      } else if (options.option("BY")) {
        by = SortPattern.of(call.arg(options.value()));
        sorted &= by.isPattern();
        if (by.isPattern()) {
          requireSameSlot(call, options.value(), "BY", cluster);
          requireAllKeys(call, BY_DENIED);
        }
      } else if (options.option("GET")) {
        requireSameSlot(call, options.value(), "GET", cluster);
        requireAllKeys(call, GET_DENIED);
        gets.add(SortPattern.of(call.arg(options.value())));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return new SortQuery(by, sorted, gets, descending, alpha, offset, count, storeKey);
  }

  /**
   * Patterns read keys that cannot be checked in advance: the user needs read access to all keys.
   */
  private static void requireAllKeys(Call call, CommandError denied) {
    if (!call.permissions().mayReadAnyKey()) {
      throw denied;
    }
  }

  /**
   * A set that is stored, or read by a script, is sorted by text if no order is given, so that the
   * result is always the same.
   */
  SortQuery inOrderOfText() {
    return new SortQuery(null, true, gets, descending, true, offset, count, storeKey);
  }

  /** The index of the first element of the reply, given the total number of elements. */
  int first(int size) {
    return (int) Math.min(Math.max(offset, 0), size);
  }

  /** The index after the last element of the reply. */
  int end(int size) {
    int first = first(size);
    return count < 0 ? size : (int) (first + Math.min(count, size - first));
  }

  private static void requireSameSlot(Call call, int pattern, String option, ClusterMode cluster) {
    if (cluster.hasSlots()
        && !call.argIs(pattern, "#")
        && HashSlot.ofPattern(call.arg(pattern)) != HashSlot.of(call.arg(1))) {
      throw CommandError.of(
          "ERR "
              + option
              + " option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.");
    }
  }
}
