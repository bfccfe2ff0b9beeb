package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.testkit.Await;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DatabaseShardTest {
  private final DatabaseShard keys = new LocalEngine().engine.shards().at(0).database(0);

  @Test
  void randomEvictableKeyTakesOneDrawAmongProtectedKeys() {
    for (int i = 0; i < 1000; i++) {
      keys.protect(put("protected" + i), true);
    }
    put("cached");
    for (int slot = 0; slot < keys.table.slotCount(); slot++) {
      if (keys.table.addressAt(slot) >= 0) {
        assertThat(keys.key(keys.randomEvictable(draws(slot), false, null)))
            .asString()
            .isEqualTo("cached");
      }
    }
  }

  @Test
  @Tag("slow")
  void aTableOfSeveralSegmentsGrowsAndShrinksWithAllItsKeys() {
    int count = 800_000;
    for (int i = 0; i < count; i++) {
      put("key" + i);
    }
    int slots = keys.table.slotCount();

    for (int i = 0; i < count - 1; i++) {
      keys.remove(find("key" + i));
    }
    Await.until(
        "it has shrunk",
        () -> {
          do {
            keys.compactSome();
          } while (keys.needsCompaction());
          return keys.table.slotCount() < 100;
        });

    assertThat(slots).isGreaterThan(count);
    assertThat(find("key" + (count - 1))).isNotNegative();
  }

  private int find(String name) {
    Slice key = Slice.of(name);
    return keys.table.find(key.array(), 0, key.length(), Hashing.hash(key));
  }

  private int put(String name) {
    Slice key = Slice.of(name);
    return keys.putString(
        KeyTable.ABSENT, key, Hashing.hash(key), new byte[0], 0, 0, PackedRecord.NO_EXPIRY, 0, 0);
  }

  /** Returns the given numbers, and fails after them. */
  private static RandomGenerator draws(Integer... numbers) {
    Iterator<Integer> left = List.of(numbers).iterator();
    return new RandomGenerator() {
      @Override
      public int nextInt(int bound) {
        return left.next();
      }

      @Override
      public long nextLong() {
        return nextInt(Integer.MAX_VALUE);
      }
    };
  }
}
