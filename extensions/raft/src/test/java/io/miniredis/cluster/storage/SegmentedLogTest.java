package io.miniredis.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.persistence.disk.ByteBufferChannel;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentedLogTest {
  private static final int SEGMENT_BYTES = 200;
  private static final int SYNCED_BYTES = 56; // of one record of `filled`, with its sync mark
  private static final long SEED = 21;

  @TempDir Path directory;
  @TempDir Path images;
  private final Random random = new Random(SEED);
  private final NavigableMap<Long, String> required = new TreeMap<>();
  private final NavigableMap<Long, String> allowed = new TreeMap<>();

  @Test
  @Tag("slow")
  void aPowerCutAtAnyMomentKeepsSyncedRecordsAndRevivesNoDroppedOne() throws IOException {
    VolatileDisk disk = new VolatileDisk();
    SegmentedLog.create(disk, directory);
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
        log.append(
            batch.values().stream().map(text -> LogRecord.of(text.getBytes(UTF_8))).toList());
        required.putAll(batch);
      }
    }
  }

  private Void cutPower(VolatileDisk disk) throws IOException {
    Path image = Files.createDirectory(images.resolve("image"));
    disk.image(image, random);
    assertThat(SegmentedLog.isLost(Disk.real(), image)).isFalse();
    try (SegmentedLog log = open(new VolatileDisk(), image)) {
      assertThat(contents(log)).as("seed " + SEED).containsAllEntriesOf(required);
      assertThat(allowed).as("seed " + SEED).containsAllEntriesOf(contents(log));
      log.append(List.of(LogRecord.of(new byte[] {1})));
      assertThat(log.read(log.lastIndex())).containsExactly(1);
    }
    Directories.delete(image);
    return null;
  }

  @Test
  void recordsAfterAFailedFsyncAndARestartSurviveAPowerCut() throws IOException {
    VolatileDisk disk = new VolatileDisk();
    try (SegmentedLog log = open(disk, directory)) {
      log.append(List.of(LogRecord.of("first".getBytes(UTF_8))));
      AtomicInteger operations = new AtomicInteger();
      disk.beforeEachOperation(() -> {
        if (operations.incrementAndGet() == 2) { // after the write
          throw new IOException("the fsync has failed");
        }
        return null;
      });
      assertThatThrownBy(() -> log.append(List.of(LogRecord.of("second".getBytes(UTF_8)))))
          .hasMessage("the fsync has failed");
    }
    try (SegmentedLog log = open(disk, directory)) {
      log.append(List.of(LogRecord.of("third".getBytes(UTF_8))));
    }

    disk.cutPower(random);

    try (SegmentedLog log = open(disk, directory)) {
      assertThat(contents(log).values()).containsExactly("first", "second", "third");
    }
  }

  @Test
  void theFilesOfDroppedRecordsAreDeleted() throws IOException {
    try (SegmentedLog log = filled(12)) {
      log.dropBefore(10);
      assertThat(directory.toFile().list()).containsExactly("0000000000000000009.log");
      log.reset(100);
      assertThat(log.firstIndex()).isEqualTo(100);
      assertThat(log.lastIndex()).isEqualTo(99);
    }
  }

  @Test
  void noFlippedBitIsMistakenForATornWrite() throws IOException {
    filled(3).close();
    assertEachFlipIsDamage(Files.readAllBytes(firstFile()));
  }

  @Test
  void aFlippedBitInTheLastBatchIsDamageAlsoIfAPowerCutHasTakenItsSyncMark() throws IOException {
    assertEachFlipIsDamage(withUnsyncedBatch());
  }

  @Test
  void aHoleInTheLastBatchIsDamageOnceThatBatchWasSynced() throws IOException {
    withUnsyncedBatch();
    byte[] damaged = Files.readAllBytes(firstFile());
    Arrays.fill(damaged, SYNCED_BYTES + 20, SYNCED_BYTES + 60, (byte) 0);
    Files.write(firstFile(), damaged);
    assertThatThrownBy(() -> open(Disk.real(), directory))
        .hasMessageContainingAll("is damaged", firstFile().toString());
    assertThat(firstFile()).hasBinaryContent(damaged);
  }

  /** The unsynced batch has two records of 116 bytes. */
  @ParameterizedTest
  @CsvSource({
    "cut off in a header, 5, 0, 0, 1",
    "cut off in a payload, 200, 0, 0, 2",
    "zeros at the end, 232, 229, 232, 2",
    "zeros in place of the end, 532, 229, 532, 2",
    "a hole at the beginning, 232, 0, 2, 1",
    "a hole before a valid record, 232, 40, 72, 1"
  })
  void aTornWriteIsMovedToASeparateFile(
      String state, int length, int zerosFrom, int zerosTo, int lastIndex) throws IOException {
    byte[] torn = Arrays.copyOf(withUnsyncedBatch(), SYNCED_BYTES + length);
    Arrays.fill(torn, SYNCED_BYTES + zerosFrom, SYNCED_BYTES + zerosTo, (byte) 0);
    byte[] tail = Arrays.copyOfRange(torn, SYNCED_BYTES + 116 * (lastIndex - 1), torn.length);

    for (int incident = 1; incident <= 2; incident++) {
      Files.write(firstFile(), torn);
      try (SegmentedLog log = open(new VolatileDisk(), directory)) {
        assertThat(log.lastIndex()).as(state).isEqualTo(lastIndex);
      }
      assertThat(Path.of(firstFile() + ".torn-" + incident)).hasBinaryContent(tail);
    }
  }

  @ParameterizedTest
  @CsvSource({"in place of a batch, 0, 1", "after a batch, 232, 3"})
  void zerosAfterTheLastRecordAreRemovedWithoutACopy(String where, int kept, int lastIndex)
      throws IOException {
    byte[] records = Arrays.copyOf(withUnsyncedBatch(), SYNCED_BYTES + kept);
    Files.write(firstFile(), Arrays.copyOf(records, 100_000));

    try (SegmentedLog log = open(new VolatileDisk(), directory)) {
      assertThat(log.lastIndex()).as(where).isEqualTo(lastIndex);
    }

    assertThat(directory.toFile().list()).hasSize(1);
    assertThat(firstFile()).hasSize(records.length + 16L); // with a sync mark
  }

  @Test
  @Tag("slow")
  void prewrittenZerosSurviveNeitherTheirSegmentNorAStopAndAPowerCutLosesNothing()
      throws IOException {
    VolatileDisk disk = new VolatileDisk();
    SegmentedLog.create(disk, directory);
    try (SegmentedLog log = open(disk, directory)) {
      log.segmentBytes(2500); // about 45 appends
      disk.beforeEachOperation(() -> cutPower(disk));
      for (long index = 1; index <= 85; index++) {
        String text = "the record with " + (1_000_000 + index);
        allowed.put(index, text);
        log.append(List.of(LogRecord.of(text.getBytes(UTF_8))));
        required.put(index, text);
      }
      assertThat(segmentSizes())
          .satisfiesExactly(this::isSmall, size -> assertThat(size).isGreaterThan(100_000));
    }
    assertThat(segmentSizes()).hasSize(2).allSatisfy(this::isSmall);
  }

  private void isSmall(long segmentSize) {
    assertThat(segmentSize).isLessThan(2600);
  }

  private List<Long> segmentSizes() throws IOException {
    return Segment.list(Disk.real(), directory).stream()
        .map(segment -> segment.file.toFile().length())
        .toList();
  }

  /** Writes two batches, and returns the file as it was before the fsync of the second. */
  private byte[] withUnsyncedBatch() throws IOException {
    try (SegmentedLog log = filled(1)) {
      log.append(
          List.of(
              LogRecord.of("x".repeat(100).getBytes(UTF_8)),
              LogRecord.of("y".repeat(100).getBytes(UTF_8))));
    }
    return Arrays.copyOf(Files.readAllBytes(firstFile()), SYNCED_BYTES + 2 * 116);
  }

  private void assertEachFlipIsDamage(byte[] intact) {
    for (int bit = 0; bit < 8 * intact.length; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      var in = new ByteBufferChannel(ByteBuffer.wrap(damaged));
      assertThatThrownBy(() -> new Segment(directory, 1).load(in, bytes -> {}), "bit " + bit)
          .hasMessageContaining("is damaged");
    }
  }

  private Path firstFile() {
    return new Segment(directory, 1).file;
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
      log.append(List.of(LogRecord.of(new byte[24])));
    }
    return log;
  }

  private static SegmentedLog open(Disk disk, Path directory) throws IOException {
    SegmentedLog log = new SegmentedLog(disk, directory, SEGMENT_BYTES);
    log.open(0, bytes -> {});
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
