package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.testkit.Sample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A large value is serialized in steps, in its state at the snapshot's moment. */
@Tag("slow")
class LargeValuesInSnapshotsTest {
  private static final int SIZE = 6000;
  private static final int A_COMMAND = 500;

  @TempDir Path directory;
  private final LocalEngine local = new LocalEngine("rdbcompression no");
  private final LocalEngine.Client client = local.client();
  private int steps;

  @AfterEach
  void close() {
    local.close();
  }

  private void fill(int size) {
    fill(
        size,
        "RPUSH list",
        i -> "element-" + i + "-of-a-list-that-is-large" + "-and-more".repeat(6));
    fill(size, "SADD set", i -> "member-" + i + "-of-a-set");
    fill(size, "HSET hash", i -> "field-" + i + " value-" + i);
    fill(size, "ZADD zset", i -> i % 100 + " member-" + i + "-of-a-sorted-set");
    fill(size, "HSET timed", i -> "field-" + i + " " + i);
    fill(size, "SADD timed-set", i -> "member-" + i);
    for (int i = 0; i < size; i += 3) {
      send("SPEXPIRE timed-set " + (1000 + i) + " MEMBERS 1 member-" + i);
      send("HPEXPIRE timed " + (1000 + i) + " FIELDS 1 field-" + i);
    }
    for (int i = 0; i < size; i++) {
      send("XADD stream " + (i + 1) + "-1 name value-" + i + " other " + "x".repeat(60));
    }
    send("XGROUP CREATE stream group 0");
    send("XREADGROUP GROUP group consumer COUNT 50 STREAMS stream >");
    fillQueues(size);
    send("SET string " + "text".repeat(SIZE * 15));
    send("SETRANGE grown " + SIZE * 60 + " end");
    send("SET small 1");
  }

  private void fillQueues(int size) {
    send("Q.CREATE queue DEDUP 5000 MAXDELIVERIES 2 BACKOFF 30");
    send("Q.CREATE stack ORDER LIFO DEADLETTER queue MAXDELIVERIES 2");
    send("Q.CREATE priorities ORDER PRIORITY");
    for (int i = 0; i < size; i++) {
      String rest = " job-" + "x".repeat(60) + i + " DELAY " + (i % 5 == 0 ? 1 + i % 90 : 0);
      send("Q.PUT queue" + rest + " ID id-" + i);
      send("Q.PUT stack" + rest);
      send("Q.PUT priorities" + rest + " PRIORITY " + i % 7);
    }
    for (int i = 0; i < 300; i++) {
      send("Q.REPEAT queue name-" + i + " EVERY " + (50 + i) + " again");
    }
    send("Q.GET queue COUNT 500 LEASE 100");
    for (int i = 1; i < 400; i++) {
      send("Q.DONE queue id-" + i + " RESULT result-" + i);
    }
  }

  private void fill(int size, String command, Function<Integer, String> element) {
    for (int start = 0; start < size; start += A_COMMAND) {
      send(
          command
              + IntStream.range(start, start + A_COMMAND)
                  .mapToObj(element::apply)
                  .collect(Collectors.joining(" ", " ", "")));
    }
  }

  private String send(String command) {
    String reply = client.send(command);
    assertThat(reply).as(command).doesNotStartWith("-WRONG").doesNotStartWith("-ERR unknown");
    return reply;
  }

