package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.persistence.disk.DiscardingAppender;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.LiveHeap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Snapshots of a server that is nearly full. The tests compare the account with the live objects of
 * the JVM, while the writer stands still in the middle of the file.
 *
 * <p>A subclass has the tables for its types: {@code collections} has data in many parts, which
 * change one by one; {@code largeParts} has one part with a good share of the heap; and {@code
 * wholeCopies} has commands that create and change a value that is copied as a whole.
 */
abstract class FullHeapSnapshotCases {
  static final int MB = 1 << 20;
  private static final int DATA = 20 * MB;

  /** The buffers of a snapshot, and the noise of a measurement. */
  private static final int SLACK = 3 * MB;

  @TempDir Path directory;
  final LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(32 * MB));
  private final MemoryBudget budget = local.engine.memory();
  final LocalEngine.Client client = local.client();
  private final Random random = new Random(30);
  private long ballast; // stands for other keys, beside a single large one

  /**
   * A shape of data. In its commands, # is a counter and $ a random text; commas separate them.
   *
   * @param setup runs once
   * @param fill runs until the data is large
   * @param change replaces a part of the data
   * @param textLength the length of $
   */
  record Shape(String name, String setup, String fill, String change, int textLength) {
    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeEach
  void countBallast() {
    budget.includeWorking(() -> ballast);
  }

  @AfterEach
  void close() {
    local.close();
  }

  @ParameterizedTest
  @MethodSource({"collections", "largeParts"})
  void isWrittenWithoutACopy(Shape shape) throws IOException {
    fill(shape);
    String digest = client.send("DEBUG DIGEST");
    long before = liveHeap();
    Path file = directory.resolve("dump.rdb");

    write(() -> assertThat(liveHeap() - before).isLessThan(SLACK));
    try (SnapshotFile snapshot = begin();
        Disk.Appender out = Disk.real().append(file)) {
      send(shape, shape.change, 1);
      snapshot.write(out);
    }

    LocalEngine other = new LocalEngine();
    RdbLoader.load(other.engine, FunctionStore.NONE, Disk.real(), file, RdbLoader.Kind.BASE);
    assertThat(other.client().send("DEBUG DIGEST")).isEqualTo(digest);
    assertThat(other.engine.dataset().protectedCount())
        .isEqualTo(local.engine.dataset().protectedCount());
    other.close();
  }

  @ParameterizedTest
  @MethodSource("collections")
  void writesWaitForAStuckWriterAndThenItsCopiesAreFreed(Shape shape) {
    int parts = fill(shape);
    long unaccounted = unaccountedHeap();

    assertIsAborted(() -> {
      int changes = 0;
      while (send(shape, shape.change, changes++ % parts)) {
        assertThat(changes).as("changes before writes wait").isLessThan(2 * parts);
      }
      assertThat(changes).isGreaterThan(parts / 20);
      assertThat(unaccountedHeap() - unaccounted).isLessThan(SLACK);
      assertThat(client.send("DBSIZE")).startsWith(":");

      local.advance(Duration.ofSeconds(1));
      local.engine.serverCron().tick();

      assertThat(client.send("FLUSHALL")).isEqualTo("+OK");
      assertThat(unaccountedHeap() - unaccounted).isLessThan(SLACK);
    });
  }

  @ParameterizedTest
  @MethodSource({"collections", "largeParts"})
  void deletedDataCountsUntilNewDataNeedsItsRoom(Shape shape) {
    fill(shape);
    budget
        .open(MemoryPurpose.WORKING)
        .grow(MB); // otherwise the largest JSON document fits into the working memory
    long unaccounted = unaccountedHeap();

    assertIsAborted(() -> {
      client.send(shape.name.length() % 2 == 0 ? "DEL k" : "RENAME k moved");
      client.send("FLUSHDB");
      assertThat(unaccountedHeap() - unaccounted).isLessThan(SLACK);

      // These parts can be neither shared nor copied, so the stuck writer holds their stream.
      boolean isPinned = shape.name.matches("pending entries|stream producers");
      assertThat(refillInAScript()).matches(isPinned ? "-OOM .*" : ":1");
      assertThat(unaccountedHeap() - unaccounted).isLessThan(SLACK);
    });
  }

  @ParameterizedTest
  @MethodSource("wholeCopies")
  void theRetryHoldsTheChangeOfAValueThatCannotBeCopied(String creation, String change)
      throws IOException {
    client.send(creation);
    budget.recount();

    assertIsAborted(() -> assertThat(client.send(change)).doesNotStartWith("-"));
    write(() -> assertThat(client.send(change)).isEqualTo(LocalEngine.Client.HELD));

    assertThat(client.send(change)).isNotEqualTo(LocalEngine.Client.HELD);
  }

  private String refillInAScript() {
    return client.send(
        "EVAL local\ts=string.rep('x',10000)\tfor\ti=1,ARGV[1]\tdo\tredis.call('set',i,s)\tend\treturn\t1 0 "
            + Math.min(budget.heapLimit(), budget.limits().ceiling(MemoryPurpose.GROWTH) - ballast)
                / 10_100);
  }

  private void assertIsAborted(Runnable whileStuck) {
    assertThatThrownBy(() -> write(whileStuck)).isInstanceOf(SnapshotAbortedException.class);
    assertThat(TestLogs.takeWarnings())
        .filteredOn(line -> line.contains("snapshot was aborted"))
        .singleElement()
        .asString()
        .contains("" + budget.hardLimit(), budget.setting());
  }

  private SnapshotFile begin() {
    return SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {});
  }

  /** Writes a snapshot, and runs an action once while the writer is within the data. */
  void write(Runnable whileStuck) throws IOException {
    boolean[] ran = {false};
    try (SnapshotFile snapshot = begin()) {
      snapshot.write(
          new DiscardingAppender() {
            private long written;

            @Override
            public void write(ByteBuffer bytes) {
              written += bytes.remaining();
              if (written > 500 && !ran[0]) {
                ran[0] = true;
                whileStuck.run();
              }
            }
          });
    }
    assertThat(ran[0]).isTrue();
  }

  /** The size up to which the server lets data of this shape grow. */
  long largestValue(Shape shape) {
    return DATA;
  }

  /** Returns the number of parts. */
  int fill(Shape shape) {
    send(shape, shape.setup, 0);
    int parts = 0;
    do {
      send(shape, shape.fill, parts++);
      budget.recount();
    } while (!shape.fill.isEmpty() && budget.used() < largestValue(shape));
    if (budget.used() < DATA) {
      ballast = budget.heapLimit() - budget.used();
    }
    return parts;
  }

  /** Returns false if a command is held back. % is a fixed text of 2,000 bytes. */
  boolean send(Shape shape, String commands, int counter) {
    for (String command : commands.isEmpty() ? new String[0] : commands.split(", ")) {
      byte[] bytes = new byte[command.contains("$") ? shape.textLength * 3 / 4 : 0];
      random.nextBytes(bytes);
      String reply =
          client.send(
              command
                  .replace("#", "" + counter)
                  .replace("%", "A".repeat(2000))
                  .replace("$", Base64.getEncoder().encodeToString(bytes)));
      if (reply.equals(LocalEngine.Client.HELD)) {
        return false;
      }
      assertThat(reply).as(command).doesNotStartWith("-");
    }
    return true;
  }

  private long unaccountedHeap() {
    budget.recount();
    return liveHeap() - (budget.hardLimit() - budget.room(MemoryPurpose.WORKING));
  }

  private long liveHeap() {
    client.send("PING"); // the dispatcher forgets the last arguments
    return LiveHeap.bytes();
  }
}
