package io.miniredis.server.command.server;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.ClientType;
import io.miniredis.server.engine.client.HoldReason;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.pubsub.Mailbox;

/** INFO clients: connected clients. */
final class InfoClients {
  /** A client is active if it has sent something within this time, as in Redis. */
  private static final long ACTIVE_MILLIS = 512;

  private InfoClients() {}

  static void write(InfoText text, Engine engine) {
    long input = 0;
    long output = 0;
    long watching = 0;
    long replicas = 0;
    long active = 0;
    long blocked = engine.blockedClients().waiting() + engine.pausedCommands().held();
    long now = engine.clock().millis();
    for (Session session : engine.sessionRegistry().all()) {
      Transaction transaction = session.transactionIfAny();
      watching += transaction != null && transaction.watching() > 0 ? 1 : 0;
      replicas += session.type() == ClientType.REPLICA ? 1 : 0;
      active += now - session.lastMillis() < ACTIVE_MILLIS ? 1 : 0;
      blocked += waitsInShutdown(session) ? 1 : 0;
      input = Math.max(input, session.clientConnection().inputCapacity());
      output = Math.max(output, session.clientConnection().outputBytes());
    }
    text.section("Clients")
        .put("connected_clients", engine.sessionRegistry().count() - replicas)
        .put("cluster_connections", 0)
        .put("maxclients", engine.config().number(Settings.MAXCLIENTS))
        .put("client_recent_max_input_buffer", input)
        .put("client_recent_max_output_buffer", output)
        .put("blocked_clients", blocked)
        .put("tracking_clients", engine.clientSideCaching().clients())
        .put("pubsub_clients", engine.pubsub().subscribers())
        .put("watching_clients", watching)
        .put("clients_in_timeout_table", engine.blockedClients().limited())
        .put("active_clients", active)
        .put("total_watched_keys", engine.watchedKeys().keys())
        .put("total_blocking_keys", engine.blockedClients().keys())
        .put("total_blocking_keys_on_nokey", engine.blockedClients().keysWakingOnDelete());
  }

  private static boolean waitsInShutdown(Session session) {
    return session.holdReason() == HoldReason.OFFLOADED_WORK
        && session.lastCommand() == Shutdown.SHUTDOWN;
  }

  /** INFO threads: a line for each event loop. A client counts from its first command on. */
  static void writeThreads(InfoText text, Engine engine) {
    long[] clients = new long[engine.dispatchers().size()];
    for (Session session : engine.sessionRegistry().all()) {
      Mailbox mailbox = session.mailbox();
      if (mailbox != null) {
        clients[mailbox.eventLoop]++;
      }
    }
    text.section("Threads");
    for (int i = 0; i < clients.length; i++) {
      CommandStats stats = engine.dispatchers().get(i).state().stats();
      text.put(
          "io_thread_" + i,
          "clients=" + clients[i] + ",reads=" + stats.reads() + ",writes=" + stats.writes());
    }
  }
}
