package io.miniredis.server.engine.keyspace;

import static io.miniredis.server.value.table.PackedRecord.NO_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.Arena;
import io.miniredis.testkit.Sample;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the table, the arena and the expiry heap of a shard with a plain map. */
class KeyspaceModelTest {
  private record Contents(String text, long expiry) {}

  private final LocalEngine local = new LocalEngine();
  private final DatabaseShard keys = local.engine.shards().at(0).database(0);
  private final Map<String, Contents> model = new HashMap<>();
  private final Random random = new Random(Long.getLong("seed", 20));

  @ParameterizedTest
  @ValueSource(ints = {5, 100, 3000})
  @Tag("slow")
  void snapshotsHoldTheKeysOfTheirMomentWhileRecordsChangeAndMove(int names) {
    for (int round = 0; round < Sample.count(30); round++) {
      Map<String, Contents> expected = Map.copyOf(model);
      Saved saved = new Saved();
      SnapshotShard snapshot = begin(() -> saved);
      boolean cancelled = round % 4 == 1;
      int longest = round % 7 == 6 ? 2 * Arena.MAX_LENGTH : 1 << round % 9;
      for (int i = 0; i < 3000 || !snapshot.isComplete(); i++) {
        change(name(random.nextInt(names)), longest);
        if (cancelled && i > 1) {
          snapshot.skip(1);
        } else {
          snapshot.advance(saved, 1, 1);
        }
      }
      snapshot.skip(1);
      assertThat(cancelled || saved.keys.equals(expected)).as("snapshot %d", round).isTrue();
      assertEqualsModel();
    }
  }

  @Test
  @Tag("slow")
  void gapsStayBelowAQuarterWhileValuesGrowAndKeysAreDeleted() {
    int count = 20_000;
    for (int length = 20; length < 300; length += 40) {
      for (int i = 0; i < count; i++) {
        put("k" + random.nextInt(count), "v".repeat(length), NO_EXPIRY);
      }
      assertThat(keys.records.arena.gaps()).isLessThan(keys.entryBytes() / 4);
    }
    for (int i = 0; i < count; i++) {
      remove("k" + i);
      assertThat(keys.records.arena.gaps()).isLessThan(keys.entryBytes() / 4 + 300_000);
    }
    compact();
    assertThat(keys.heapBytes() + keys.records.arena.gaps()).isLessThan(20_000);
  }

  @Test
  @Tag("slow")
  void defragmentationEndsForAnySizeOfRecords() {
    for (int length = 0; length < Arena.MAX_LENGTH; length += 1 + length / 8) {
      keys.clear();
      for (int i = 0; i < 1200; i++) {
        put("k" + i % 700, "v".repeat(i < 700 ? length : random.nextInt(length + 1)), NO_EXPIRY);
        compact();
      }
    }
  }

  @Test
  void aFewLongStringsTakeNoChunks() {
    for (int i = 0; i < 100; i++) {
      put("k" + i % 10, "v".repeat(16_384 + i), NO_EXPIRY);
    }
    assertThat(keys.heapBytes() + keys.records.arena.gaps()).isLessThan(170_000);
  }

  @Test
  void longStringsOfShiftingSizesLiveInTheArenaAndStrandNoMemory() {
    for (int length : new int[] {2500, 16_384, 5000, 9000, 100}) {
      for (int i = 0; i < 1200; i++) {
        put("k" + i * 7 % 600, "v".repeat(length + random.nextInt(length / 5)), NO_EXPIRY);
      }
      compact();
      assertThat(keys.objectBytes()).isLessThan(keys.entryBytes() / 50);
      assertThat(keys.records.arena.gaps() - keys.records.arena.overhead())
          .isLessThan(keys.entryBytes() / 8 + 70_000);
      assertEqualsModel();
    }
    assertThat(keys.records.arena.overhead()).isZero();
  }

  @Test
  void aViewOfAValueSurvivesTheMoveOfItsRecord() {
    for (int i = 0; i < 5000; i++) {
      put("k" + i, "value " + i, NO_EXPIRY);
    }
    Slice view = keys.records.packedString(address("k4000"), new Slice());
    for (int i = 0; i < 5000; i++) {
      remove(i == 4000 ? "none" : "k" + i);
    }
    compact();
    assertThat(keys.records.packedString(address("k4000"), new Slice()).array())
        .isNotSameAs(view.array());
    assertThat(view).hasToString("value 4000");
  }

