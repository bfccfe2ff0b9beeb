package io.miniredis.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the log is refused if it ends before the index that the member file has recorded, and
 * only then.
 */
class RaftLogStorageTest {
  @TempDir Path directory;
  @TempDir Path images;
  private final Random random = new Random(Long.getLong("seed", 21));
  private final VolatileDisk disk = new VolatileDisk();
  private final List<IOException> errors = new ArrayList<>();
  private MemberFile member;
  private RaftLogStorage log;

  @BeforeEach
  void open() throws IOException {
    var identity = new MemberIdentity(NodeAddress.parse("a:7000"), "g", List.of(), new LogId());
    member = new MemberFile(disk, directory.resolve("member"), identity, errors::add);
    member.setTerm(1);
    RaftLogStorage.create(disk, directory);
    log = new RaftLogStorage(disk, directory, member, errors::add);
    log.init(new LogStorageOptions());
  }

  @AfterEach
  void close() {
    log.shutdown();
  }

  @Test
  void theLogOpensAfterAPowerCutAtAnyMomentOfATruncation() throws IOException {
    disk.beforeEachOperation(this::cutPower);
    List<Runnable> cuts =
        List.of(
            () -> log.truncateSuffix(1),
            () -> log.reset(3),
            () -> log.truncatePrefix(20),
            () -> log.truncateSuffix(19));

    for (Runnable cut : cuts) {
      append(1);
      append(1);
      member.setTerm(member.getTerm() + 1);
      append(1);
      cut.run();
      cutPower();
    }

    assertThat(errors).isEmpty();
  }

  @Test
  void aLogWithoutItsNewestSegmentIsRefused() throws IOException {
    append(8 << 20);
    append(1);
    member.setTerm(2);
    log.shutdown();
    Files.delete(directory.resolve("0000000000000000002.log"));

    restart(directory);

    assertThat(errors)
        .singleElement()
        .asString()
        .contains("0000000000000000001.log ends with entry 1, but entry 2 was on the disk");
  }

  @Test
  void anOldEntryIsReadOnceForItsMessageAndTheNextButNotAfterItWasReplaced() {
    for (int i = 0; i < 20; i++) {
      append(1);
    }
    assertThat(log.getEntry(2)).isNotNull().isSameAs(log.getEntry(2));

    log.truncateSuffix(1);
    member.setTerm(2);
    for (int i = 0; i < 20; i++) {
      append(1);
    }

    assertThat(log.getEntry(2)).extracting("id").isEqualTo(new LogId(2, 2));
  }

  @Test
  void entriesAreReadAsTheyWereWrittenWhereverTheWriteBufferEnds() {
    List<LogEntry> batch = new ArrayList<>();
    for (int length : new int[] {1, (256 << 10) - 70, 128, 600_000, 127}) {
      byte[] data = new byte[3 + length];
      random.nextBytes(data);
      LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
      entry.setId(new LogId(batch.size() + 1, Long.MAX_VALUE));
      entry.setData(ByteBuffer.wrap(data, 3, length));
      batch.add(entry);
    }
    log.appendEntries(batch);
    log.shutdown();

    log = new RaftLogStorage(disk, directory, member, errors::add);
    log.init(new LogStorageOptions());

    assertThat(batch).allMatch(entry -> entry.equals(log.getEntry(entry.getId().getIndex())));
  }

  @Test
  @Tag("slow")
  void entriesAreAppendedWhileCompactionWaitsForTheDisk() throws Exception {
    CountDownLatch deletion = beginSlowCompaction();

    append(8 << 20);
    append(1);
    log.truncatePrefix(5);

    assertThat(log.getLastLogIndex()).isEqualTo(5);
    assertThat(Segment.list(disk, directory)).hasSize(4);
    cutPower();
    deletion.countDown();
    Await.patiently("the space is free", () -> log.bytes() < 1000);
    log.shutdown();
    assertThat(Segment.list(disk, directory)).hasSize(1);
    cutPower();
    assertThat(errors).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset", "truncateSuffix", "shutdown"})
  @Tag("slow")
  void otherChangesWaitForCompaction(String change) throws Exception {
    CountDownLatch deletion = beginSlowCompaction();
    Runnable action =
        switch (change) {
          case "reset" -> () -> log.reset(10);
          case "truncateSuffix" -> () -> log.truncateSuffix(2);
          default -> log::shutdown;
        };
    Thread changer = new Thread(action);

    changer.start();

    Await.patiently("it waits", () -> changer.getState() == Thread.State.WAITING);
    deletion.countDown();
    changer.join();
    cutPower();
    assertThat(Segment.list(disk, directory)).hasSize(1);
    assertThat(errors).isEmpty();
  }

  @Test
  void aFailedCompactionIsReportedAndLeavesNoGap() throws IOException {
    fillThreeSegments();
    disk.beforeEachOperation(() -> {
      disk.beforeEachOperation(() -> null);
      throw new IOException("Input/output error");
    });

    log.truncatePrefix(2);
    log.truncatePrefix(3);

    assertThat(log.reset(10)).isFalse();
    cutPower();
    assertThat(Segment.list(disk, directory)).hasSize(3);
    assertThat(errors).singleElement().asString().contains("Input/output error");
  }

  /**
   * Starts a compaction that blocks in the first of its two deletions, and returns the latch that
   * releases it.
   */
  private CountDownLatch beginSlowCompaction() throws InterruptedException {
    fillThreeSegments();
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch deletion = new CountDownLatch(1);
    disk.beforeEachOperation(() -> {
      disk.beforeEachOperation(() -> null);
      begun.countDown();
      return deletion.await(30, TimeUnit.SECONDS);
    });
    log.truncatePrefix(3);
    assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
    return deletion;
  }

  private void fillThreeSegments() {
    append(8 << 20);
    append(8 << 20);
    append(1);
  }

  private void append(int bytes) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(log.getLastLogIndex() + 1, member.getTerm()));
    entry.setData(ByteBuffer.allocate(bytes));
    log.appendEntry(entry);
  }

  private Void cutPower() throws IOException {
    Path image = Files.createDirectory(images.resolve("image"));
    disk.image(image, random);
    restart(image);
    Directories.delete(image);
    return null;
  }

  private void restart(Path files) throws IOException {
    VolatileDisk other = new VolatileDisk();
    MemberFile file = MemberFile.read(other, files.resolve("member"), errors::add);
    RaftLogStorage restarted = new RaftLogStorage(other, files, file, errors::add);
    restarted.init(new LogStorageOptions());
    restarted.shutdown();
  }
}
