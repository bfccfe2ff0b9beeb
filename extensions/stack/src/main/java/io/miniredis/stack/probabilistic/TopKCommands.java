package io.miniredis.stack.probabilistic;

import static io.miniredis.stack.probabilistic.ProbabilisticCalls.field;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.require;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.requireArity;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.store;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.writable;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.probabilistic.value.TopK;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands on top-k sketches. The key is checked before the numbers. */
final class TopKCommands {
  private static final int ITEM_BYTES = 24; // its Slice
  private static final KeyspaceEvent RESERVED = KeyspaceEvent.module("topk.reserve");
  private static final KeyspaceEvent ADDED = KeyspaceEvent.module("topk.add");
  private static final CommandError NO_KEY = CommandError.of("TopK: key does not exist");
  private static final CommandError KEY_EXISTS = CommandError.of("TopK: key already exists");
  private static final CommandError BAD_K = CommandError.of("TopK: invalid k");
  private static final CommandError BAD_WIDTH = CommandError.of("TopK: invalid width");
  private static final CommandError BAD_DEPTH = CommandError.of("TopK: invalid depth");
  private static final CommandError BAD_DECAY =
      CommandError.of("TopK: invalid decay value. must be '<= 1' & '> 0'");
  private static final CommandError TOO_LARGE =
      CommandError.of("ERR Insufficient memory to create topk data structure");
  private static final CommandError BAD_KEYWORD = CommandError.of("WITHCOUNT keyword expected");
  private static final String BAD_INCREMENT =
      "TopK: increment must be an integer greater or equal to 0"
          + " ".repeat(28)
          + "and smaller or equal to 100,000";
  private static final int MAX_INCREMENT = 100_000;
  private static final long MAX_DIMENSION = 0xffff_ffffL;
  private static final int DEFAULT_WIDTH = 8;
  private static final int DEFAULT_DEPTH = 7;
  private static final double DEFAULT_DECAY = 0.9;

  private TopKCommands() {}

  static final CommandSpec TOPK_RESERVE =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.RESERVE", -3, "key topk [width depth decay]")
          .denyOom()
          .acl(AclCategory.TOPK, AclCategory.FAST)
          .insertsInto(1)
          .docs("2.0.0", "O(1)", "Creates an empty top-k sketch.");

  static void reserve(Call call) {
    boolean hasDimensions = call.argc() == 6;
    requireArity(call, hasDimensions || call.argc() == 3);
    if (call.has(1)) {
      throw KEY_EXISTS;
    }
    long k = call.longArg(2, 1, MAX_DIMENSION, BAD_K);
    long width = hasDimensions ? call.longArg(3, 1, MAX_DIMENSION, BAD_WIDTH) : DEFAULT_WIDTH;
    long depth = hasDimensions ? call.longArg(4, 1, MAX_DIMENSION, BAD_DEPTH) : DEFAULT_DEPTH;
    double decay = hasDimensions ? call.doubleArg(5, BAD_DECAY) : DEFAULT_DECAY;
    if (decay <= 0 || decay > 1) {
      throw BAD_DECAY;
    }
    TopK sketch = TopK.create(k, width, depth, decay, AllocationGuard.forCreation(call));
    store(call, require(sketch, TOO_LARGE), RESERVED);
  }

  static final CommandSpec TOPK_ADD =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.ADD", -3, "key item [item ...]")
          .denyOom()
          .readsAndUpdates(1)
          .summarizes()
          .docs(
              "2.0.0",
              "O(K*N) for N items",
              "Counts items in a top-k sketch, and returns those that they expel.");

  static void add(Call call) {
    TopK sketch = writable(reserveItems(call, existing(call), /* step= */ 1));
    List<@Nullable Slice> expelled = new ArrayList<>();
    for (int i = 2; i < call.argc(); i++) {
      expelled.add(sketch.add(call.arg(i), 1));
    }
    call.changed(1, ADDED);
    call.reply().array(expelled.size());
    expelled.forEach(call::reply);
  }

