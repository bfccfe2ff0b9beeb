package io.miniredis.server.value.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.testing.SeededRandom;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedIndexTest {
  private final Random random = SeededRandom.random("sorted index");
  private final TreeSet<IndexKey> model =
      new TreeSet<>(
          Comparator.comparingLong(IndexKey::list)
              .thenComparingLong(IndexKey::major)
              .thenComparingLong(IndexKey::minor)
              .thenComparingLong(IndexKey::location));

  @Test
  void behavesAsATreeSetWhileItGrowsAndShrinks(@TempDir Path directory) {
    CacheArea area = new TestCache(directory).cache.open();
    SortedIndex index = area.index();
    for (int i = 0; i < 40_000 || !model.isEmpty(); i++) {
      int list = random.nextInt(4);
      long major = list == 0 ? i : list == 1 ? -i : random.nextInt(3000);
      IndexKey key = new IndexKey(list, major, random.nextInt(2), i);
      IndexKey found =
          model.ceiling(key) == null && !model.isEmpty() ? model.first() : model.ceiling(key);
      if (i < 40_000 && random.nextInt(5) > 0) {
        model.add(key);
        index.add(key);
      } else if (found != null) {
        model.remove(found);
        index.remove(found);
      }
      assertThat(index.higher(key)).isEqualTo(inList(key, model.higher(key)));
      assertThat(index.lower(key)).isEqualTo(inList(key, model.lower(key)));
    }
    assertThat(area.heapBytes()).isLessThan(128 << 10);
    area.close();
  }

  private static @Nullable IndexKey inList(IndexKey key, @Nullable IndexKey found) {
    return found != null && found.list() == key.list() ? found : null;
  }

  @Test
  void listsThatGrowAtTheirEndsFillTheirPages(@TempDir Path directory) {
    DiskCache cache = new TestCache(directory).cache;
    CacheArea area = cache.open();
    for (int i = 0; i < 30_000; i++) {
      area.index().add(new IndexKey(i % 3, i, 0, i));
    }
    assertThat(cache.fileBytes()).isBetween(30_000L * 30, 30_000L * 34);
    area.close();
  }

  @Test
  void keepsWhatItCannotWrite(@TempDir Path directory) throws Exception {
    TestCache host = new TestCache(directory.resolve("absent"));
    CacheArea area = host.cache.open();
    int added = 0;
    for (; area.index().hasRoom(); added++) {
      area.index().add(new IndexKey(0, added, 0, 0));
    }
    assertThat(host.cache.writeFailure()).contains("absent");

    Files.createDirectory(host.directory);
    assertThat(area.index().hasRoom()).isTrue();
    assertThat(host.cache.writeFailure()).isNull();
    for (int i = 0; i < added; i++) {
      area.index().remove(new IndexKey(0, i, 0, 0));
    }
    assertThat(area.index().higher(IndexKey.startOf(0))).isNull();
    area.close();
  }

  @Test
  void noticesAFlippedBit(@TempDir Path directory) throws Exception {
    TestCache host = new TestCache(directory);
    CacheArea area = host.cache.open();
    for (int i = 0; i < 5000; i++) {
      area.index().add(new IndexKey(0, i, 0, 0));
    }
    Path file = directory.resolve("1.index");
    byte[] bytes = Files.readAllBytes(file);
    bytes[random.nextInt(IndexPage.BYTES)] ^= 4;
    Files.write(file, bytes);

    assertThatThrownBy(() -> area.index().higher(IndexKey.startOf(0)))
        .isInstanceOf(DamagedCacheException.class);
    assertThat(host.damages).singleElement().asString().contains("1.index", "checksum");
    assertThatThrownBy(host.cache::requireIntact).isInstanceOf(DamagedCacheException.class);
    area.close();
  }
}
