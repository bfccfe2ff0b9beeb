package io.miniredis.stack.probabilistic;

import static io.miniredis.stack.probabilistic.ProbabilisticCalls.require;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.requireArity;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.store;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.writable;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.probabilistic.value.BloomFilter;
import io.miniredis.stack.probabilistic.value.BloomLayer;
import io.miniredis.stack.probabilistic.value.MembershipFilter.Insertion;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The BF.* commands, on Bloom filters. */
final class BloomCommands {
  private static final KeyspaceEvent RESERVED = KeyspaceEvent.module("bf.reserve");
  private static final KeyspaceEvent ADDED = KeyspaceEvent.module("bf.add");
  private static final KeyspaceEvent LOADED = KeyspaceEvent.module("bf.loadchunk");
  private static final CommandError FULL = CommandError.of("ERR non scaling filter is full");
  private static final CommandError CANNOT_GROW =
      CommandError.of("ERR problem inserting into filter");
  private static final CommandError BAD_ITERATOR =
      CommandError.of("ERR Second argument must be numeric");
  private static final CommandError BAD_DATA = CommandError.of("ERR received bad data");
  private static final CommandError BAD_OFFSET =
      CommandError.of("ERR invalid offset - no link found");
  private static final CommandError LONG_CHUNK =
      CommandError.of("ERR invalid chunk - Too big for current filter");
  private static final CommandError BAD_FIGURE = CommandError.of("Invalid information value");
  private static final CommandError BAD_DUMP_ITERATOR =
      CommandError.of("Second argument must be numeric");

  // The sizes of Redis's structures, which BF.INFO includes.
  private static final long FILTER_BYTES = 32;
  private static final long LAYER_BYTES = 64;

  private enum Figure {
    CAPACITY("Capacity"),
    SIZE("Size"),
    FILTERS("Number of filters"),
    ITEMS("Number of items inserted"),
    EXPANSION("Expansion rate");

    final String label;

    Figure(String label) {
      this.label = label;
    }

    long of(BloomFilter filter) {
      return switch (this) {
        case CAPACITY -> filter.capacity();
        case SIZE -> FILTER_BYTES + LAYER_BYTES * filter.subFilters() + filter.tableBytes();
        case FILTERS -> filter.subFilters();
        case ITEMS -> filter.items();
        case EXPANSION -> filter.expansion();
      };
    }
  }

  private final Config config;

  BloomCommands(Config config) {
    this.config = config;
  }

  static final CommandSpec BF_RESERVE =
      CommandSpec.command(
              CommandGroup.BLOOM,
              "BF.RESERVE",
              -4,
              "key error_rate capacity [EXPANSION expansion] [NONSCALING]")
          .denyOom()
          .acl(AclCategory.BLOOM, AclCategory.FAST)
          .insertsInto(1)
          .docs("1.0.0", "O(1)", "Creates an empty Bloom filter.");

