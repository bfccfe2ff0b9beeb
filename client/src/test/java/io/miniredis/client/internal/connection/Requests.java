package io.miniredis.client.internal.connection;

/** Shows the tests of higher layers what a request would send. */
public final class Requests {
  private Requests() {}

  public static String argumentsOf(Request<?> request) {
    return request.arguments.toCommandString();
  }
}