  static final CommandSpec TOPK_INCRBY =
      CommandSpec.command(
              CommandGroup.TOPK, "TOPK.INCRBY", -4, "key item increment [item increment ...]")
          .denyOom()
          .readsAndUpdates(1)
          .summarizes()
          .docs(
              "2.0.0",
              "O(K*N+I) for N items with increments of I",
              "Increases counts in a top-k sketch, and returns the expelled items.");

  /**
   * Counts the items up to the first invalid increment, whose error ends the array of the reply.
   */
  static void increment(Call call) {
    requireArity(call, call.argc() % 2 == 0);
    TopK sketch = writable(reserveItems(call, existing(call), /* step= */ 2));
    List<@Nullable Slice> expelled = new ArrayList<>();
    int at = 2;
    for (; at < call.argc() && isIncrement(call.arg(at + 1)); at += 2) {
      int increment = call.intArg(at + 1);
      expelled.add(sketch.add(call.arg(at), increment));
    }
    if (!expelled.isEmpty()) {
      call.changed(1, ADDED);
    }
    boolean hasFailed = at < call.argc();
    call.reply().array(expelled.size() + (hasFailed ? 1 : 0));
    expelled.forEach(call::reply);
    if (hasFailed) {
      call.reply().error(BAD_INCREMENT);
    }
  }

  /** Reserves memory for the items that the sketch may keep, and for those that it may expel. */
  private static TopK reserveItems(Call call, TopK sketch, int step) {
    long all = 0;
    long largest = 0;
    for (int i = 2; i < call.argc(); i += step) {
      call.memory().admitElement(call.length(i) + (long) call.length(1));
      long bytes = HeapSize.ofBytes(call.length(i)) + ITEM_BYTES;
      all += bytes;
      largest = Math.max(largest, bytes);
    }
    long kept = Math.min(all, largest * sketch.k());
    call.memory().reserve(kept, all - kept, 0);
    return sketch;
  }

  private static boolean isIncrement(Slice number) {
    return number.isLong() && number.asLong() >= 0 && number.asLong() <= MAX_INCREMENT;
  }

  static final CommandSpec TOPK_QUERY =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.QUERY", -3, "key item [item ...]")
          .reads(1)
          .docs("2.0.0", "O(K*N) for N items", "Checks whether items are among the top ones.");

  static void query(Call call) {
    TopK sketch = existing(call);
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      call.reply().bool(sketch.contains(call.arg(i)));
    }
  }

  static final CommandSpec TOPK_COUNT =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.COUNT", -3, "key item [item ...]")
          .reads(1)
          .docs("2.0.0", "O(K*N) for N items", "Estimates the counts of items in a top-k sketch.");

  static void count(Call call) {
    TopK sketch = existing(call);
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      call.reply().integer(sketch.estimate(call.arg(i)));
    }
  }

  static final CommandSpec TOPK_LIST =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.LIST", -2, "key [WITHCOUNT]")
          .reads(1)
          .docs("2.0.0", "O(K*log(K))", "Lists the top items, the most frequent first.");

  static void list(Call call) {
    requireArity(call, call.argc() <= 3);
    boolean withCount = call.argc() == 3;
    if (withCount && !call.argIs(2, "WITHCOUNT")) {
      throw BAD_KEYWORD;
    }
    List<TopK.HeavyHitter> top = existing(call).list();
    call.reply().array(top.size() * (withCount ? 2L : 1L));
    for (TopK.HeavyHitter hitter : top) {
      call.reply(hitter.item());
      if (withCount) {
        call.reply().integer(hitter.count());
      }
    }
  }

  static final CommandSpec TOPK_INFO =
      CommandSpec.command(CommandGroup.TOPK, "TOPK.INFO", 2, "key")
          .acl(AclCategory.TOPK, AclCategory.FAST)
          .reads(1)
          .docs("2.0.0", "O(1)", "Returns the parameters of a top-k sketch.");

  static void info(Call call) {
    TopK sketch = existing(call);
    call.reply().map(4);
    field(call, "k", sketch.k());
    field(call, "width", sketch.width());
    field(call, "depth", sketch.depth());
    call.reply().simple("decay");
    call.reply().doubleValue(sketch.decay());
  }

  private static TopK existing(Call call) {
    return require(call.find(1, TopK.TYPE), NO_KEY);
  }
}
