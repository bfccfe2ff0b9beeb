package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flipped bit in the cache of waiting jobs costs a restart, and no job. */
@Tag("slow")
class DamagedCacheTest {
  private static final int JOBS = 200;

  @TempDir Path directory;
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  private MiniRedis start() {
    return MiniRedis.builder()
        .config("dir", directory.toString())
        .config("maxmemory", "4mb")
        .onFailure(() -> hasFailed.set(true))
        .start();
  }

  private static String payload(int job) {
    return job + "x".repeat(16 << 10);
  }

  private void flipABit() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      Path jobs = files.filter(file -> file.toString().endsWith(".jobs")).findAny().orElseThrow();
      try (RandomAccessFile file = new RandomAccessFile(jobs.toFile(), "rw")) {
        file.seek(file.length() / 2);
        int old = file.read();
        file.seek(file.length() / 2);
        file.write(old ^ 1);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q.PEEK q 50 100", "BGREWRITEAOF"})
  void theServerExitsWithoutASnapshotAndItsRestartHasEveryJob(String reader) throws IOException {
    try (MiniRedis server = start();
        TestClient client = new TestClient(server.port())) {
      for (int job = 0; job < JOBS; job++) {
        assertThat(client.send("Q.PUT", "q", payload(job))).doesNotStartWith("-");
      }
      flipABit();

      Throwable _ = catchThrowable(() -> client.send(reader.split(" "))); // it may get no reply

      Await.until("the server has exited", hasFailed::get);
    }
    assertThat(TestLogs.takeErrors()).anyMatch(line -> line.contains("without a final snapshot"));
    assertThat(directory.resolve("dump.rdb")).doesNotExist();

    try (MiniRedis server = start();
        TestClient client = new TestClient(server.port())) {
      for (int job = 0; job < JOBS; job++) {
        assertThat(client.send("Q.GET", "q", "NOWAIT", "LEASE", "0")).contains(payload(job));
      }
    }
  }
}
