package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After {@code close()}, the caller may delete the directory, or start another server in it. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FilesAfterCloseTest {
  @TempDir Path directory;
  private MiniRedis server;
  private ServerParts parts;

  @BeforeEach
  void start() {
    server = MiniRedis.builder().config("dir", directory.toString()).config("save", "").start();
    parts = EngineAccess.parts(server);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aClosedServerCreatesRenamesAndDeletesNothing() throws IOException {
    Disk disk = parts.persistence().disk().ownerOnly();
    Path old = Files.createFile(directory.resolve("old"));
    Path fresh = directory.resolve("new");

    server.close();

    assertThatIOException().isThrownBy(() -> disk.append(fresh));
    assertThatIOException().isThrownBy(() -> disk.createDirectory(fresh));
    assertThatIOException().isThrownBy(() -> disk.linkOrCopy(old, fresh));
    assertThatIOException().isThrownBy(() -> disk.rename(old, fresh));
    assertThatIOException().isThrownBy(() -> disk.delete(old));
    assertThat(old).exists();
    assertThat(fresh).doesNotExist();
  }

  @Test
  void aFullSyncGetsNoTemporaryFile() {
    var snapshots = new SyncSnapshots(parts.engine(), parts.scripting(), parts.persistence());

    server.close();

    assertThatIOException().isThrownBy(snapshots::newFile).withMessageContaining("has shut down");
  }

  @Test
  void aTaskThatEndsWithinTheWaitWritesItsFile() {
    CompletableFuture<Boolean> ending = new CompletableFuture<>();
    parts.engine().atEnd(() -> ending.complete(true));
    Path file = directory.resolve("late");
    parts
        .engine()
        .scheduler()
        .background()
        .execute(() -> {
          ending.join();
          try {
            parts.persistence().disk().replace(file, new byte[] {1});
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        });

    server.close();

    assertThat(file).hasSize(1);
  }

  @Test
  void twoTasksThatCloseTheServerDoNotWaitForEachOther() {
    CompletableFuture<Thread> second = new CompletableFuture<>();
    Runnable closeAgain =
        () -> {
          second.complete(Thread.currentThread());
          parts.engine().serverControl().shutDown(List.of("nosave"));
        };
    parts.engine().atEnd(() -> parts.engine().scheduler().background().execute(closeAgain));

    parts.engine().serverControl().fail();

    Await.until("both have returned", () -> !second.join().isAlive());
    assertThat(TestLogs.takeWarnings()).noneMatch(line -> line.contains("without waiting"));
  }
}
