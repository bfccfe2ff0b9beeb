package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A failed fsync leaves changes in the page cache that no later fsync writes by itself. */
@Timeout(120)
class FailedFsyncTest {
  private final WatchedDisk disk = new WatchedDisk();

  private static final class WatchedDisk extends CrashingDisk {
    volatile boolean failsFsync;
    volatile long writtenAgain;

    @Override
    public Appender append(Path file) throws IOException {
      return new ForwardingAppender(super.append(file)) {
        @Override
        public void force() throws IOException {
          if (failsFsync) {
            broken(true);
          }
          super.force();
        }
      };
    }

    @Override
    public void writeAgain(Path file, long from, long to) throws IOException {
      writtenAgain += to - from;
      super.writeAgain(file, from, to);
    }
  }

  private static void run(Disk on, Consumer<LocalEngine> work) throws IOException {
    LocalEngine local = new LocalEngine("appendonly yes", "appendfsync always");
    Persistence persistence = local.persistenceOn(on);
    persistence.start();
    work.accept(local);
    persistence.end();
    local.close();
  }

  private static void writeDurably(LocalEngine local, String command) {
    local.client().send(command);
    Await.until("it is durable", () -> local.engine.changeLog().repliesWaitAt() < 0);
  }

  @Test
  void writesAfterARestartSurviveAPowerFailure() throws IOException {
    run(
        disk,
        local -> {
          writeDurably(local, "SET first " + "x".repeat(10_000));
          disk.failsFsync = true;
          local.client().send("SET second 2");
          Await.until("the server is exiting", () -> local.failures() == 1);
        });
    assertThat(TestLogs.takeErrors()).isNotEmpty();
    disk.failsFsync = false;
    disk.broken(false);

    run(disk, local -> writeDurably(local, "SET third 3"));

    assertThat(disk.writtenAgain).as("only what follows the last fsync").isLessThan(1000);
    run(
        disk.image(new Random(1)),
        local -> assertThat(local.client().send("MGET second third")).isEqualTo("[2 3]"));
  }

  @Test
  void nothingIsWrittenAgainAfterACleanStop() throws IOException {
    run(disk, local -> writeDurably(local, "SET first 1"));
    run(disk, local -> assertThat(local.client().send("GET first")).isEqualTo("1"));
    run(disk, local -> assertThat(local.client().send("GET first")).isEqualTo("1"));
    assertThat(disk.writtenAgain).isZero();
  }

  @Test
  void writingARealFileAgainKeepsItsContent(@TempDir Path directory) throws IOException {
    byte[] content = new byte[600_000];
    new Random(1).nextBytes(content);
    Path file = Files.write(directory.resolve("log"), content);
    Disk.real().writeAgain(file, 7, content.length - 7);
    assertThat(file).hasBinaryContent(content);
  }
}
