package io.miniredis.server.engine;

import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.LruLfuClock;
import io.miniredis.server.engine.keyspace.Prefetcher;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The declared keys of a command: their hashes, and the lookup of their slots in the keyspace. An
 * argument that is not a declared key throws.
 */
public abstract class CallKeys extends Arguments {
  private static final long[] NO_ELEMENTS = new long[Prefetcher.MAX];
  private static final int MAX_CACHED = 4096;

  final Engine engine;
  final CommandDispatcher dispatcher;
  private final Shards shards;
  final ServerConditions conditions;
  Session session;
  CommandSpec spec;
  int database;
  long now;

  private final Slice keyView = new Slice();
  private int soleKey;
  private long soleHash;
  private @Nullable DatabaseShard soleKeyspace; // looked up on first use
  private long[] hashes = new long[16];
  private int[] declared = new int[16];
  private int generation;
  private final long[] prefetched = new long[Prefetcher.MAX];

  // slot of the last key that was looked up, valid until an insertion or removal
  private int located;
  private long locatedToken;

  @SuppressWarnings("NullAway.Init") // session and spec come with begin()
  CallKeys(Engine engine, CommandDispatcher dispatcher) {
    this.engine = engine;
    this.dispatcher = dispatcher;
    this.shards = engine.shards();
    this.conditions = engine.conditions();
  }

  /** Begins a command without declared keys. */
  final void beginKeys(Session session, CommandSpec spec, long now) {
    this.session = session;
    this.spec = spec;
    this.now = now;
    database = session.database;
    soleKey = 0;
    soleKeyspace = null;
    located = 0;
    generation++;
  }

  @Override
  public void forget() {
    super.forget();
    keyView.clear();
  }

  /** Frees the arrays that a command with very many keys has grown. */
  final void endKeys() {
    if (declared.length > MAX_CACHED) {
      declared = new int[16];
      hashes = new long[16];
    }
  }

  /** Declares the only key; returns the bit of its shard. */
  final long declareSole(int index, long hash) {
    soleKey = index;
    soleHash = hash;
    return shards.bit(hash);
  }

  /** Declares one of several keys; returns the bit of its shard. */
  final long declare(int index) {
    if (index >= declared.length) {
      int capacity = Math.max(index + 1, 2 * declared.length);
      declared = Arrays.copyOf(declared, capacity);
      hashes = Arrays.copyOf(hashes, capacity);
    }
    declared[index] = generation;
    long hash = Hashing.hash(buffer(), offset(index), length(index));
    hashes[index] = hash;
    return shards.bit(hash);
  }

  /** Prefetches the records of the declared keys, if there are several. */
  final void prefetch(Prefetcher prefetcher, KeyFinder keys) {
    int n = keys.count();
    for (int from = 0; n > 1 && from < n; from += prefetched.length) {
      int some = Math.min(prefetched.length, n - from);
      for (int i = 0; i < some; i++) {
        prefetched[i] = hashes[keys.index(from + i)];
      }
      prefetcher.touch(database, prefetched, NO_ELEMENTS, some);
    }
  }

  /** Lets the rest of this call find keys that have expired and are not deleted yet. */
  public final void ignoreExpiry() {
    now = CallValues.REPLAY_TIME;
  }

  /** Selects another database for the rest of this call (COPY, MOVE). */
  public final void useDatabase(int number) {
    database = number;
    soleKeyspace = null;
    located = 0;
  }

  /**
   * Looks a key up and updates its LRU or LFU bits. Commands that read keys also count a hit or
   * miss. Null if the key does not exist.
   */
  final @Nullable Object read(int arg) {
    long token = locate(arg);
    if (spec.countsLookups) {
      count(arg, token >= 0);
    }
    if (token < 0) {
      return null;
    }
    Object element = keyspace(arg).table.at(token);
    touchRecord(element);
    return element;
  }

  /** Counts a hit or miss. */
  final void count(boolean hit) {
    if (hit) {
      dispatcher.stats.keyspaceHits++;
    } else {
      dispatcher.stats.keyspaceMisses++;
    }
  }

  /** Counts a hit or miss. A miss also publishes the keyspace event. */
  final void count(int arg, boolean hit) {
    count(hit);
    if (!hit) {
      engine
          .keyChanges()
          .notifyKeyspaceEvent(
              buffer(), offset(arg), length(arg), database, KeyspaceEvent.KEY_MISS);
    }
  }

  /** Updates the LRU or LFU bits, unless the client has set CLIENT NO-TOUCH. */
  final void touchRecord(Object element) {
    if (!session.noTouch()) {
      use(element);
    }
  }

