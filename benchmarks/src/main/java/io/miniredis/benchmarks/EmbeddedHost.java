package io.miniredis.benchmarks;

import io.miniredis.server.MiniRedis;
import java.util.List;

/**
 * Runs an embedded server until the process is killed, for {@code benchmarks/run
 * embedded-throughput}. Of the harness's arguments for a standalone server, it needs only {@code
 * --port N}: an embedded server writes no files.
 */
public final class EmbeddedHost {
  private EmbeddedHost() {}

  public static void main(String[] arguments) throws InterruptedException {
    int port = Integer.parseInt(arguments[List.of(arguments).indexOf("--port") + 1]);
    try (MiniRedis server = MiniRedis.builder().port(port).start()) {
      Thread.currentThread().join();
    }
  }
}
