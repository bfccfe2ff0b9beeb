package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongPredicate;

/**
 * The hashes of a command's keys, which are never evicted to make room for it. A name counts in
 * every database, since COPY and MOVE use two.
 *
 * <p>Besides the keys that it names, a command may reach millions of others, as SORT does through a
 * pattern. They go into a Bloom filter of bounded size, whose false positives only spare more keys.
 */
final class OwnKeys implements LongPredicate {
  private static final int FILTER_BITS = 22;

  private final BitSet reached = new BitSet();
  private long[] hashes = {};

  /** Sets the keys that the command names. */
  OwnKeys named(CommandSpec spec, Arguments args) {
    KeyFinder keys = new KeyFinder();
    keys.find(spec, args);
    hashes = new long[keys.count()];
    Arrays.setAll(hashes, i -> Hashing.hash(args.arg(keys.index(i))));
    Arrays.sort(hashes);
    return this;
  }

  /** Adds a key that the command reaches without naming it. */
  void reach(Slice key) {
    reached.set(bit(Hashing.hash(key)));
  }

  @Override
  public boolean test(long hash) {
    return Arrays.binarySearch(hashes, hash) >= 0 || reached.get(bit(hash));
  }

  private static int bit(long hash) {
    return (int) (hash >>> (Long.SIZE - FILTER_BITS));
  }
}
