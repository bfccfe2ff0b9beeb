package io.miniredis.stack.probabilistic;

import static io.miniredis.stack.probabilistic.ProbabilisticCalls.field;
import static io.miniredis.stack.probabilistic.ProbabilisticCalls.require;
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
import io.miniredis.stack.probabilistic.value.CuckooFilter;
import io.miniredis.stack.probabilistic.value.CuckooParameters;
import io.miniredis.stack.probabilistic.value.MembershipFilter.Insertion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The CF.* commands, on cuckoo filters. */
final class CuckooCommands {
  private static final KeyspaceEvent RESERVED = KeyspaceEvent.module("cf.reserve");
  private static final KeyspaceEvent ADDED = KeyspaceEvent.module("cf.add");
  private static final KeyspaceEvent DELETED = KeyspaceEvent.module("cf.del");
  private static final KeyspaceEvent COMPACTED = KeyspaceEvent.module("cf.compact");
  private static final KeyspaceEvent LOADED = KeyspaceEvent.module("cf.loadchunk");
  private static final CommandError FULL = CommandError.of("Filter is full");
  private static final CommandError CANNOT_GROW = CommandError.of("ERR Insufficient memory");
  private static final CommandError MAX_EXPANSIONS = CommandError.of("Maximum expansions reached");
  private static final CommandError NOT_FOUND = CommandError.of("Not found");
  private static final CommandError NO_FILTER = CommandError.of("Cuckoo filter was not found");
  private static final CommandError HEADER_LENGTH = CommandError.of("Invalid header");
  private static final CommandError BAD_HEADER = CommandError.of("Couldn't create filter!");
  private static final CommandError BAD_CHUNK = CommandError.of("Couldn't load chunk!");
  static final CommandError BAD_ITERATOR = CommandError.of("Invalid position");

  // The sizes of Redis's structures, which CF.INFO includes.
  private static final long FILTER_BYTES = 40;
  private static final long SUB_FILTER_BYTES = 16;

  private final Config config;

  CuckooCommands(Config config) {
    this.config = config;
  }

  static final CommandSpec CF_RESERVE =
      CommandSpec.command(
              CommandGroup.CUCKOO,
              "CF.RESERVE",
              -3,
              "key capacity [BUCKETSIZE bucketsize] [MAXITERATIONS maxiterations] [EXPANSION expansion]")
          .denyOom()
          .acl(AclCategory.CUCKOO, AclCategory.FAST)
          .insertsInto(1)
          .docs("1.0.0", "O(1)", "Creates an empty cuckoo filter.");

