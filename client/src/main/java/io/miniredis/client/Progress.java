package io.miniredis.client;

import io.miniredis.client.internal.Fields;

/**
 * The progress that a consumer has reported with {@link Queue#progress}. A further delivery of the
 * job begins at 0 again.
 */
public final class Progress extends Reply {

  Progress(Fields fields) {
    super(fields);
  }

  /** From 0 to 100. */
  public int percent() {
    return (int) fields.number("progress");
  }

  /** Empty if there was none. */
  public String message() {
    return fields.text("progress-message");
  }

  /** The number of changes so far. */
  public long reports() {
    return fields.number("progress-reports");
  }
}
