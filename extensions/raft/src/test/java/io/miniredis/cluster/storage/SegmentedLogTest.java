package io.miniredis.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentedLogTest {
  private static final int SEGMENT_BYTES = 200;
  private static final long SEED = 21;

  @TempDir Path directory;
  @TempDir Path images;
  private final Random random = new Random(SEED);
  private final NavigableMap<Long, String> required = new TreeMap<>();
  private final NavigableMap<Long, String> allowed = new TreeMap<>();

  @Test
  void aPowerCutAtAnyMomentKeepsSyncedRecordsAndRevivesNoDroppedOne() throws IOException {
    VolatileDisk disk = new VolatileDisk();
    disk.beforeEachOperation(() -> cutPower(disk));
    try (SegmentedLog log = open(disk, directory)) {
      for (int step = 0; step < 200; step++) {
        change(log);
        assertThat(contents(log)).containsAllEntriesOf(required);
      }
    }
  }

  private void change(SegmentedLog log) throws IOException {
    long index = random.nextLong(log.firstIndex(), log.lastIndex() + 2);
    switch (random.nextInt(12)) {
      case 0 -> {
        required.clear();
        log.reset(index + 3);
        allowed.clear();
      }
      case 1 -> {
        required.headMap(index).clear();
        log.dropBefore(index);
      }
      case 2, 3 -> {
        required.tailMap(index).clear();
        log.dropAfter(index - 1);
        allowed.tailMap(index).clear();
      }
      default -> {
        Map<Long, String> batch = new TreeMap<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
          batch.put(log.lastIndex() + i, "record " + random.nextLong());
        }
        allowed.putAll(batch);
        log.append(batch.values().stream().map(text -> text.getBytes(UTF_8)).toList());
        required.putAll(batch);
      }
    }
  }

  private Void cutPower(VolatileDisk disk) throws IOException {
    Path image = Files.createDirectory(images.resolve("image"));
    disk.image(image, random);
    try (SegmentedLog log = open(new VolatileDisk(), image)) {
      assertThat(contents(log)).as("seed " + SEED).containsAllEntriesOf(required);
      assertThat(allowed).as("seed " + SEED).containsAllEntriesOf(contents(log));
      log.append(List.of(new byte[] {1}));
      assertThat(log.read(log.lastIndex())).containsExactly(1);
    }
    Directories.delete(image);
    return null;
  }

  @Test
  void droppedRecordsGiveTheirFilesBack() throws IOException {
    try (SegmentedLog log = filled(12)) {
      log.dropBefore(10);
      assertThat(directory.toFile().list()).containsExactly("0000000000000000009.log");
      log.dropBefore(100);
      assertThat(log.firstIndex()).isEqualTo(100);
      assertThat(log.lastIndex()).isEqualTo(99);
    }
  }

  @Test
  void damageBeforeTheLastBatchIsNotTakenForATornWrite() throws IOException {
    filled(3).close();
    Path file = new Segment(directory, 1).file;
    byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length * 2 / 3; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 0x40;
      Files.write(file, damaged);
      assertThatThrownBy(() -> open(Disk.real(), directory)).hasMessageContaining("is damaged");
      assertThat(file).hasBinaryContent(damaged);
    }
  }

  @Test
  void aMissingFileIsReported() throws IOException {
    filled(12).close();
    Files.delete(new Segment(directory, 5).file);
    assertThatThrownBy(() -> open(Disk.real(), directory)).hasMessageContaining("incomplete");
  }

  /** A log with four records in each file. */
  private SegmentedLog filled(int records) throws IOException {
    SegmentedLog log = open(new VolatileDisk(), directory);
    for (int i = 0; i < records; i++) {
      log.append(List.of(new byte[40]));
    }
    return log;
  }

  private static SegmentedLog open(Disk disk, Path directory) throws IOException {
    SegmentedLog log = new SegmentedLog(disk, directory, SEGMENT_BYTES);
    log.open(bytes -> {});
    return log;
  }

  private static Map<Long, String> contents(SegmentedLog log) throws IOException {
    Map<Long, String> records = new TreeMap<>();
    for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
      records.put(index, new String(log.read(index), UTF_8));
    }
    return records;
  }
}
