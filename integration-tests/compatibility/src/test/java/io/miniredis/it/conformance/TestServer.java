package io.miniredis.it.conformance;

import io.miniredis.server.ServerClock;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A running server: ours or a real one. */
interface TestServer extends AutoCloseable {
  int port();

  @Override
  void close();

  /** The clock of the server, if a test can control it. */
  default Optional<ServerClock> clock() {
    return Optional.empty();
  }

  /** How long to wait for a reply. */
  default int timeoutMillis() {
    return RawConnection.REPLY_TIMEOUT_MS;
  }

  /** The Redis version from INFO, {@code 7.0.15}. */
  default String version() throws IOException {
    try (RawConnection rawConnection = new RawConnection(port())) {
      String info = rawConnection.call("INFO", "server").reply().string();
      Matcher version = Pattern.compile("redis_version:([\\d.]+)").matcher(info);
      if (!version.find()) {
        throw new IOException("INFO names no redis_version: " + info);
      }
      return version.group(1);
    }
  }
}
