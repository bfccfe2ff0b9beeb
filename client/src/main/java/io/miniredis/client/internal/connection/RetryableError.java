package io.miniredis.client.internal.connection;

import io.miniredis.client.internal.StableErrors;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An error reply after which a command is sent again: later, or to another node. */
public record RetryableError(String code, String message) {
  private static final Set<String> CODES =
      Set.of("MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "READONLY", "MASTERDOWN", "LOADING");

  /** The error codes of a server that is the right one, but temporarily cannot write. */
  private static final Set<String> CANNOT_WRITE_CODES = Set.of("BUSY", "MISCONF", "NOREPLICAS");

  /**
   * Parses an error reply. Returns null unless the command should be retried.
   *
   * @param retryUntilAnswered whether to retry also while the server cannot write
   */
  public static @Nullable RetryableError of(String error, boolean retryUntilAnswered) {
    String code = error.split(" ", 2)[0];
    return CODES.contains(code) || (retryUntilAnswered && CANNOT_WRITE_CODES.contains(code))
        ? new RetryableError(code, error)
        : null;
  }

  /**
   * Parses an OOM error reply as retryable, so that the command can be retried. Returns null for
   * any other error.
   */
  static @Nullable RetryableError ofFullServer(String error) {
    return error.startsWith("OOM ") ? new RetryableError("OOM", error) : null;
  }

  boolean isForMemory() {
    return code.equals("OOM");
  }

  boolean isRedirection() {
    return code.equals("MOVED") || code.equals("ASK");
  }

  /**
   * Whether the error is READONLY, MASTERDOWN or CLUSTERDOWN. Reconnecting to the same host name
   * may then reach another server that accepts the command.
   */
  boolean suggestsAnotherServer() {
    return code.equals("READONLY") || code.equals("MASTERDOWN") || code.equals("CLUSTERDOWN");
  }

  /**
   * Whether the command may have taken effect despite the error, as when a leader is deposed before
   * its commit.
   */
  boolean mayHaveRun() {
    return message.endsWith(StableErrors.OUTCOME_UNKNOWN);
  }

  /** The slot of {@code MOVED 3999 host:6381}. */
  int slot() {
    return Integer.parseInt(message.split(" ", 3)[1]);
  }

  /** The node that MOVED or ASK names. */
  Node target(Node sender) {
    String address = message.split(" ", 3)[2];
    int colon = address.lastIndexOf(':');
    return sender.named(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }
}
