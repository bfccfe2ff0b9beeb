package io.miniredis.server.value.cache;

/** The {@link DiskCache} has lost data, which only a restart can get back from the log. */
public final class DamagedCacheException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  DamagedCacheException(String problem) {
    super(problem);
  }
}
