package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No command changes data before the append-only file can record it. */
class AofStartupTest {
  private static final String LOADING = "-LOADING Redis is loading the dataset in memory";

  private final CrashingDisk disk = new CrashingDisk();
  private final LocalEngine local = new LocalEngine("appendonly yes", "appendfsync always");
  private final Persistence persistence = local.persistenceOn(disk);
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    persistence.end();
    local.close();
  }

  @ParameterizedTest(name = "a snapshot is there: {0}")
  @ValueSource(booleans = {false, true})
  void commandsAreRejectedUntilTheFirstFileExists(boolean hasSnapshot) throws Exception {
    if (hasSnapshot) {
      LocalEngine before = new LocalEngine("save 3600 1");
      Persistence saving = before.persistenceOn(disk);
      saving.start();
      before.client().send("SET before 1");
      assertThat(saving.trySave()).isTrue();
      saving.end();
      before.close();
    }
    Set<String> answers = new ConcurrentSkipListSet<>();
    persistence.prepare();
    disk.hook(() -> {
      answers.add(client.send("SET k v"));
      if (persistence.log().isDurable()) {
        answers.add("durable");
      }
    });
    persistence.start();
    disk.hook(() -> {});
    assertThat(answers).as("while it starts").containsExactly(LOADING);
    assertThat(persistence.log().isDurable()).isTrue();
    assertThat(client.send("EXISTS k before")).isEqualTo(hasSnapshot ? ":1" : ":0");
  }

  @Test
  void aServerEndedDuringItsStartWritesNothing() throws Exception {
    AtomicBoolean first = new AtomicBoolean(true);
    disk.hook(() -> {
      if (first.getAndSet(false)) {
        persistence.end();
      }
    });
    persistence.prepare();
    persistence.start();
    assertThat(persistence.log().isAppending()).isFalse();
    assertThat(client.send("SET k v")).isEqualTo(LOADING);
  }

  /** Otherwise it would truncate, replace or delete files that another server already writes. */
  @Test
  void aServerEndedWhileLoadingKeepsItsLockUntilItIsDone() throws Exception {
    run(disk, "SET k 1");
    persistence.prepare();
    AtomicBoolean first = new AtomicBoolean(true);
    disk.beforeReading(() -> {
      if (first.getAndSet(false)) {
        persistence.end();
        assertThatThrownBy(() -> run(disk, "SET k 2")).hasMessageContaining("is used");
      }
    });
    persistence.start();
    assertThat(first).isFalse();
    run(disk, "SET k 2");
    assertThat(run(disk, "GET k")).isEqualTo("2");
  }

  @Test
  void aServerEndedBeforeLoadingDoesNotLoad() throws Exception {
    run(disk, "SET k 1");
    persistence.prepare();
    persistence.end();
    disk.beforeReading(() -> fail("it reads what is no longer its own"));
    persistence.start();
    assertThat(persistence.log().isAppending()).isFalse();
  }

  /** A later change may have extended the expiry. */
  @Test
  void nothingExpiresBeforeAllChangesAreLoaded() throws Exception {
    long soon = local.clock.millis() + 100;
    run(disk, "SET session:1 a PXAT " + soon, "SET session:2 b PXAT " + soon, "BGREWRITEAOF");
    run(disk, "PERSIST session:1", "PEXPIREAT session:2 " + (soon + 100_000));
    persistence.prepare();
    local.clock.advance(Duration.ofSeconds(1));
    disk.beforeReading(() -> {
      local.engine.serverCron().tick();
      client.send("WATCH session:1 session:2");
    });
    persistence.start();
    assertThat(client.send("MGET session:1 session:2")).isEqualTo("[a b]");
  }

  @Test
  void turningItOffWhileLoadingStillLoadsIt() throws Exception {
    run(disk, "SET k 1");
    persistence.prepare();
    assertThat(client.send("CONFIG SET appendonly no")).isEqualTo("+OK");
    persistence.start();
    assertThat(client.send("GET k")).isEqualTo("1");
    assertThat(persistence.log().isAppending()).isFalse();
  }

  @Test
  void turningItOnWhileLoadingReplacesAStaleFile() throws Exception {
    run(disk, "SET k stale");
    LocalEngine other = new LocalEngine("save 3600 1");
    Persistence starting = other.persistenceOn(disk);
    other.clock.advance(Duration.ofSeconds(1));
    other.client().send("SET k saved");
    starting.trySave();
    other.client().send("DEL k");
    starting.prepare();
    assertThat(other.client().send("CONFIG SET appendonly yes")).isEqualTo("+OK");
    starting.start();
    starting.end();
    other.close();
    assertThat(run(disk, "GET k")).isEqualTo("saved");
  }

  @ParameterizedTest
  @CsvSource({"appendonly no, dump.rdb", "appendonly yes, appendonlydir/appendonly.aof.1.incr.aof"})
  void noClientIsServedAfterAFailedLoad(String setting, String file) throws Exception {
    run(disk, "SET k 1", "SAVE");
    LocalEngine other = new LocalEngine(setting);
    Persistence starting = other.persistenceOn(disk);
    try (Disk.Appender out = disk.append(starting.file().resolveSibling(file))) {
      out.write(ByteBuffer.wrap("damage\r\n".getBytes(StandardCharsets.US_ASCII)));
    }
    starting.prepare();
    assertThatThrownBy(starting::start).isInstanceOf(DataException.class);
    assertThat(other.client().send("GET k")).isEqualTo(LOADING);
    starting.end();
    assertThat(other.client().send("SET k 2")).isEqualTo(LOADING);
    other.close();
  }

  /** Runs commands on a server that uses this disk. Returns the last reply. */
  private static String run(Disk disk, String... commands) throws Exception {
    LocalEngine engine = new LocalEngine("appendonly yes", "appendfsync always");
    Persistence persistence = engine.persistenceOn(disk);
    persistence.prepare();
    persistence.start();
    LocalEngine.Client client = engine.client();
    String reply = "";
    for (String command : commands) {
      reply = client.send(command);
    }
    persistence.end();
    engine.close();
    return reply;
  }
}
