package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk without room loses no acknowledged write. */
class FullDiskTest {
  private static final String FULL = "-MISCONF Errors writing to the AOF file: No space left";

  private final SmallDisk disk = new SmallDisk();
  private final LocalEngine local = new LocalEngine("appendonly yes", "appendfsync no", "save ");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);
  private final Path directory = persistence.file().resolveSibling("appendonlydir");

  /** Writes as much as fits. Deleted files give their room back. */
  private final class SmallDisk extends CrashingDisk {
    private volatile long capacity = Long.MAX_VALUE;
    private volatile String broken = "(no file)";

    long used() {
      long used = 0;
      for (String name : list(directory)) {
        try {
          used += read(directory.resolve(name)).size();
        } catch (IOException e) {
          // deleted meanwhile
        }
      }
      return used;
    }

    @Override
    public Appender append(Path file) throws IOException {
      return new ForwardingAppender(super.append(file)) {
        @Override
        public void write(ByteBuffer bytes) throws IOException {
          long room = file.endsWith(broken) ? 0 : capacity - used();
          int fits = Math.clamp(room, 0, bytes.remaining());
          super.write(bytes.slice(bytes.position(), fits));
          if (bytes.position(bytes.position() + fits).hasRemaining()) {
            throw new IOException("No space left on device");
          }
        }
      };
    }
  }

  @AfterEach
  void close() {
    persistence.end();
    local.close();
    TestLogs.takeErrors(); // the full disk
  }

  /** Runs a command as a connection does, which writes the changes before it replies. */
  private String send(String command) {
    String reply = client.send(command);
    Durability durability = local.engine.durability();
    long position = durability.position();
    Await.until(
        "it is written, or cannot be",
        () -> durability.tryToReach(Need.WRITE, position) || client.send("PING").startsWith(FULL));
    return reply;
  }

  /**
   * Starts with data for which no second base fits, and leaves room for the given number of bytes.
   */
  private void startWithRoom(int bytes) throws IOException {
    persistence.start();
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      send("SET key" + i + " " + Long.toHexString(random.nextLong()));
    }
    persistence.log().flush();
    disk.capacity = disk.used() + bytes;
  }

  private void awaitWritesAccepted() {
    Await.until(
        "writes are accepted",
        () -> {
          local.engine.serverCron().tick();
          return !persistence.info().isRewriting() && send("DEL nothing").equals(":0");
        });
  }

  /** Starts another server from the files as they are, as after kill -9, and runs a command. */
  private String afterKill(String command) throws IOException {
    CrashingDisk files = new CrashingDisk();
    for (String name : disk.list(directory)) {
      var in = disk.read(directory.resolve(name));
      ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
      in.read(bytes);
      files.append(directory.resolve(name)).write(bytes.flip());
    }
    LocalEngine again = new LocalEngine("appendonly yes", "save ");
    Persistence loaded = again.persistenceOn(files);
    loaded.start();
    String reply = again.client().send(command);
    loaded.end();
    again.close();
    return reply;
  }

  @Test
  void noWriteIsAcceptedAfterTheOneThatFailed() throws IOException {
    startWithRoom(10);
    send("SET a 1");
    assertThat(Replies.mayLeave(local.engine, Need.WRITE)).isFalse();
    assertThat(send("SET b 2")).startsWith(FULL);
    assertThat(send("DEBUG LOADAOF")).startsWith("-ERR");
    assertThat(send("GET a")).isEqualTo("1");
    assertThat(afterKill("DBSIZE")).isEqualTo(":200");
  }

  @Test
  void repliesStopWaitingAsSoonAsTheFileIsTurnedOff() throws IOException {
    startWithRoom(10);
    send("SET a 1");

    client.send("CONFIG SET appendonly no");

    assertThat(Replies.mayLeave(local.engine, Need.FSYNC)).isTrue();
  }

  /** The write stops before and in the header, in and after the command, and in its checksum. */
  @ParameterizedTest
  @ValueSource(ints = {0, 10, 27, 39, 42})
  void aFailedWriteIsContinuedWhenItFits(int room) throws IOException {
    startWithRoom(room);
    send("SET a 1");
    assertThat(send("SET b 2")).startsWith(FULL);
    disk.capacity += 600;
    awaitWritesAccepted();
    assertThat(afterKill("GET a")).isEqualTo("1");
  }

  @Test
  void aFailedWriteIsTriedAgainAtTheEnd() throws IOException {
    startWithRoom(10);
    send("SET a 1");
    disk.capacity += 100;
    assertThat(persistence.end()).isTrue();
    assertThat(afterKill("GET a")).isEqualTo("1");
  }

  @Test
  void aFailedRewriteGivesItsRoomBack() throws IOException {
    startWithRoom(1000);
    send("BGREWRITEAOF");
    Await.until("the rewrite has failed", () -> !persistence.info().isRewriting());
    assertThat(send("INFO persistence")).contains("aof_last_bgrewrite_status:err");
    assertThat(disk.list(directory)).noneMatch(name -> name.endsWith("-base"));
    awaitWritesAccepted();
    assertThat(send("SET a 1")).isEqualTo("+OK");
    persistence.log().flush();
    assertThat(afterKill("GET a")).isEqualTo("1");
  }

  @Test
  void aNewBaseReplacesAFileThatTakesNoMore() throws IOException {
    startWithRoom(1 << 20);
    disk.broken = "temp-appendonly.aof-changes"; // the name under which the first one was opened
    send("INCR a");
    assertThat(send("INCR a")).startsWith(FULL);
    awaitWritesAccepted();
    send("INCR a");
    persistence.log().flush();
    assertThat(afterKill("GET a")).isEqualTo("2");
  }

  @Test
  void aServerStartsOnAFullDisk() throws IOException {
    startWithRoom(39); // for the header and the command, but not for its checksum
    send("SET a 1");
    assertThat(persistence.end()).isFalse();
    LocalEngine again = new LocalEngine("appendonly yes", "save ");
    Persistence loaded = again.persistenceOn(disk);
    loaded.start();
    assertThat(again.client().send("DBSIZE")).as("all that is verified").isEqualTo(":200");
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("could not be kept"));
    disk.capacity += 100;
    assertThat(again.client().send("SET a 1")).isEqualTo("+OK");
    assertThat(loaded.end()).isTrue();
    again.close();
    assertThat(afterKill("GET a")).isEqualTo("1");
  }
}
