package io.miniredis.server.testserver;

import io.miniredis.server.acl.User;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.blocking.EndlessWait;
import io.miniredis.server.persistence.snapshot.DatasetImage;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one server at one moment.
 *
 * @param runId of the server that it comes from
 * @param settings a copy that does not change
 * @param scripts the sources of the cached scripts
 * @param listeners the commands that clients were blocked in without a timeout
 * @param data null in the initial state, whose data comes from the seed files; and in that of a
 *     replica, which gets the data of its master
 */
public record ServerState(
    String runId,
    Config settings,
    List<User> users,
    List<byte[]> scripts,
    Set<EndlessWait> listeners,
    @Nullable DatasetImage data) {

  /** The settings and users of a server that is starting. */
  public static ServerState initial(Engine engine) {
    return new ServerState(
        engine.identity().runId(),
        engine.config().copy(),
        engine.users().save(),
        List.of(),
        Set.of(),
        null);
  }

  /**
   * This initial state of a member, with the ports that it has taken since. It leaves out the
   * settings and users that the member has learned from its group meanwhile.
   */
  public ServerState withPortsOf(Engine engine) {
    Config current = engine.config().copy();
    current.restore(settings, Settings::isShared);
    return new ServerState(runId, current, users, scripts, listeners, data);
  }

  /** Captures the current state. Not for an event loop. */
  static ServerState of(Engine engine, boolean withData, LazyScripting scripting) {
    EngineReset engineReset = new EngineReset(engine);
    return engineReset.readState(() ->
        new ServerState(
            engine.identity().runId(),
            engine.config().copy(),
            engine.users().save(),
            scripting.scripts(),
            engineReset.endlessWaits(),
            withData ? new DatasetImage(engine, scripting) : null));
  }

  public ServerState withoutData() {
    return new ServerState(runId, settings, users, scripts, listeners, null);
  }

  /**
   * Checks that a server can take this state.
   *
   * @throws IllegalArgumentException if it cannot
   */
  void requireFits(Engine engine) {
    int databases = settings.integer(Settings.DATABASES);
    if (databases != engine.dataset().databases()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the snapshot is of a server with %d databases, but this one has %d",
              databases,
              engine.dataset().databases()));
    }
    if (!settings.renamedCommands().equals(engine.config().renamedCommands())) {
      throw new IllegalArgumentException(
          "the snapshot is of a server with different command names (rename-command)");
    }
    if (data != null && data.heapBytes() > engine.memory().hardLimit()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the snapshot's data needs %d bytes of heap, but this server may use %d",
              data.heapBytes(),
              engine.memory().hardLimit()));
    }
  }

  /**
   * Restores settings, users and scripts. All shards are locked.
   *
   * @param withLocation whether ports and files are restored too, on the server that it comes from
   * @param initial the state of that server after its start
   */
  void restoreConfiguration(
      Engine engine, boolean withLocation, LazyScripting scripting, ServerState initial) {
    boolean all = withLocation && runId.equals(engine.identity().runId());
    Predicate<Setting<?>> isMaxClients = Settings.MAXCLIENTS::equals;
    engine.config().restore(settings, isMaxClients.negate().and(s -> all || isPortable(s)));
    try {
      engine.config().restore(settings, isMaxClients);
    } catch (ConfigException e) { // this server has fewer descriptors for clients
      engine.config().restore(initial.settings, isMaxClients);
    }
    engine.users().restore(users).forEach(user -> engine.access().endClientsOf(user, null));
    engine.users().all().forEach(engine.access()::endForbiddenSubscribers);
    scripting.addScripts(scripts);
  }

  /** Whether a setting can change, and concerns neither the server's addresses nor its files. */
  private static boolean isPortable(Setting<?> setting) {
    return setting.mutable()
        && !setting.has(Setting.Trait.PROTECTED)
        && !setting.name().startsWith("tls-")
        && !List.of(Settings.PORT, Settings.BIND, Settings.SAVE, Settings.APPENDONLY)
            .contains(setting);
  }
}
