package io.miniredis.server;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import java.util.Collection;
import java.util.function.Consumer;

/** Access to the internals of a server, for tests in other packages. */
public final class EngineAccess {
  private EngineAccess() {}

  /** A builder with all these settings. */
  public static MiniRedis.Builder builder(Config config) {
    return new MiniRedis.Builder(StartOptions.of(config));
  }

  /** Gives the builder's servers other timers and background threads. */
  public static <B extends ServerOptions<B>> B scheduler(B builder, Scheduler scheduler) {
    builder.options.changeEnvironment(environment -> environment.withScheduler(scheduler));
    return builder;
  }

  public static Engine of(MiniRedis server) {
    return EmbeddedServer.of(server).engine();
  }

  public static ServerParts parts(MiniRedis server) {
    return EmbeddedServer.of(server).parts();
  }

  public static NetworkServer network(MiniRedis server) {
    return EmbeddedServer.of(server).network();
  }

  /** Adds an action that runs when the server listens, before it loads its files. */
  public static MiniRedis.Builder onListening(MiniRedis.Builder builder, Consumer<Server> action) {
    builder.options.onListening(action);
    return builder;
  }

  /** Shuts the server down as a signal does; false if it runs on. */
  public static boolean shutDown(MiniRedis server, Collection<String> options) {
    return EmbeddedServer.of(server).shutDown(options);
  }
}
