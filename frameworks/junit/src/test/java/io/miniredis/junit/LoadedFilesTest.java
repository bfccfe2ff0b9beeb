package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Loads an RDB file, then a text file of commands. */
class LoadedFilesTest {
  private static final Path SNAPSHOT = snapshot();

  @RegisterExtension
  static final MiniRedisExtension redis =
      MiniRedisExtension.builder().load(SNAPSHOT).load("classpath:seed.redis").build();

  private static Path snapshot() {
    try {
      Path directory = Files.createTempDirectory("mini-redis-junit");
      try (MiniRedis server =
          MiniRedis.builder().config("dir", directory.toString()).config("save", "").start()) {
        RespClient.say(server, "ZADD scores 1 Ada 2 Grace");
        RespClient.say(server, "SAVE");
      }
      return directory.resolve("dump.rdb");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterAll
  static void delete() throws IOException {
    Files.delete(SNAPSHOT);
    Files.delete(SNAPSHOT.getParent());
  }

  @RepeatedTest(2)
  void areThereBeforeEachTest() {
    assertThat(RespClient.say(redis.server(), "DBSIZE")).isEqualTo(":3");
    assertThat(RespClient.say(redis.server(), "ZSCORE scores Grace")).isEqualTo("2");
    assertThat(RespClient.say(redis.server(), "FLUSHALL")).isEqualTo("+OK");
  }
}
