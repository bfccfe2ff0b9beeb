package io.miniredis.server.engine.spec;

/** The modules of Redis 8. A server lists those whose commands it has. */
public enum RedisModule {
  VECTORSET("vectorset", 1),
  BLOOM("bf", 80800),
  JSON("ReJSON", 80800),
  SEARCH("search", 80800),
  TIMESERIES("timeseries", 80800);

  private final String label;
  private final int version;

  RedisModule(String label, int version) {
    this.label = label;
    this.version = version;
  }

  /** The name in MODULE LIST. */
  public String label() {
    return label;
  }

  /** The version in MODULE LIST: 80800 is 8.8.0. */
  public int version() {
    return version;
  }
}
