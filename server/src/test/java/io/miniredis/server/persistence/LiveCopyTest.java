package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.persistence.disk.Prewriter;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis's backup procedure: turn rewrites off, and copy {@code appendonlydir} at any pace. */
@Tag("slow")
class LiveCopyTest {
  private static final String CHANGES = "appendonly.aof.1.incr.aof";

  @TempDir Path directory;
  @TempDir Path copy;

  @AfterEach
  void forgetWarnings() {
    TestLogs.takeWarnings();
  }

  private static void put(TestClient client, int jobs) {
    for (int i = 0; i < jobs; i++) {
      assertThat(client.send("Q.PUT", "q", "job")).doesNotStartWith("-");
    }
  }

  private static boolean hasZeros(Path file) {
    try (SeekableByteChannel in = Files.newByteChannel(file)) {
      return Prewriter.sizeWithoutZeros(in) < in.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aSlowCopyStartsWithAPrefixOfTheWrites() throws IOException {
    Path from = directory.resolve("appendonlydir");
    Path to = Files.createDirectory(copy.resolve("appendonlydir"));
    try (MiniRedis server = MiniRedis.builder().config("dir", directory.toString()).start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      put(client, 100);
      assertThat(hasZeros(from.resolve(CHANGES))).isTrue();
      client.send("CONFIG", "SET", "auto-aof-rewrite-percentage", "0");
      Await.until("the zeros are gone", () -> !hasZeros(from.resolve(CHANGES)));

      try (InputStream in = Files.newInputStream(from.resolve(CHANGES));
          var out = Files.newOutputStream(to.resolve(CHANGES))) {
        for (int block = 0; block < 3; block++) {
          out.write(in.readNBytes(32 << 10));
          put(client, 300);
        }
      }
      client.pipeline("SAVE", "FLUSHALL");
      for (String name : List.of("appendonly.aof.manifest", "appendonly.aof.1.base.rdb")) {
        Files.copy(from.resolve(name), to.resolve(name));
      }
    }
    try (MiniRedis server = MiniRedis.builder().config("dir", copy.toString()).start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      long next = Long.parseLong(client.send("Q.PUT", "q", "job"));
      assertThat(next).isBetween(101L, 1001L);
    }
  }
}
