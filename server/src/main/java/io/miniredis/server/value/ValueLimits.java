package io.miniredis.server.value;

/**
 * The limits of the compact encodings, from one server's configuration. The fields are volatile: a
 * change applies from the next command on.
 */
public final class ValueLimits {
  public volatile int hashMaxListpackEntries = 128;
  public volatile int hashMaxListpackValue = 64;
  public volatile int setMaxIntsetEntries = 512;
  public volatile int setMaxListpackEntries = 128;
  public volatile int setMaxListpackValue = 64;
  public volatile int zsetMaxListpackEntries = 128;
  public volatile int zsetMaxListpackValue = 64;

  /**
   * As in redis.conf: a positive number is elements per node, -1 to -5 are 4, 8, 16, 32, 64 KiB per
   * node.
   */
  public volatile int listMaxListpackSize = -2;

  public volatile int listCompressDepth;

  /** Maximum bytes of a stream's block; 0 means no limit. */
  public volatile long streamNodeMaxBytes = 4096;

  /** Maximum entries of a stream's block; 0 means no limit. */
  public volatile long streamNodeMaxEntries = 100;

  /** Seconds for which a stream remembers a producer's message by default. */
  public volatile int streamIdmpDuration = 100;

  /** Messages per producer that a stream remembers by default. */
  public volatile int streamIdmpMaxSize = 100;
}
