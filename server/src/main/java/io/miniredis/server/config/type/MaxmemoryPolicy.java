package io.miniredis.server.config.type;

/** Which keys are evicted when {@code maxmemory} is reached. */
public enum MaxmemoryPolicy {
  VOLATILE_LRU,
  VOLATILE_LFU,
  VOLATILE_RANDOM,
  VOLATILE_TTL,
  VOLATILE_LRM,
  ALLKEYS_LRU,
  ALLKEYS_LFU,
  ALLKEYS_RANDOM,
  ALLKEYS_LRM,
  NOEVICTION;

  /** Whether the policy is LFU. */
  public boolean leastFrequent() {
    return this == VOLATILE_LFU || this == ALLKEYS_LFU;
  }

  /** Whether the policy evicts by idle time: LRU or LRM. */
  public boolean leastRecent() {
    return this == VOLATILE_LRU || this == ALLKEYS_LRU || leastRecentlyModified();
  }

  /** Whether the policy is LRM: as LRU, but reads do not count. */
  public boolean leastRecentlyModified() {
    return this == VOLATILE_LRM || this == ALLKEYS_LRM;
  }

  /** Whether the policy evicts only keys that have an expiry. */
  public boolean isVolatile() {
    return name().startsWith("VOLATILE");
  }
}
