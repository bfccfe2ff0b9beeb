package io.miniredis.server.queue.cron;

/** A text that is no {@link CronExpression}. The message continues a sentence about that text. */
public final class InvalidCronException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private InvalidCronException(String problem) {
    super(problem, null, false, false);
  }

  static InvalidCronException expression() {
    return new InvalidCronException(
        "must be five fields of crontab(5), six fields of Spring or a macro such as @hourly, and"
            + " match some date");
  }

  static InvalidCronException zone() {
    return new InvalidCronException("must have a time zone such as Europe/Berlin or +02:00");
  }

  /**
   * A field that cannot be parsed.
   *
   * @param allowed its values, such as {@code 0 to 59}
   */
  static InvalidCronException field(String name, String allowed) {
    return new InvalidCronException(
        "has an invalid " + name + " field: it takes " + allowed + ", and ranges must ascend");
  }
}
