package io.miniredis.server;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.memory.HeapLimits;

/**
 * Passes the settings of the standalone program to a server. They are an internal type, so the
 * public builder does not take them; this class is in its package, but not in its jar.
 */
public final class StandaloneBuilder {
  private StandaloneBuilder() {}

  /** A builder whose server uses and changes this very object. */
  public static MiniRedis.Builder of(Config config, HeapLimits limits) {
    return MiniRedis.builder().config(config).heapLimits(limits);
  }
}
