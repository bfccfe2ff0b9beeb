package io.miniredis.server.config.type;

/** The limits of unread output, per client class, at which a client is disconnected. */
public record OutputBufferLimits(Limit normal, Limit replica, Limit pubsub) {
  /**
   * The limit of one class.
   *
   * @param hard bytes at which a client is disconnected at once; 0 means no limit
   * @param soft bytes at which a client is disconnected after {@code softSeconds}
   * @param softSeconds 0 with a {@code soft} of 0 means no limit
   */
  public record Limit(long hard, long soft, int softSeconds) {
    @Override
    public String toString() {
      return hard + " " + soft + " " + softSeconds;
    }
  }

  public static final OutputBufferLimits DEFAULT =
      new OutputBufferLimits(
          new Limit(0, 0, 0),
          new Limit(256L << 20, 64L << 20, 60),
          new Limit(32L << 20, 8L << 20, 60));
}
