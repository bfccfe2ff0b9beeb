package io.miniredis.client;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Collects what is logged until it is closed: slf4j-simple writes to the current standard error.
 */
final class Logs implements AutoCloseable {
  private final PrintStream original = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  Logs() {
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
  }

  String text() {
    return log.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    System.setErr(original);
  }
}
