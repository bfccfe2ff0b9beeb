package io.miniredis.server.value.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.testing.SeededRandom;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFilesTest {
  private final Random random = SeededRandom.random("record files");
  private final TreeMap<Long, byte[]> model = new TreeMap<>();
  @TempDir Path directory;
  private TestCache host;
  private CacheArea area;
  private RecordFiles records;

  @BeforeEach
  void open() {
    host = new TestCache(directory);
    area = host.cache.open();
    records = area.records();
  }

  @AfterEach
  void leavesNothingBehind() {
    area.close();
    host.cache.deleteGarbage();
    assertThat(directory).isEmptyDirectory();
    assertThat(host.cache.fileBytes()).isZero();
    assertThat(host.cache.recordBytes()).isZero();
    assertThat(host.cache.filesToErase()).isZero();
  }

  private long add(byte[] body) {
    long location = records.append(ByteBuffer.allocate(4).putInt(body.length).flip(), body);
    if (location != RecordFiles.FAILED) {
      model.put(location, body);
    }
    return location;
  }

  private void fill(int count, int maxLength) {
    for (int i = 0; i < count; i++) {
      byte[] body = new byte[random.nextInt(i % 100 == 0 ? 20 * maxLength : maxLength)];
      random.nextBytes(body);
      add(body);
    }
  }

  private void freeAllBut(int percent) {
    for (long location : List.copyOf(model.keySet())) {
      if (random.nextInt(100) >= percent) {
        CachedRecord record = records.read(location);
        assertThat(record.body()).isEqualTo(model.remove(location));
        records.free(record);
      }
    }
  }

  private boolean move(CachedRecord record) {
    add(model.remove(record.location()));
    records.free(record);
    return true;
  }

  @Test
  void readingAheadIsBoundedAndSurvivesTheDeletionOfItsFiles() {
    fill(8000, 12_000);
    model.keySet().forEach(records::readAhead);
    assertThat(host.background).hasSize(8);
    host.background.removeFirst().run();
    model.keySet().forEach(records::readAhead);
    assertThat(host.background).hasSize(8);

    freeAllBut(0);
    host.cache.deleteGarbage();
    host.background.forEach(Runnable::run);

    assertThat(host.damages).isEmpty();
    assertThat(directory.resolve("1.jobs")).doesNotExist();
  }

  @Test
  void aSnapshotKeepsItsRecordsWhileCompactionFreesTheirFiles() {
    fill(8000, 12_000);
    freeAllBut(80);
    TreeMap<Long, byte[]> before = new TreeMap<>(model);
    RecordSnapshot snapshot = records.snapshot();

    freeAllBut(10);
    assertThat(records.compact(Long.MAX_VALUE, this::move)).isPositive();
    fill(100, 100);
    host.cache.deleteGarbage();

    for (CachedRecord record = snapshot.next(); record != null; record = snapshot.next()) {
      assertThat(record.body()).isEqualTo(before.remove(record.location()));
    }
    assertThat(before).isEmpty();
    host.cache.deleteGarbage();
    assertThat(host.cache.fileBytes()).isLessThan(records.liveBytes() + (32 << 20));
    freeAllBut(0);
  }

  @Test
  void aScanContinuesFromAnyNumber() {
    fill(70_000, 8); // more than one file can number
    freeAllBut(1);
    for (int i = 0; i < 20; i++) {
      records.scan(random.nextLong(3L << 40), record -> false);
    }

    List<Long> found = new ArrayList<>();
    for (long next = 0; next != RecordFiles.END; ) {
      next = records.scan(next, record -> found.add(record.location()) && random.nextBoolean());
    }
    assertThat(found).containsExactlyElementsOf(model.keySet());
  }

  @Test
  void erasedBytesLeaveTheFiles() throws Exception {
    fill(200, 2000);
    long secret = add("the secret".getBytes(StandardCharsets.UTF_8));
    fill(200, 2000);
    records.free(records.read(secret));
    model.remove(secret);

    records.erase();
    assertThat(host.cache.filesToErase()).isOne();
    records.compact(Long.MAX_VALUE, this::move);
    host.cache.deleteGarbage();

    assertThat(host.cache.filesToErase()).isZero();
    try (var files = Files.list(directory)) {
      for (Path file : files.toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .doesNotContain("the secret");
      }
    }
    freeAllBut(0);
  }

  @Test
  void aFailedWriteLosesNoRecord() throws Exception {
    host.directory = directory.resolve("absent");
    while (add(new byte[1000]) != RecordFiles.FAILED) {}
    assertThat(host.cache.writeFailure()).contains("absent");
    freeAllBut(50);

    Files.createDirectory(host.directory);
    fill(200, 2000);
    assertThat(host.cache.writeFailure()).isNull();
    freeAllBut(0);
    directory = host.directory;
  }

  @Test
  void noticesEveryFlippedBit() throws Exception {
    long location = add(new byte[10]);
    long other = add(new byte[100_000]);
    Path file = directory.resolve("1.jobs");
    byte[] intact = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * (RecordFile.HEADER_BYTES + 14); bit++) {
      byte[] bytes = intact.clone();
      bytes[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(file, bytes);
      RecordSnapshot snapshot = records.snapshot();
      assertThatThrownBy(snapshot::next).isInstanceOf(DamagedCacheException.class);
      snapshot.close();
    }
    assertThatThrownBy(() -> records.read(location)).isInstanceOf(DamagedCacheException.class);
    assertThat(records.read(other).body()).hasSize(100_000);
    assertThat(host.damages).hasSize(1);
  }
}
