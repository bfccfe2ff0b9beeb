package io.miniredis.server.engine.stats;

import java.lang.module.ModuleDescriptor;

/** Which Mini-Redis this is; which Redis it is like, says {@link RedisVersion}. */
public final class MiniRedisVersion {
  private MiniRedisVersion() {}

  /** The version of this build, or {@code development} where it runs from classes. */
  public static String own() {
    ModuleDescriptor module = MiniRedisVersion.class.getModule().getDescriptor();
    String version = // the packages of a named module know no manifest
        module == null
            ? MiniRedisVersion.class.getPackage().getImplementationVersion()
            : module.rawVersion().orElse(null);
    return version == null ? "development" : version;
  }
}