  void reserve(Call call) {
    CuckooOptions options = CuckooOptions.ofReserve(call, config);
    MembershipFilters.requireAbsent(call, CuckooFilter.TYPE);
    options.create(call);
    call.changed(1, RESERVED);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CF_ADD =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.ADD", 3, "key item")
          .denyOom()
          .insertsInto(1)
          .docs(
              "1.0.0",
              "O(K) for K sub-filters",
              "Adds an item to a cuckoo filter, which is created if absent.");

  void add(Call call) {
    addOne(call, false);
  }

  static final CommandSpec CF_ADDNX =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.ADDNX", 3, "key item")
          .denyOom()
          .insertsInto(1)
          .docs(
              "1.0.0",
              "O(K) for K sub-filters",
              "Adds an item to a cuckoo filter unless it may be there.");

  void addIfAbsent(Call call) {
    addOne(call, true);
  }

  static final CommandSpec CF_INSERT =
      CommandSpec.command(
              CommandGroup.CUCKOO,
              "CF.INSERT",
              -4,
              "key [CAPACITY capacity] [NOCREATE] ITEMS item [item ...]")
          .denyOom()
          .insertsInto(1)
          .summarizes()
          .docs(
              "1.0.0",
              "O(K*N) for K sub-filters and N items",
              "Adds items to a cuckoo filter, with the capacity for a new one.");

  /** Replies for each item with 1, or -1 if the filter is full; in RESP3 with booleans. */
  void insert(Call call) {
    List<Insertion> results = addItems(call, CuckooOptions.ofInsert(call, config), false);
    call.reply().array(results.size());
    for (Insertion result : results) {
      if (call.reply().protocol() == 2) {
        call.reply().integer(code(result));
      } else {
        call.reply().bool(result == Insertion.ADDED);
      }
    }
  }

  static final CommandSpec CF_INSERTNX =
      CommandSpec.command(
              CommandGroup.CUCKOO,
              "CF.INSERTNX",
              -4,
              "key [CAPACITY capacity] [NOCREATE] ITEMS item [item ...]")
          .denyOom()
          .insertsInto(1)
          .summarizes()
          .docs(
              "1.0.0",
              "O(K*N) for K sub-filters and N items",
              "Adds items to a cuckoo filter unless they may be there.");

  /** Replies for each item with 1, 0 if it may be there, or -1 if the filter is full. */
  void insertIfAbsent(Call call) {
    List<Insertion> results = addItems(call, CuckooOptions.ofInsert(call, config), true);
    call.reply().array(results.size());
    results.forEach(result -> call.reply().integer(code(result)));
  }

  static final CommandSpec CF_DEL =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.DEL", 3, "key item")
          .fast()
          .deletesFrom(1)
          .docs(
              "1.0.0",
              "O(K) for K sub-filters",
              "Removes one occurrence of an item from a cuckoo filter.");

  static void delete(Call call) {
    CuckooFilter filter = require(MembershipFilters.findOrNull(call, CuckooFilter.TYPE), NOT_FOUND);
    boolean isRemoved = writable(filter).remove(call.arg(2));
    if (isRemoved) {
      call.changed(1, DELETED);
    }
    call.reply().bool(isRemoved);
  }

  static final CommandSpec CF_COMPACT =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.COMPACT", 2, "key")
          .fast()
          .deletesFrom(1)
          .docs(
              "1.0.0",
              "O(N) for N slots",
              "Moves the items of a cuckoo filter to its older sub-filters.");

  static void compact(Call call) {
    writable(require(MembershipFilters.findOrNull(call, CuckooFilter.TYPE), NO_FILTER))
        .compactAll();
    call.changed(1, COMPACTED);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CF_LOADCHUNK =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.LOADCHUNK", 4, "key iterator data")
          .denyOom()
          .updates(1)
          .docs(
              "1.0.0", "O(N) for N bytes", "Restores a part of a cuckoo filter from CF.SCANDUMP.");

  static void loadChunk(Call call) {
    long iterator = call.longArg(2, BAD_ITERATOR);
    if (iterator == 0) {
      throw BAD_ITERATOR;
    }
    if (iterator == 1) {
      loadHeader(call);
      return;
    }
    CuckooFilter filter = MembershipFilters.existing(call, CuckooFilter.TYPE);
    if (call.length(3) == 0) {
      throw BAD_CHUNK;
    }
    MembershipFilters.loadChunk(call, filter, iterator, BAD_CHUNK, BAD_CHUNK);
    call.changed(1, LOADED);
    call.reply().simple(SharedReplies.OK);
  }

  private static void loadHeader(Call call) {
    MembershipFilters.requireAbsent(call, CuckooFilter.TYPE);
    if (call.length(3) != CuckooFilter.HEADER_BYTES) {
      throw HEADER_LENGTH;
    }
    CuckooFilter filter =
        CuckooFilter.fromHeader(call.arg(3).toBytes(), AllocationGuard.forCreation(call));
    store(call, require(filter, BAD_HEADER), LOADED);
  }

  private void addOne(Call call, boolean onlyAbsent) {
    Insertion result = addItems(call, new CuckooOptions(call, config), onlyAbsent).get(0);
    switch (result) {
      case ADDED, PRESENT -> call.reply().bool(result == Insertion.ADDED);
      case FULL -> throw FULL;
      case NO_MEMORY -> throw CANNOT_GROW;
    }
  }

  private List<Insertion> addItems(Call call, CuckooOptions options, boolean onlyAbsent) {
    CuckooFilter filter = options.creates && !call.has(1) ? options.create(call) : expandable(call);
    AllocationGuard guard = AllocationGuard.forGrowth(call);
    List<Insertion> results = new ArrayList<>(call.argc() - options.firstItem);
    for (int i = options.firstItem; i < call.argc(); i++) {
      Slice item = call.arg(i);
      results.add(
          onlyAbsent && filter.mightContain(item) ? Insertion.PRESENT : filter.add(item, guard));
    }
    MembershipFilters.announce(call, "CF.INSERT", ADDED, options.firstItem, results);
    return results;
  }

  private CuckooFilter expandable(Call call) {
    CuckooFilter filter = MembershipFilters.existing(call, CuckooFilter.TYPE);
    int limit = config.get(FilterSettings.CF_MAX_EXPANSIONS);
    if (filter.subFilters() >= limit && !call.isReplayed()) {
      throw MAX_EXPANSIONS;
    }
    return writable(filter);
  }

  private static int code(Insertion result) {
    return switch (result) {
      case ADDED -> 1;
      case PRESENT -> 0;
      case FULL, NO_MEMORY -> -1;
    };
  }

  static final CommandSpec CF_EXISTS =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.EXISTS", 3, "key item")
          .fast()
          .reads(1)
          .docs(
              "1.0.0",
              "O(K) for K sub-filters",
              "Checks whether an item may be in a cuckoo filter.");

  static void exists(Call call) {
    MembershipFilters.replyMembership(call, CuckooFilter.TYPE);
  }

  static final CommandSpec CF_MEXISTS =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.MEXISTS", -3, "key item [item ...]")
          .fast()
          .reads(1)
          .docs(
              "1.0.0",
              "O(K*N) for K sub-filters and N items",
              "Checks whether items may be in a cuckoo filter.");

  static void existEach(Call call) {
    call.reply().array(call.argc() - 2);
    exists(call);
  }

  static final CommandSpec CF_COUNT =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.COUNT", 3, "key item")
          .fast()
          .reads(1)
          .docs(
              "1.0.0",
              "O(K) for K sub-filters",
              "Estimates how often an item is in a cuckoo filter.");

  static void count(Call call) {
    CuckooFilter filter = MembershipFilters.findOrNull(call, CuckooFilter.TYPE);
    call.reply().integer(filter == null ? 0 : filter.count(call.arg(2)));
  }

  static final CommandSpec CF_INFO =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.INFO", 2, "key")
          .fast()
          .acl(AclCategory.CUCKOO, AclCategory.FAST)
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Returns information about a cuckoo filter.");

  static void info(Call call) {
    CuckooFilter filter = MembershipFilters.existing(call, CuckooFilter.TYPE);
    CuckooParameters parameters = filter.parameters();
    call.reply().map(8);
    field(
        call, "Size", FILTER_BYTES + SUB_FILTER_BYTES * filter.subFilters() + filter.tableBytes());
    field(call, "Number of buckets", parameters.buckets());
    field(call, "Number of filters", filter.subFilters());
    field(call, "Number of items inserted", filter.items());
    field(call, "Number of items deleted", filter.deletions());
    field(call, "Bucket size", parameters.bucketSize());
    field(call, "Expansion rate", parameters.expansion());
    field(call, "Max iterations", parameters.maxIterations());
  }

  static final CommandSpec CF_DEBUG =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.DEBUG", 2, "key")
          .fast()
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Describes a cuckoo filter in one line.");

  static void debug(Call call) {
    CuckooFilter filter = MembershipFilters.existing(call, CuckooFilter.TYPE);
    CuckooParameters parameters = filter.parameters();
    String line =
        String.format(
            Locale.ROOT,
            "bktsize:%s buckets:%s items:%s deletes:%s filters:%s max_iterations:%s expansion:%s",
            parameters.bucketSize(),
            parameters.buckets(),
            filter.items(),
            filter.deletions(),
            filter.subFilters(),
            parameters.maxIterations(),
            parameters.expansion());
    call.reply().bulk(line);
  }

  static final CommandSpec CF_SCANDUMP =
      CommandSpec.command(CommandGroup.CUCKOO, "CF.SCANDUMP", 3, "key iterator")
          .fast()
          .reads(1)
          .tips("dont_cache")
          .docs("1.0.0", "O(N) for N bytes", "Serializes the next part of a cuckoo filter.");

  /** Replies with the next iterator and a chunk. A filter without items has no chunks. */
  static void scanDump(Call call) {
    long iterator = call.longArg(2, 0, Long.MAX_VALUE, BAD_ITERATOR);
    CuckooFilter filter = MembershipFilters.existing(call, CuckooFilter.TYPE);
    MembershipFilters.replyChunk(
        call, filter, filter.items() == 0 ? Long.MAX_VALUE : iterator, null);
  }
}
