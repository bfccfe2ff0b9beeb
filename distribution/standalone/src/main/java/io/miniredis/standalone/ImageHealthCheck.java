package io.miniredis.standalone;

import io.miniredis.server.config.table.ContainerImage;
import io.miniredis.server.wiring.StartOptions;
import java.util.concurrent.locks.LockSupport;

/**
 * The server's side of the script {@code docker/healthcheck}. The server answers it on a free
 * loopback port, and publishes that port as the name of a thread. The script finds the name in
 * {@code /proc}, so it needs no writable file, no password, and no knowledge of the settings.
 */
final class ImageHealthCheck {
  private ImageHealthCheck() {}

  /** Lets the server answer the health check, if it runs in the image. */
  static StartOptions addTo(StartOptions options) {
    return ContainerImage.isThisProcess()
        ? options.healthChecks(port ->
            Thread.ofPlatform().daemon().name("health:" + port).start(ImageHealthCheck::park))
        : options;
  }

  private static void park() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
  }
}