  /** Updates the LRU or LFU bits, even under CLIENT NO-TOUCH. */
  final void use(Object element) {
    if (dispatcher.access.ignoresReads() && !spec.is(CommandFlag.WRITE)) {
      return;
    }
    byte[] r = RecordTable.recordOf(element);
    int before = PackedRecord.access(r);
    int bits = dispatcher.access.used(before);
    if (bits != before) {
      PackedRecord.access(r, bits);
    }
  }

  /**
   * The LRU or LFU bits for a new value. It inherits the frequency of the value that it replaces.
   */
  final int accessBits(int arg) {
    LruLfuClock access = dispatcher.access;
    Object old = access.frequencies() ? element(arg) : null;
    return old == null
        ? access.fresh()
        : access.used(PackedRecord.access(RecordTable.recordOf(old)));
  }

  /** The content of a key's slot, or null if the key does not exist. Does not touch it. */
  final @Nullable Object element(int arg) {
    long token = locate(arg);
    return token < 0 ? null : keyspace(arg).table.at(token);
  }

  /** The slot of a key, or a negative number if the key does not exist. */
  final long locate(int arg) {
    if (located == arg) {
      return locatedToken;
    }
    boolean reads = spec.is(CommandFlag.READONLY);
    long token = keyspace(arg).locate(buffer(), offset(arg), length(arg), hash(arg), now, reads);
    if (!reads && conditions.has(ServerConditions.LOGGED | ServerConditions.SNAPSHOT)) {
      token = beforeWrite(arg, token);
    }
    located = arg;
    locatedToken = token;
    return token;
  }

  /**
   * Copies the record for a running snapshot, and removes expired elements before a propagated
   * command uses them: a replay, in which nothing expires, would still find them. Unless the
   * command uses all elements, only those that are arguments are removed, as there may be millions.
   */
  private long beforeWrite(int arg, long token) {
    keyspace(arg).beforeChange(buffer(), offset(arg), length(arg), hash(arg), token);
    return token < 0 || !engine.changeLog().isOn()
        ? token
        : expireElements(arg, token, spec.gathers);
  }

  /**
   * Removes expired elements of a key, and the key with the last one. To be called before the
   * command takes the value.
   *
   * @param all false for those only that are arguments
   */
  public final void expireElements(int arg, boolean all) {
    long token = locate(arg);
    if (token >= 0 && !conditions.has(ServerConditions.PAUSED)) {
      locatedAt(arg, expireElements(arg, token, all));
    }
  }

  private long expireElements(int arg, long token, boolean all) {
    DatabaseShard keys = keyspace(arg);
    Value value = keys.valueAt(token);
    if (value == null || value.nextExpiry() > now) {
      return token;
    }
    int n = keys.expireElements(token, hash(arg), all ? this::expireAll : this::expireNamed);
    return n > 0 && value.isEmpty() ? RecordTable.ABSENT : token;
  }

  private int expireAll(Value value, Consumer<Slice> gone) {
    return value.expireElements(now, Integer.MAX_VALUE, gone);
  }

  /** Removes the expired elements that the arguments name. */
  private int expireNamed(Value value, Consumer<Slice> gone) {
    Slice name = new Slice();
    int n = 0;
    for (int i = 1; i < argc(); i++) {
      if (value.removeIfExpired(name.wrap(buffer(), offset(i), length(i)), now)) {
        gone.accept(name);
        n++;
      }
    }
    return n;
  }

  final DatabaseShard keyspace(int arg) {
    if (arg != soleKey || arg == 0) {
      return shards.of(hash(arg)).database(database);
    }
    DatabaseShard keyspace = soleKeyspace;
    if (keyspace == null) {
      keyspace = shards.of(soleHash).database(database);
      soleKeyspace = keyspace;
    }
    return keyspace;
  }

  final long hash(int arg) {
    if (arg == soleKey && arg != 0) {
      return soleHash;
    }
    if (arg < declared.length && declared[arg] == generation) {
      return hashes[arg];
    }
    if (spec.locks() == CommandSpec.Locks.ALL) {
      declare(arg);
      return hashes[arg];
    }
    throw new IllegalStateException(
        spec.name() + " reaches for argument " + arg + ", which it did not declare as a key");
  }

  /** The bytes of an argument. Each call reuses the same view. */
  final Slice key(int arg) {
    return keyView.wrap(buffer(), offset(arg), length(arg));
  }

  /** Remembers the slot of a key after an insertion. */
  final void locatedAt(int arg, long token) {
    located = arg;
    locatedToken = token;
  }

  /** Forgets the remembered slot. Call it after an insertion or removal, which may move slots. */
  final void relocate() {
    located = 0;
  }
}
