package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.Hashing;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * The hashes of the keys that a command names, which are never evicted to make room for it. A name
 * counts in every database, since COPY and MOVE use two.
 */
final class OwnKeys implements LongPredicate {
  private final long[] hashes;

  OwnKeys(CommandSpec spec, Arguments args) {
    KeyFinder keys = new KeyFinder();
    keys.find(spec, args);
    hashes = new long[keys.count()];
    Arrays.setAll(hashes, i -> Hashing.hash(args.arg(keys.index(i))));
    Arrays.sort(hashes);
  }

  @Override
  public boolean test(long hash) {
    return Arrays.binarySearch(hashes, hash) >= 0;
  }
}