  @Test
  @Tag("slow")
  void aScanFindsEveryKeyWhileTheTableGrowsBeyondOneSegmentAndKeysExpireInOrder() {
    for (int i = 0; i < 1000; i++) {
      put("old" + i, "", NO_EXPIRY);
    }
    Set<String> missing = new HashSet<>(model.keySet());
    long cursor = 0;
    int added = 0;
    do {
      cursor =
          keys.table.scan(
              cursor, at -> missing.remove(keys.records.key(at, new Slice()).toString()));
      for (int i = 0; i < 50 && added < 200_000; i++) {
        put("new" + added++, "", 1 + random.nextInt(1000));
      }
    } while (cursor != 0);
    assertThat(missing).isEmpty();
    assertThat(added).isEqualTo(200_000);

    for (long now : new long[] {700, 990, 1000}) {
      keys.expireDue(now, Integer.MAX_VALUE);
      model.values().removeIf(key -> key.expiry != NO_EXPIRY && key.expiry <= now);
      assertEqualsModel();
    }
  }

  @Test
  void keysSurviveASnapshotThatRunsOutOfMemoryWhileTheyMove() {
    for (int i = 0; i < 100; i++) {
      put("old" + i, "value", i + 1);
    }
    SnapshotShard snapshot =
        begin(() -> {
          throw new OutOfMemoryError();
        });
    for (int i = 0; i < 2000; i++) {
      put("new" + i, "value", NO_EXPIRY);
    }
    for (int i = 0; i < 2000; i++) {
      remove(i % 2 == 0 && i > 50 ? "none" : "new" + i);
    }
    assertEqualsModel();
    assertThatIllegalStateException().isThrownBy(() -> snapshot.advance(new Saved(), 1, 1));
  }

  private void compact() {
    for (int steps = 0; keys.needsCompaction(); steps++) {
      assertThat(steps).isLessThan(10_000);
      keys.compactSome();
    }
  }

  private static String name(int number) {
    return "k".repeat(number % 50 == 3 ? 120 + number : 1) + number;
  }

  private void change(String name, int longest) {
    Slice key = Slice.of(name);
    long expiry = random.nextBoolean() ? NO_EXPIRY : 1 + random.nextInt(1_000_000);
    int address = address(name);
    switch (address < 0 ? -1 : random.nextInt(8)) {
      case 0, 1 -> remove(name);
      case 2 -> {
        keys.beforeChange(address);
        keys.expireAt(address, key, Hashing.hash(key), expiry);
        model.put(name, new Contents(model.get(name).text, expiry));
      }
      case 3 -> {
        if (keys.records.value(address) == null) {
          keys.unpack(address, key, Hashing.hash(key));
        }
      }
      case 4 -> keys.protect(address, random.nextBoolean());
      default ->
          put(name, Integer.toString(random.nextInt(10)).repeat(random.nextInt(longest)), expiry);
    }
  }

  private int address(String name) {
    Slice key = Slice.of(name);
    return keys.table.find(key.array(), 0, key.length(), Hashing.hash(key));
  }

  private void put(String name, String text, long expiry) {
    Slice key = Slice.of(name);
    int old = address(name);
    if (old >= 0) {
      keys.beforeChange(old);
    }
    int stored =
        keys.putString(
            old, key, Hashing.hash(key), Slice.of(text).array(), 0, text.length(), expiry, 0, 0);
    assertThat(stored).isEqualTo(address(name));
    model.put(name, new Contents(text, expiry));
  }

  private void remove(String name) {
    if (model.remove(name) != null) {
      keys.remove(address(name));
    }
  }

  private void assertEqualsModel() {
    KeyRecords records = keys.records;
    long bytes = 0;
    long first = Long.MAX_VALUE;
    int evictable = 0;
    for (var key : model.entrySet()) {
      int at = address(key.getKey());
      assertThat(new Contents(records.string(at, new Slice()).toString(), records.expiry(at)))
          .isEqualTo(key.getValue());
      bytes += records.heapBytes(at);
      if (records.expires(at) && !keys.isProtected(at)) {
        first = Math.min(first, records.expiry(at));
        evictable++;
      }
    }
    assertThat(keys.size()).isEqualTo(model.size());
    assertThat(keys.entryBytes()).isEqualTo(bytes);
    assertThat(keys.evictable(true)).isEqualTo(evictable);
    int next = keys.nextToExpire(null);
    assertThat(next < 0 ? Long.MAX_VALUE : records.expiry(next)).isEqualTo(first);
  }

  private SnapshotShard begin(Supplier<Saved> images) {
    SnapshotMemory memory = local.engine.snapshotLimiter().begin(SnapshotLimiter.Kind.SAVE);
    LruLfuClock clock = local.engine.dataset().lruLfuClock();
    SnapshotShard snapshot = new SnapshotShard(keys.shard, 1, 0, keys, clock, images, memory);
    keys.shard.snapshot = memory;
    snapshot.begin();
    return snapshot;
  }

  private static final class Saved implements Snapshot.Images {
    final Map<String, Contents> keys = new HashMap<>();

    @Override
    public void add(SavedKey key) {
      Slice string = key.value instanceof StringValue s ? s.view(new Slice()) : key.text;
      assertThat(keys.put(key.name.toString(), new Contents(string.toString(), key.expiry)))
          .isNull();
    }

    @Override
    public long size() {
      return 0;
    }
  }
}
