package io.miniredis.it.fuzzers;

/** A fault of the server that an input has caused. */
final class Finding extends AssertionError {

  private static final int MAX_SIGNATURE = 120;

  /** Jazzer tells findings apart by their stack traces, so the message takes their place. */
  Finding(String message) {
    super(message);
    String signature = message.substring(0, Math.min(MAX_SIGNATURE, message.length()));
    setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("Finding", signature.replaceAll("[^A-Za-z]+", "_"), null, -1)
        });
  }
}
