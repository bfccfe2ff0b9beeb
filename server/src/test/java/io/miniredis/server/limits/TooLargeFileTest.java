package io.miniredis.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file loads up to the hard limit of the heap. Beyond it, one line names the setting. */
class TooLargeFileTest {
  private static final int KEYS = 900; // of 10 KB

  @TempDir private Path directory;

  private MiniRedis start(String appendonly, int megabytes) {
    return MiniRedis.builder()
        .withoutPort()
        .heapLimit(megabytes << 20)
        .config("io-threads", "1")
        .config("dir", directory.toString())
        .config("save", "3600 1")
        .config("appendonly", appendonly)
        .start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  @Tag("slow")
  void theHardLimitDecides(String appendonly) {
    try (MiniRedis server = start(appendonly, 32)) {
      for (int i = 0; i < KEYS; i++) {
        server.execute("SET", "key:" + i, "v".repeat(10_000));
      }
    }

    assertThatThrownBy(() -> start(appendonly, 8).close())
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(
            "its data needs more than the 8 MiB of heap that this server may use;"
                + " raise MiniRedis.Builder.heapLimit")
        .hasMessageNotContainingAny("\n", "check-aof");
    try (MiniRedis server = start(appendonly, 10)) { // whose commands may add 7.5 MiB only
      assertThat(server.execute("DBSIZE").number()).isEqualTo(KEYS);
    }
  }
}
