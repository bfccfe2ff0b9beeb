package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Closes the connections of a node that has stopped leading. Most clients look for the leader only
 * when they connect. The caller holds the locks of all shards.
 *
 * <p>A client that reconnects during the election may be sent here again. So the connections are
 * closed when the election has ended, before their waiting commands get an error; and also at once,
 * unless the node has handed over.
 */
public final class FormerLeader {
  private final SessionRegistry sessions;
  private final Set<Session> spared = ConcurrentHashMap.newKeySet();
  private volatile boolean hasClients;

  public FormerLeader(SessionRegistry sessions) {
    this.sessions = sessions;
  }

  public void stoppedLeading(boolean handedOver) {
    hasClients = true;
    if (!handedOver) {
      dismissClients();
    }
  }

  /** A leader is known, or waiting for one is of no use. */
  public void electionEnded() {
    if (hasClients) {
      dismissClients();
      hasClients = false;
    }
  }

  /** Whether connections are still to be closed at the end of the election. This needs no lock. */
  public boolean hasClients() {
    return hasClients;
  }

  /**
   * Runs a client's command that may cause a handover, and keeps its connection for the reply. This
   * needs no lock.
   */
  public CompletableFuture<Void> spareDuring(
      Session session, Supplier<CompletableFuture<Void>> command) {
    spared.add(session);
    return Futures.attempt(command).whenComplete((done, failure) -> spared.remove(session));
  }

  private void dismissClients() {
    for (Session session : sessions.all()) {
      if (!spared.contains(session)) {
        session.dismiss();
      }
    }
  }
}
