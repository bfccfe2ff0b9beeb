package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.AppendFsync;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which replies wait for the append-only file, on a disk whose operations a test holds up. */
@Timeout(120)
class AcknowledgedWritesTest {
  private static final Path DIRECTORY = Path.of("data");

  @RegisterExtension final TestServer server = new TestServer();

  private final Gate writes = new Gate();
  private final Gate fsyncs = new Gate();
  private final Gate bases = new Gate();
  private final GatedDisk disk = new GatedDisk();
  private volatile boolean isSaving;
  private AppendOnlyFile aof;
  private TestClient client;
  private TestClient other;

  /** Lets operations pass, wait or fail. */
  private static final class Gate {
    private volatile CountDownLatch opened = new CountDownLatch(0);
    private volatile boolean isWaitedAt;
    private volatile boolean fails;

    void close() {
      isWaitedAt = false;
      opened = new CountDownLatch(1);
    }

    void open() {
      opened.countDown();
    }

    void awaitCaller() {
      Await.until("an operation waits", () -> isWaitedAt);
    }

    void pass() throws IOException {
      CountDownLatch latch = opened;
      isWaitedAt |= latch.getCount() > 0;
      Await.latch(latch);
      if (fails) {
        throw new IOException("No space left on device");
      }
    }
  }

  private final class GatedDisk extends CrashingDisk {
    @Override
    public Appender append(Path file) throws IOException {
      String name = file.getFileName().toString();
      boolean hasChanges = name.contains("changes") || name.contains("incr");
      return new ForwardingAppender(super.append(file)) {
        @Override
        public void write(ByteBuffer bytes) throws IOException {
          if (hasChanges) {
            writes.pass();
          } else if (name.contains("base")) {
            bases.pass();
          }
          super.write(bytes);
        }

        @Override
        public void force() throws IOException {
          if (hasChanges) {
            fsyncs.pass();
          }
          super.force();
        }
      };
    }
  }

  private final class Owner implements AppendOnlyFile.Owner {
    @Override
    public boolean isSaving() {
      return isSaving;
    }

    @Override
    public void failed(IOException e, boolean always) {}
  }

  private AppendOnlyFile fileOf(Engine engine, CrashingDisk on) {
    var snapshots = new AofBaseSnapshots(engine, FunctionStore.NONE, snapshot -> {}, outcome -> {});
    return new AppendOnlyFile(engine, on, snapshots, new Owner(), DIRECTORY);
  }

  @BeforeEach
  void start() throws IOException {
    aof = fileOf(server.engine(), disk);
    aof.startFromScratch();
    client = server.client();
    other = server.client();
  }

  @AfterEach
  void end() {
    for (Gate gate : List.of(writes, fsyncs, bases)) {
      gate.fails = false;
      gate.open();
    }
    aof.end();
  }

  /** Sends commands, separated by semicolons, in one packet. */
  private static void write(TestClient to, String commands) {
    StringBuilder bytes = new StringBuilder();
    for (String command : commands.split("; ", -1)) {
      bytes.append(TestClient.encode(command.split(" ")));
    }
    to.writeRaw(bytes.toString());
  }

  /** Whether a client has no reply, although the loop has served a later read twice. */
  private boolean getsNothing(TestClient waiting) {
    TestClient reader = server.client();
    for (int turn = 0; turn < 2; turn++) {
      assertThat(reader.send("EXISTS", "nothing")).isEqualTo(":0");
    }
    return !waiting.hasInput();
  }

  /** Makes a put wait for its fsync, which then runs until {@link #fsyncs} opens. */
  private void beginFsync() {
    fsyncs.close();
    write(other, "Q.PUT others job");
    fsyncs.awaitCaller();
  }

