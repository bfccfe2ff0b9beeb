package io.miniredis.it.conformance;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerClock;
import io.miniredis.server.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Our server, embedded, with the settings of {@link RealRedis} and its own directory. */
record OurServer(MiniRedis server) implements TestServer {
  static OurServer start(MiniRedis.Builder builder) {
    return new OurServer(configure(builder).start());
  }

  static <B extends ServerOptions<B>> B configure(B builder) {
    return builder
        .config("dir", directory().toString())
        .config("save", "")
        .config("enable-debug-command", "yes")
        .config("enable-module-command", "yes");
  }

  private static Path directory() {
    try {
      Path directory = Files.createTempDirectory("conformance-ours");
      directory.toFile().deleteOnExit();
      directory.resolve("dump.rdb").toFile().deleteOnExit();
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public Optional<ServerClock> clock() {
    return Optional.of(server.clock());
  }

  /** Newer than any Redis: our server has the behaviour of every version that a case names. */
  @Override
  public String version() {
    return Integer.toString(Integer.MAX_VALUE);
  }

  @Override
  public void close() {
    server.close();
  }
}
