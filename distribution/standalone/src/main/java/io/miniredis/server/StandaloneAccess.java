package io.miniredis.server;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.memory.HeapLimits;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * What the standalone program needs of a server beyond the public API. This class is in the API's
 * package, but not in its jar.
 */
public final class StandaloneAccess {
  private StandaloneAccess() {}

  /**
   * A builder whose server uses and changes this very object.
   *
   * @param onListening runs when the server listens, before it loads its files
   */
  public static MiniRedis.Builder builder(
      Config config, HeapLimits limits, Consumer<MiniRedis> onListening) {
    MiniRedis.Builder builder = MiniRedis.builder().config(config).onListening(onListening);
    builder.heapLimits = limits;
    return builder;
  }

  /** The settings of a builder, which its one server will then use and change. */
  public static Config config(MiniRedis.Builder builder) {
    builder.ownConfig = false;
    return builder.settings;
  }

  /**
   * Shuts the server down as a signal does.
   *
   * @param options the words of {@code shutdown-on-sigterm} or {@code shutdown-on-sigint}
   * @return false if the server runs on
   */
  public static boolean shutDown(MiniRedis server, Collection<String> options) {
    return EmbeddedServer.of(server).shutDown(options);
  }

  /** Sets {@code process_supervised} of INFO. */
  public static void supervisor(MiniRedis server, String name) {
    EmbeddedServer.of(server).engine().identity().supervisor(name);
  }

  /** Whether the settings describe a member of a replication group or a cluster. */
  public static boolean isMember(Config config) {
    return ClusterBootstrap.isWanted(config);
  }

  /** The Netty transport: epoll or nio. */
  public static String transport(MiniRedis server) {
    return EmbeddedServer.of(server).transport();
  }

  /** The number of threads that run commands. */
  public static int eventLoops(MiniRedis server) {
    return EmbeddedServer.of(server).eventLoops();
  }
}