  /** Runs a command on a server that loads the files as they are, as after kill -9. */
  private String afterKill(String command) throws IOException {
    CrashingDisk copy = new CrashingDisk();
    Path directory = DIRECTORY.resolve("appendonlydir");
    for (String name : disk.list(directory)) {
      try (SeekableByteChannel in = disk.read(directory.resolve(name))) {
        ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
        in.read(bytes);
        copy.append(directory.resolve(name)).write(bytes.flip());
      }
    }
    LocalEngine again = new LocalEngine();
    fileOf(again.engine, copy).load();
    String reply = again.client().send(command);
    again.close();
    return reply;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.PUT jobs second",
        "Q.GET jobs",
        "Q.CANCEL jobs 1",
        "Q.CREATE new",
        "MULTI; SET k v; Q.PUT jobs second; EXEC",
        "EVAL redis.call('Q.PUT','jobs','second') 0",
        "CLIENT REPLY OFF; Q.PUT jobs second; CLIENT REPLY ON",
        "DEL jobs",
        "RENAME jobs other",
        "COPY jobs other",
        "MOVE jobs 1",
        "SET jobs text",
        "PERSIST jobs",
        "EXPIRE jobs 2000",
        "SWAPDB 0 1",
        "FLUSHDB"
      })
  void aWriteToAQueueIsAnsweredAfterItsFsync(String commands) {
    client.pipeline("Q.PUT jobs first", "EXPIRE jobs 1000");
    fsyncs.close();

    write(client, commands);

    fsyncs.awaitCaller();
    assertThat(getsNothing(client)).isTrue();
    fsyncs.open();
    assertThat(client.read()).doesNotStartWith("-").isNotEqualTo("closed");
  }

  @Test
  void aWorkerThatWasBlockedGetsItsJobAfterTheFsync() {
    client.send("Q.CREATE", "others");
    write(client, "Q.GET others");
    Await.until("it is blocked", () -> other.send("INFO", "clients").contains("blocked_clients:1"));

    beginFsync();

    assertThat(getsNothing(client)).isTrue();
    fsyncs.open();
    assertThat(client.read()).contains("job");
  }

  @Test
  void aRepeatedPutWaitsForTheFsyncOfTheFirst() {
    fsyncs.close();
    write(other, "Q.PUT jobs mail ID order-7");
    fsyncs.awaitCaller();

    write(client, "Q.PUT jobs mail ID order-7");

    assertThat(getsNothing(client)).isTrue();
    fsyncs.open();
    assertThat(client.read()).doesNotStartWith("-").isNotEqualTo("closed");
    assertThat(client.send("Q.LEN", "jobs")).isEqualTo(":1");
  }

  @Test
  void aRewriteDoesNotPostponeTheFsyncOfAPut() {
    server.engine().config().put(Settings.NO_APPENDFSYNC_ON_REWRITE, true);
    isSaving = true;

    client.send("Q.PUT", "jobs", "mail");

    assertThat(aof.isDurable(aof.position())).isTrue();
  }

  @Test
  void withAppendfsyncNoAPutIsOnlyWritten() throws IOException {
    client.send("CONFIG", "SET", "appendfsync", "no");
    fsyncs.close();

    client.send("Q.PUT", "jobs", "mail");

    assertThat(afterKill("Q.LEN jobs")).isEqualTo(":1");
  }

  @Test
  void duringAnFsyncAPlainWriteIsWrittenAndAnswered() throws IOException {
    beginFsync();

    assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");

    assertThat(afterKill("GET k")).isEqualTo("v");
    assertThat(other.hasInput()).isFalse();
  }

  @Test
  void ifAnFsyncBlocksWritesTheirRepliesWaitAndReadsGoOn() {
    beginFsync();
    writes.close();

    write(client, "SET k v; GET k");

    writes.awaitCaller();
    assertThat(getsNothing(client)).isTrue();
    writes.open();
    assertThat(client.readMany(2)).containsExactly("+OK", "v");
  }

  @Test
  void aBlockedPopIsAnsweredAfterItsWrite() {
    TestClient pusher = server.client();
    write(client, "BLPOP list 0");
    Await.until("it is blocked", () -> other.send("INFO", "clients").contains("blocked_clients:1"));
    beginFsync();
    writes.close();

    write(pusher, "RPUSH list element");

    writes.awaitCaller();
    assertThat(getsNothing(client)).isTrue();
    writes.open();
    assertThat(client.read()).contains("element");
  }

  @Test
  void aWriteWaitsWhileARewriteCompletesTheFileBeforeIts() throws IOException {
    client.send("SET", "before", "1");
    fsyncs.close();
    bases.close();
    CompletableFuture<Void> rewrite = inBackground(aof::rewrite);
    fsyncs.awaitCaller();

    write(client, "SET k v");

    assertThat(getsNothing(client)).isTrue();
    fsyncs.open();
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(afterKill("MGET before k")).isEqualTo("[1 v]");
    bases.open();
    rewrite.join();
  }

  private interface Job {
    void run() throws IOException;
  }

  private static CompletableFuture<Void> inBackground(Job job) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(() -> {
          try {
            job.run();
            done.complete(null);
          } catch (IOException e) {
            done.completeExceptionally(e);
          }
        });
    return done;
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "Q.PUT k v"})
  void aWriteThatFailsForAMomentIsAnsweredOnceItIsWritten(String command) throws IOException {
    failToWrite(command);

    writes.fails = false;
    aof.tick();

    assertThat(client.read()).doesNotStartWith("-").isNotEqualTo("closed");
    assertThat(afterKill("EXISTS k")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "Q.PUT k v", "MULTI; SET k v; EXEC"})
  void aWriteThatKeepsFailingIsNeverAnswered(String command) {
    failToWrite(command);

    server.skip(Duration.ofSeconds(3));
    aof.tick();

    assertThat(client.readToEnd()).isEmpty();
    assertThat(other.send("EXISTS", "k")).isEqualTo(":1");
    writes.fails = false;
    aof.tick();
    Await.until("it has recovered", () -> aof.failure() == null);
    assertThat(other.send("SET", "later", "v")).isEqualTo("+OK");
  }

  private void failToWrite(String command) {
    writes.fails = true;
    write(client, command);
    Await.until("the failure is noticed", () -> aof.failure() != null);
    assertThat(getsNothing(client)).isTrue();
    assertThat(TestLogs.takeErrors())
        .singleElement()
        .asString()
        .endsWith(
            "Error writing to the AOF file: "
                + DIRECTORY.resolve("appendonlydir")
                + ": No space left on device");
  }

  @Test
  void aPutWhoseFsyncFailsIsNeverAnswered() {
    fsyncs.fails = true;

    write(client, "Q.PUT jobs mail");

    assertThat(client.readToEnd()).isEmpty();
    assertThat(other.send("Q.LEN", "jobs")).isEqualTo(":1");
    assertThat(TestLogs.takeErrors()).hasSize(1);
  }

  private void pass(Duration time) {
    for (long millis = 0; millis < time.toMillis(); millis += 100) {
      server.skip(Duration.ofMillis(100));
      server.advance(Duration.ofMillis(100));
      aof.tick();
      server.tick();
    }
  }

  /** Lets an fsync hang for 10 seconds, at whose beginning a worker extends its lease. */
  private void extendWhileAnFsyncHangs(AppendFsync policy) {
    Config config = server.engine().config();
    config.put(Settings.APPENDFSYNC, AppendFsync.EVERYSEC); // keeps the fsync off the event loop
    beginFsync();
    config.put(Settings.APPENDFSYNC, policy);
    long before = aof.position();
    write(client, "Q.EXTEND jobs 1 6000");
    Await.until("the lease is extended", () -> aof.position() > before);
    pass(Duration.ofSeconds(10));
    fsyncs.open();
    other.read();
    assertThat(client.read()).isEqualTo(":6000");
  }

  @ParameterizedTest
  @EnumSource(names = {"EVERYSEC", "ALWAYS"})
  void aWorkerThatExtendsItsLeaseKeepsItsJobWhileAnFsyncHangs(AppendFsync policy) {
    client.pipeline("Q.PUT jobs mail", "Q.GET jobs LEASE 6000");

    for (int hang = 0; hang < 2; hang++) {
      extendWhileAnFsyncHangs(policy);
      pass(Duration.ofSeconds(2));
      assertThat(other.send("Q.INFO", "jobs")).contains(" leased :1 ");
    }

    pass(Duration.ofSeconds(4));
    assertThat(other.send("Q.INFO", "jobs")).as("without renewals").contains(" leased :0 ");
  }
}
