package io.miniredis.console.http;

/** Ends a request with a status code, and a message for the user. */
public final class Refusal extends RuntimeException {
  private final int status;
  private final boolean mayHaveRun;

  public Refusal(int status, String message) {
    this(status, message, false);
  }

  private Refusal(int status, String message, boolean mayHaveRun) {
    super(message, null, false, false);
    this.status = status;
    this.mayHaveRun = mayHaveRun;
  }

  /** The same refusal, for a request whose commands may have run nevertheless. */
  public Refusal withUnknownOutcome() {
    return new Refusal(status, String.valueOf(getMessage()), true);
  }

  public int status() {
    return status;
  }

  boolean mayHaveRun() {
    return mayHaveRun;
  }
}