  /** Runs an action whenever bytes are written to the file. */
  private byte[] write(Runnable meanwhile) throws IOException {
    try (SnapshotFile snapshot =
        SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {})) {
      return write(snapshot, meanwhile);
    }
  }

  private byte[] write(SnapshotFile snapshot, Runnable meanwhile) throws IOException {
    Memory file = new Memory(meanwhile);
    snapshot.write(file);
    steps = file.steps;
    return file.bytes.toByteArray();
  }

  static final class Memory implements Disk.Appender {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final Runnable meanwhile;
    private int steps;

    Memory(Runnable meanwhile) {
      this.meanwhile = meanwhile;
    }

    @Override
    public void write(ByteBuffer more) {
      byte[] some = new byte[more.remaining()];
      more.get(some);
      bytes.writeBytes(some);
      steps++;
      meanwhile.run();
    }

    @Override
    public void force() {}

    @Override
    public void truncate(long length) {}

    @Override
    public long size() {
      return bytes.size();
    }

    @Override
    public void close() {}
  }

  private void assertHolds(byte[] snapshot, String digest) throws IOException {
    Path file = directory.resolve("image.rdb");
    Files.write(file, snapshot);
    LocalEngine other = new LocalEngine();
    LocalEngine.Client reader = other.client();
    RdbLoader.load(other.engine, FunctionStore.NONE, Disk.real(), file, RdbLoader.Kind.BASE);
    assertThat(reader.send("DEBUG DIGEST")).isEqualTo(digest);
    other.close();
  }

  @Test
  void aLargeValueIsWrittenInSmallSteps() throws Exception {
    fill(SIZE);
    String digest = send("DEBUG DIGEST");
    byte[] snapshot = write(() -> {});
    assertHolds(snapshot, digest);
    assertThat(steps).as("of %s bytes", snapshot.length).isGreaterThan(30);
    assertThat(send("DEBUG DIGEST")).isEqualTo(digest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k %s", "SETRANGE k 1 %s"})
  void aLargeStringIsSavedWithoutACopy(String command) throws Exception {
    int length = 16 << 20;
    send(String.format(Locale.ROOT, command, "v".repeat(length)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Long> allocated = new ArrayList<>(List.of(threads.getCurrentThreadAllocatedBytes()));

    write(() -> allocated.add(threads.getCurrentThreadAllocatedBytes()));

    assertThat(allocated.get(5) - allocated.getFirst())
        .as("bytes until the first pieces of the string are written")
        .isLessThan(length / 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET string %s", "SETRANGE grown 300000 x", "SETBIT grown 2400000 1"})
  void aLargeStringThatChangesWhileItIsWrittenIsSavedAsItWas(String change) throws Exception {
    send("SET string " + "a".repeat(400_000));
    send("SETRANGE grown 399999 a");
    String digest = send("DEBUG DIGEST");

    assertHolds(write(() -> send(String.format(Locale.ROOT, change, "b".repeat(400_000)))), digest);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 40})
  void concurrentChangesDoNotAffectTheSnapshot(int changes) throws Exception {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    fill(SIZE);
    String digest = send("DEBUG DIGEST");
    byte[] snapshot =
        write(() -> {
          for (int i = random.nextInt(2 * changes); i > 0; i--) {
            change(random);
          }
        });
    assertHolds(snapshot, digest);
    String now = send("DEBUG DIGEST");
    assertHolds(write(() -> {}), now);
  }

  private static final String[] CHANGES = {
    "LPUSH list new-I",
    "RPUSH list new-I",
    "LPOP list 3",
    "RPOP list 200",
    "LPOP list 400",
    "LSET list I changed",
    "LSET list -I changed-to-something-that-is-very-much-longer-than-what-was-there-before",
    "LINSERT list BEFORE"
        + " element-I-of-a-list-that-is-large-and-more-and-more-and-more-and-more-and-more-and-more"
        + " inserted",
    "LINSERT list AFTER"
        + " element-I-of-a-list-that-is-large-and-more-and-more-and-more-and-more-and-more-and-more"
        + " inserted",
    "LREM list 1"
        + " element-I-of-a-list-that-is-large-and-more-and-more-and-more-and-more-and-more-and-more",
    "LREM list -1"
        + " element-I-of-a-list-that-is-large-and-more-and-more-and-more-and-more-and-more-and-more",
    "LTRIM list 1 -5",
    "LMOVE list list LEFT RIGHT",
    "LMOVE list list RIGHT LEFT",
    "SADD set new-I",
    "SREM set member-I-of-a-set",
    "SPOP set 20",
    "SMOVE set other-set member-I-of-a-set",
    "SMOVE other-set set member-I-of-a-set",
    "SPEXPIRE set 500 MEMBERS 1 member-I-of-a-set",
    "SPEXPIRE timed-set J MEMBERS 1 member-I",
    "SPERSIST timed-set MEMBERS 1 member-I",
    "SADDEX timed-set MEMBERS 2 member-I member-J",
    "SREM timed-set member-I member-J",
    "HSET hash field-I value-J",
    "HSET hash field-I other",
    "HSET hash new-I 1",
    "HDEL hash field-I",
    "HSETNX hash field-I again",
    "HPEXPIRE hash 500 FIELDS 1 field-I",
    "HINCRBY timed field-I 1",
    "HPEXPIRE timed J FIELDS 1 field-I",
    "HPERSIST timed FIELDS 1 field-I",
    "HSET timed field-I 7",
    "HDEL timed field-I field-J",
    "HGETDEL timed FIELDS 1 field-I",
    "ZADD zset J member-I-of-a-sorted-set",
    "ZINCRBY zset 1 member-I-of-a-sorted-set",
    "ZADD zset 5 new-I",
    "ZREM zset member-I-of-a-sorted-set",
    "ZPOPMIN zset 10",
    "ZREMRANGEBYRANK zset I I",
    "XADD stream * name value",
    "XDEL stream I-1",
    "XTRIM stream MAXLEN 5500",
    "XTRIM stream MAXLEN ~ 5000",
    "XREADGROUP GROUP group other COUNT 5 STREAMS stream >",
    "XACK stream group I-1",
    "SETRANGE string I changed",
    "SETRANGE grown I changed",
    "APPEND string more",
    "SET string other",
    "SET small I",
    "INCR small",
    "DEL new-I",
    "Q.PUT queue another ID id-I",
    "Q.PUT queue another DELAY J",
    "Q.PUT stack another",
    "Q.PUT priorities another PRIORITY 3",
    "Q.GET queue COUNT 20 LEASE 30 NOWAIT",
    "Q.GET queue COUNT 20 LEASE 0 NOWAIT",
    "Q.GET stack COUNT 20 LEASE 30 NOWAIT",
    "Q.GET priorities COUNT 20 LEASE 30 NOWAIT",
    "Q.DONE queue id-I RESULT another",
    "Q.DONE stack I",
    "Q.FAIL queue id-I ERROR broken",
    "Q.FAIL priorities I ERROR broken",
    "Q.FAIL queue id-I RELEASE",
    "Q.FAIL priorities I RELEASE",
    "Q.EXTEND queue id-I 70",
    "Q.RETRY queue id-I",
    "Q.REPEAT queue name-1 EVERY J another",
    "Q.UNREPEAT queue name-2",
  };

  private static final String[] RARE_CHANGES = {
    "DEL list",
    "DEL set",
    "DEL hash",
    "DEL zset",
    "UNLINK stream",
    "RENAME hash hash-I",
    "RENAME set set-I",
    "RENAME zset zset-I",
    "RENAME timed timed-I",
    "RENAME list list-I",
    "COPY hash hash-I",
    "COPY set set-I",
    "COPY list list-I",
    "COPY stream stream-I",
    "COPY zset zset-I",
    "MOVE hash 3",
    "SWAPDB 0 5",
    "SWAPDB 5 0",
    "FLUSHALL",
    "FLUSHDB",
    "ZREMRANGEBYRANK zset 0 -1",
    "SUNIONSTORE set set other-set",
    "LTRIM list 5 100",
    "ZUNIONSTORE zset 1 zset WEIGHTS 2",
    "XGROUP DESTROY stream group",
    "XSETID stream 99999999999999",
    "Q.PURGE queue",
    "Q.RETRY queue ALL",
    "Q.PAUSE stack",
    "Q.SHUTDOWN stack IMMEDIATE",
    "RENAME queue queue-I",
    "RENAME priorities priorities-I",
    "COPY queue queue-I",
    "DEL stack",
  };

  private void change(Random random) {
    boolean rare = random.nextInt(100) == 0;
    String[] commands = rare ? RARE_CHANGES : CHANGES;
    String command = commands[random.nextInt(commands.length)];
    if (command.startsWith("FLUSH") && random.nextInt(10) > 0) {
      return;
    }
    client.send(
        command
            .replace("I", "" + random.nextInt(SIZE))
            .replace("J", "" + (1 + random.nextInt(2 * SIZE))));
    if (random.nextInt(200) == 0) {
      local.advance(Duration.ofMillis(random.nextInt(100)));
      local.engine.serverCron().tick();
    }
  }

  /** Also between the snapshot's moment and the first step. */
  static Stream<String> changingCommands() {
    return Sample.of(
        Stream.of(
            "DEL", "RENAME", "LPOP", "SPOP", "HDEL", "HSET", "ZREMRANGEBYRANK", "SET", "XDEL"));
  }

  @ParameterizedTest
  @MethodSource("changingCommands")
  void aCommandOnlySerializesTheElementsItChanges(String command) throws Exception {
    fill(SIZE);
    String digest = send("DEBUG DIGEST");
    SnapshotFile snapshot = SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {});
    switch (command) {
      case "DEL" -> send("DEL list set hash zset timed stream string grown");
      case "RENAME" -> {
        for (String key : new String[] {"list", "set", "hash", "zset", "timed", "stream"}) {
          for (int i = 0; i < 8; i++) {
            send("RENAME " + key + (i == 0 ? "" : i) + " " + key + (i + 1));
          }
        }
        send("HSET hash8 field-1 x");
        send("ZREMRANGEBYRANK zset8 0 -1");
        send("SPOP set8 3000");
        send("LPOP list8 1000");
        send("HDEL timed8 field-1 field-3");
      }
      case "LPOP" -> send("LPOP list 10000");
      case "SPOP" -> send("SPOP set 5999");
      case "HDEL" -> send("HDEL hash field-1 field-2");
      case "HSET" -> send("HSET timed field-1 again field-3 again");
      case "ZREMRANGEBYRANK" -> send("ZREMRANGEBYRANK zset 0 -1");
      case "SET" -> send("SET hash nothing");
      default -> send("XDEL stream 5-1 6-1 7-1");
    }
    try (snapshot) {
      assertHolds(write(snapshot, () -> {}), digest);
    }
  }
}
