package io.miniredis.server.wiring;

import io.miniredis.server.cluster.command.ClusterCommands;
import io.miniredis.server.command.Commands;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.CommandSource;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testserver.TestControls;
import io.miniredis.server.testserver.command.TestingCommands;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Adds the commands of the packages that the core does not know to those of the core. */
public final class AllCommands {
  /** A switch, since a method reference for each package would load its class at the start. */
  private record Source(
      String name, List<String> prefixes, ServerParts server, Supplier<TestControls> testControls)
      implements CommandSource {
    @Override
    public List<CommandDefinition> commands() {
      return switch (name) {
        case "cluster" -> ClusterCommands.all(server);
        case "testserver" -> TestingCommands.all(server, testControls);
        default -> throw new IllegalStateException("no commands in " + name);
      };
    }
  }

  private AllCommands() {}

  /**
   * Gives a server all its commands.
   *
   * @throws IllegalArgumentException if {@code rename-command} is invalid
   */
  public static void define(ServerParts server, Supplier<TestControls> testControls) {
    Commands.define(
        server,
        List.of(
            new Source("cluster", List.of(), server, testControls),
            new Source("testserver", List.of("test."), server, testControls)));
  }

  /** Gives a server without a network all its commands. {@code TEST.*} fails there. */
  public static void define(ServerParts server) {
    define(
        server,
        () -> {
          throw new IllegalStateException("this engine has no network");
        });
  }

  /** The table of a server that never starts, for tools that need names and specifications. */
  public static CommandTable table() {
    return offline(new Config(), HeapLimits.ofHalfTheHeap()).engine().commands();
  }

  /** The parts of a server that has no network and loads no files, for programs that read these. */
  public static ServerParts offline(Config config, HeapLimits heap) {
    int databases = config.isOn(Settings.CLUSTER_ENABLED) ? 1 : config.integer(Settings.DATABASES);
    Engine engine = new Engine(config, Environment.system(), 1, databases, heap, new NoServer());
    ServerParts parts = ServerParts.around(engine, Disk.real());
    define(parts);
    return parts;
  }

  private static final class NoServer implements ServerControl {
    @Override
    public int port() {
      return 0;
    }

    @Override
    public String transport() {
      return "none";
    }

    @Override
    public boolean shutDown(Collection<String> options) {
      return true;
    }

    @Override
    public void fail() {}
  }
}