  void reserve(Call call) {
    BloomOptions options = BloomOptions.ofReserve(call, config);
    MembershipFilters.requireAbsent(call, BloomFilter.TYPE);
    options.create(call);
    call.changed(1, RESERVED);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec BF_ADD =
      CommandSpec.command(CommandGroup.BLOOM, "BF.ADD", 3, "key item")
          .denyOom()
          .insertsInto(1)
          .docs(
              "1.0.0",
              "O(K) for K hash functions",
              "Adds an item to a Bloom filter, which is created if absent.");

  /** Replies whether the item is new. */
  void add(Call call) {
    Insertion result = addItems(call, new BloomOptions(call, config)).get(0);
    switch (result) {
      case ADDED, PRESENT -> call.reply().bool(result == Insertion.ADDED);
      case FULL -> {
        if (!call.isReplayed()) { // Redis propagates the command all the same
          throw FULL;
        }
        call.reply().bool(false);
      }
      case NO_MEMORY -> throw CANNOT_GROW;
    }
  }

  static final CommandSpec BF_MADD =
      CommandSpec.command(CommandGroup.BLOOM, "BF.MADD", -3, "key item [item ...]")
          .denyOom()
          .insertsInto(1)
          .summarizes()
          .docs(
              "1.0.0",
              "O(K*N) for K hash functions and N items",
              "Adds items to a Bloom filter, which is created if absent.");

  void addAll(Call call) {
    reply(call, addItems(call, new BloomOptions(call, config)));
  }

  static final CommandSpec BF_INSERT =
      CommandSpec.command(
              CommandGroup.BLOOM,
              "BF.INSERT",
              -4,
              "key [CAPACITY capacity] [ERROR error] [EXPANSION expansion] [NOCREATE] [NONSCALING] ITEMS item [item ...]")
          .denyOom()
          .insertsInto(1)
          .summarizes()
          .docs(
              "1.0.0",
              "O(K*N) for K hash functions and N items",
              "Adds items to a Bloom filter, with the parameters for a new one.");

  void insert(Call call) {
    reply(call, addItems(call, BloomOptions.ofInsert(call, config)));
  }

  static final CommandSpec BF_LOADCHUNK =
      CommandSpec.command(CommandGroup.BLOOM, "BF.LOADCHUNK", 4, "key iterator data")
          .denyOom()
          .updates(1)
          .docs("1.0.0", "O(N) for N bytes", "Restores a part of a Bloom filter from BF.SCANDUMP.");

  static void loadChunk(Call call) {
    long iterator = call.longArg(2, BAD_ITERATOR);
    if (iterator == 1 && !call.has(1)) {
      byte[] header = call.arg(3).toBytes();
      store(
          call,
          require(BloomFilter.fromHeader(header, AllocationGuard.forCreation(call)), BAD_DATA),
          LOADED);
      return;
    }
    BloomFilter filter = MembershipFilters.existing(call, BloomFilter.TYPE);
    if (iterator < Math.max(1, call.length(3))) {
      throw BAD_DATA;
    }
    MembershipFilters.loadChunk(call, filter, iterator, BAD_OFFSET, LONG_CHUNK);
    call.changed(1, LOADED);
    call.reply().simple(SharedReplies.OK);
  }

  /** Adds the items up to the first one that finds the filter full. */
  private static List<Insertion> addItems(Call call, BloomOptions options) {
    BloomFilter filter =
        options.creates && !call.has(1)
            ? options.create(call)
            : writable(MembershipFilters.existing(call, BloomFilter.TYPE));
    AllocationGuard guard = AllocationGuard.forGrowth(call);
    List<Insertion> results = new ArrayList<>(call.argc() - options.firstItem);
    for (int i = options.firstItem; i < call.argc(); i++) {
      results.add(filter.add(call.arg(i), guard));
      if (results.getLast() == Insertion.FULL) {
        break;
      }
    }
    MembershipFilters.announce(call, "BF.INSERT", ADDED, options.firstItem, results);
    return results;
  }

  private static void reply(Call call, List<Insertion> results) {
    call.reply().array(results.size());
    for (Insertion result : results) {
      switch (result) {
        case ADDED, PRESENT -> call.reply().bool(result == Insertion.ADDED);
        case FULL -> call.reply().error(FULL.line());
        case NO_MEMORY -> call.reply().error(CANNOT_GROW.line());
      }
    }
  }

  static final CommandSpec BF_EXISTS =
      CommandSpec.command(CommandGroup.BLOOM, "BF.EXISTS", 3, "key item")
          .fast()
          .reads(1)
          .docs(
              "1.0.0",
              "O(K) for K hash functions",
              "Checks whether an item may be in a Bloom filter.");

  static void exists(Call call) {
    MembershipFilters.replyMembership(call, BloomFilter.TYPE);
  }

  static final CommandSpec BF_MEXISTS =
      CommandSpec.command(CommandGroup.BLOOM, "BF.MEXISTS", -3, "key item [item ...]")
          .fast()
          .reads(1)
          .docs(
              "1.0.0",
              "O(K*N) for K hash functions and N items",
              "Checks whether items may be in a Bloom filter.");

  static void existEach(Call call) {
    call.reply().array(call.argc() - 2);
    exists(call);
  }

  static final CommandSpec BF_CARD =
      CommandSpec.command(CommandGroup.BLOOM, "BF.CARD", 2, "key")
          .fast()
          .acl(AclCategory.BLOOM, AclCategory.FAST)
          .reads(1)
          .docs("2.4.4", "O(1)", "Counts the items of a Bloom filter.");

  static void cardinality(Call call) {
    BloomFilter filter = call.find(1, BloomFilter.TYPE);
    call.reply().integer(filter == null ? 0 : filter.items());
  }

  static final CommandSpec BF_INFO =
      CommandSpec.command(
              CommandGroup.BLOOM,
              "BF.INFO",
              -2,
              "key [CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION]")
          .fast()
          .acl(AclCategory.BLOOM, AclCategory.FAST)
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Returns information about a Bloom filter.");

  /** Replies with a map of figures. A single figure has no name in RESP2. */
  static void info(Call call) {
    requireArity(call, call.argc() <= 3);
    BloomFilter filter = MembershipFilters.existing(call, BloomFilter.TYPE);
    List<Figure> figures =
        call.argc() == 2
            ? List.of(Figure.values())
            : List.of(require(call.arg(2).oneOf(Figure.values()), BAD_FIGURE));
    if (figures.size() == 1 && call.reply().protocol() == 2) {
      call.reply().array(1);
      replyFigure(call, figures.get(0), filter);
      return;
    }
    call.reply().map(figures.size());
    for (Figure figure : figures) {
      call.reply().simple(figure.label);
      replyFigure(call, figure, filter);
    }
  }

  private static void replyFigure(Call call, Figure figure, BloomFilter filter) {
    if (figure == Figure.EXPANSION && filter.expansion() == 0) {
      call.reply().nil();
    } else {
      call.reply().integer(figure.of(filter));
    }
  }

  static final CommandSpec BF_DEBUG =
      CommandSpec.command(CommandGroup.BLOOM, "BF.DEBUG", 2, "key")
          .fast()
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(N) for N sub-filters", "Describes each sub-filter of a Bloom filter.");

  static void debug(Call call) {
    BloomFilter filter = MembershipFilters.existing(call, BloomFilter.TYPE);
    call.reply().array(1 + filter.subFilters());
    call.reply().bulk("size:" + filter.items());
    for (int i = 0; i < filter.subFilters(); i++) {
      BloomLayer layer = filter.layer(i);
      String line =
          String.format(
              Locale.ROOT,
              "bytes:%s bits:%s hashes:%s hashwidth:%s capacity:%s size:%s ratio:%s",
              layer.bytes(),
              layer.bits(),
              layer.hashes(),
              filter.hashWidth(),
              layer.capacity(),
              filter.items(i),
              sixDigits(layer.errorRate()));
      call.reply().bulk(line);
    }
  }

  /** Formats a fraction as C's {@code %g} does. */
  private static String sixDigits(double fraction) {
    BigDecimal rounded = new BigDecimal(fraction, new MathContext(6, RoundingMode.HALF_EVEN));
    return String.format(Locale.ROOT, "%g", rounded.doubleValue())
        .replaceFirst("\\.?0*(e.*)?$", "$1");
  }

  static final CommandSpec BF_SCANDUMP =
      CommandSpec.command(CommandGroup.BLOOM, "BF.SCANDUMP", 3, "key iterator")
          .fast()
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(N) for N bytes", "Serializes the next part of a Bloom filter.");

  static void scanDump(Call call) {
    BloomFilter filter = MembershipFilters.existing(call, BloomFilter.TYPE);
    MembershipFilters.replyChunk(call, filter, call.longArg(2, BAD_DUMP_ITERATOR), new Slice());
  }
}
