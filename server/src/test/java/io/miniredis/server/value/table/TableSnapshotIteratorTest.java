package io.miniredis.server.value.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.set.SetValue;
import io.miniredis.server.value.sortedset.SortedSetValue;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableSnapshotIteratorTest {
  private static final ValueLimits LIMITS = new ValueLimits();

  private static Map<String, String> fields(HashValue hash) {
    Map<String, String> all = new TreeMap<>();
    Slice field = new Slice();
    Slice value = new Slice();
    for (int p = hash.next(HashValue.NONE, 0); p != HashValue.NONE; p = hash.next(p, 0)) {
      all.put(
          hash.field(p, field).toString(), hash.value(p, value).toString() + "@" + hash.expiry(p));
    }
    return all;
  }

  private static HashValue hash(int size) {
    HashValue hash = new HashValue(LIMITS);
    hash.announce(Math.max(size, 1000)); // converts it to a hash table
    for (int i = 0; i < size; i++) {
      hash.set(Slice.of("f" + i), Slice.of("v" + i), 0);
    }
    return hash;
  }

  /**
   * Between the steps, fields are added, removed, changed and given expiries, and tables are
   * resized.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, 3000})
  @Tag("slow")
  void visitsEachElementOnceInItsInitialState(int size) {
    Random random = SeededRandom.random("walk over a table that changes");
    for (int round = 0; round < 20; round++) {
      HashValue hash = hash(size);
      Map<String, String> before = fields(hash);
      Map<String, String> seen = new TreeMap<>();
      TableSnapshotIterator walk =
          hash.walk((field, value, expiry) ->
              assertThat(seen.put(field.toString(), value + "@" + expiry)).isNull());
      assertThat(walk).isNotNull();
      int changes = random.nextInt(200);
      do {
        for (int i = random.nextInt(changes + 1); i > 0; i--) {
          change(hash, random, size);
        }
      } while (!walk.advance(1 + random.nextInt(3)));
      assertThat(seen).isEqualTo(before);
      change(hash, random, size);
      assertThat(seen).as("it is over").isEqualTo(before);
    }
  }

  private static void change(HashValue hash, Random random, int size) {
    Slice field = Slice.of("f" + random.nextInt(3 * size + 2));
    switch (random.nextInt(5)) {
      case 0, 1 -> hash.remove(field);
      case 2 -> hash.set(field, Slice.of("w" + random.nextInt(1000)), 0);
      case 3 -> hash.update(field, Slice.of("changed"), 0);
      default -> hash.expire(field, 1 + random.nextInt(1000));
    }
  }

  @Test
  void smallCollectionsHaveNone() {
    HashValue hash = new HashValue(LIMITS);
    hash.set(Slice.of("f"), Slice.of("v"), 0);
    assertThat(hash.walk((field, value, expiry) -> {})).isNull();
    assertThat(new SetValue(LIMITS).walk((member, expiry) -> {})).isNull();
    assertThat(new SortedSetValue(LIMITS).walk((member, score) -> {})).isNull();
  }

  @Test
  void anEndedIteratorVisitsNothing() {
    HashValue hash = hash(500);
    int[] shown = {0};
    TableSnapshotIterator walk = hash.walk((field, value, expiry) -> shown[0]++);
    assertThat(walk).isNotNull();
    hash.remove(Slice.of("f1"));
    walk.end();
    hash.remove(Slice.of("f2"));
    assertThat(walk.advance(10)).isTrue();
    assertThat(shown[0]).isEqualTo(1);
  }

  @Test
  void itKnowsThatTheValueWasMovedToAnotherKey() {
    HashValue hash = hash(500);
    TableSnapshotIterator walk = hash.walk((field, value, expiry) -> {});
    RecordTable table = hash.elementTable();
    assertThat(walk).isNotNull();
    assertThat(table).isNotNull();
    assertThat(walk.hasMoved()).isFalse();
    table.moved();
    assertThat(walk.hasMoved()).isTrue();
  }
}
