package io.miniredis.server.config.table;

/** Tells whether the server runs in the project's container image. */
public final class ContainerImage {
  private ContainerImage() {}

  /** Reads the system property that {@code bin/mini-redis} sets in the image. */
  public static boolean isThisProcess() {
    return Boolean.getBoolean("mini-redis.image");
  }
}
