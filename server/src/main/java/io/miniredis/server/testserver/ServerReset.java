package io.miniredis.server.testserver;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ReplicatedConfig;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.persistence.AofReplacement;
import io.miniredis.server.persistence.DataReplacer;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.snapshot.DatasetImage;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.scripting.LazyScripting;

/** Returns a server to an earlier state, between tests. */
final class ServerReset {
  private final Engine engine;
  private final EngineReset engineReset;
  private final ClockAdvancer time;
  private final Runnable awaitQuiescence;
  private final EmbeddedCommands commands;
  private final ServerState initial;
  private final Persistence persistence;
  private final LazyScripting scripting;
  private final CurrentMode cluster;
  private final Replication replication;

  /**
   * @param awaitQuiescence returns when the event loops are idle
   */
  ServerReset(
      ServerParts parts,
      ServerState initial,
      ClockAdvancer time,
      Runnable awaitQuiescence,
      EmbeddedCommands commands) {
    replication = parts.replication();
    persistence = parts.persistence();
    scripting = parts.scripting();
    cluster = parts.cluster();
    engine = parts.engine();
    this.time = time;
    this.awaitQuiescence = awaitQuiescence;
    this.commands = commands;
    engineReset = new EngineReset(engine);
    this.initial = initial;
  }

  /**
   * Returns to the state after the server's start. A follower gets the removal of the data from its
   * log: one of its own would also take what the leader has written since.
   */
  void reset(ConnectionPolicy connections) {
    boolean isFollower =
        cluster.get().hasLog() && engine.conditions().has(ServerConditions.REPLICA);
    AofReplacement replacement =
        change(connections, initial, isFollower ? () -> {} : this::removeData);
    commands.seed();
    finish();
    replacement.requireWritten();
  }

  /** Returns to a state. The data stays as it is if the state has none. */
  void restore(ConnectionPolicy connections, ServerState state) {
    DatasetImage data = state.data();
    AofReplacement replacement =
        change(connections, state, data == null ? () -> {} : () -> restoreData(data));
    engine.extensions().rebuilt().join();
    finish();
    replacement.requireWritten();
  }

  /**
   * Loses the state that a restart loses, on a server without clients: cached scripts and
   * statistics; and perhaps data, and changes of settings and users.
   */
  void restart(boolean discardsData) {
    if (discardsData) {
      replaceState(
          initial,
          () -> {
            initial.restoreConfiguration(engine, false, scripting, initial);
            removeData();
          });
      commands.seed();
    }
    engine.shards().exclusively(() -> scripting.clearScripts());
    finish();
  }

  /** Ends the running script, and closes all connections. */
  void disconnectClients() {
    interruptibly(() -> endClientWork(ConnectionPolicy.CLOSE));
  }

  private AofReplacement change(
      ConnectionPolicy connections, ServerState state, Runnable dataChange) {
    engineReset.check();
    interruptibly(() -> endClientWork(connections));
    ReplicatedConfig group = cluster.get().replicatedConfig();
    if (group != null) {
      group.replace(state.users(), state.settings());
    }
    time.restore();
    AofReplacement replacement =
        replaceState(
            state,
            () -> {
              if (connections != ConnectionPolicy.KEEP) {
                scripting.clearScripts(); // clients that stay as they are still know the SHA-1s
              }
              // First, since limits decide the encodings.
              state.restoreConfiguration(engine, true, scripting, initial);
              dataChange.run();
            });
    interruptibly(() -> engineReset.renewSessions(connections == ConnectionPolicy.RESET));
    return replacement;
  }

  private void endClientWork(ConnectionPolicy connections) throws InterruptedException {
    engineReset.endScript();
    awaitQuiescence.run();
    if (connections == ConnectionPolicy.CLOSE) {
      engineReset.closeAll();
    } else {
      engineReset.closeLaggingClients();
    }
  }

  /**
   * Runs on the event loop, as CONFIG SET does: restoring the port may need the loop while the
   * shards are locked.
   */
  private AofReplacement replaceState(ServerState state, Runnable change) {
    try (AofReplacement replacement = persistence.beginReplacement()) {
      while (!commands.await(() -> replaceUnlessBusy(state, () -> replacement.run(change)))) {
        engineReset.endScript();
      }
      persistence.backups().awaitInvalidated();
      awaitQuiescence.run();
      return replacement;
    }
  }

  /**
   * The loop also runs tasks in the middle of a slow script, which a client may have begun since.
   */
  private boolean replaceUnlessBusy(ServerState state, Runnable change) {
    if (engine.busy().isOn()) {
      return false;
    }
    engineReset.replaceState(
        state.listeners(),
        () -> {
          replication.dataReplaced();
          scripting.resetState();
          change.run();
        });
    return true;
  }

  private void removeData() {
    replaceData(() -> {});
  }

  private void replaceData(Runnable load) {
    persistence
        .replacer()
        .replace(
            DataReplacer.Source.RESET,
            () -> {
              engineReset.logRemoval();
              load.run();
            });
  }

  private void restoreData(DatasetImage data) {
    replaceData(() -> data.load(engine, scripting));
    if (cluster.get().hasLog()) { // a second image, since it has the shifted times
      engine.changeLog().unit().clear(); // keys of the old data may have expired on the way
      cluster.get().replicateDataset(new DatasetImage(engine, scripting).rdb());
    }
  }

  private void finish() {
    engineReset.resetStats();
    awaitQuiescence.run();
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private static void interruptibly(Step step) {
    try {
      step.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the server's clients", e);
    }
  }
}
