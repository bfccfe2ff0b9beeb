package io.miniredis.server.testserver;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.testserver.usage.ClientUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * The simulated outages of a single server: it keeps its memory, but has no ports and no clients.
 * Thread-safe.
 */
public final class Outage {
  /** The message for a call that needs a running server. */
  public static final String DOWN = "the server is down: call bringUp() first";

  private final Engine engine;
  private final NetworkServer network;
  private final ClientUsage usage;
  private final ServerReset serverReset;
  private final BooleanSupplier hasStopped;
  private long ended; // the number of past outages; guarded by this
  private boolean discardsAtEnd; // guarded by this

  Outage(
      Engine engine,
      NetworkServer network,
      ClientUsage usage,
      ServerReset serverReset,
      BooleanSupplier hasStopped) {
    this.engine = engine;
    this.network = network;
    this.usage = usage;
    this.serverReset = serverReset;
    this.hasStopped = hasStopped;
  }

  /** Whether the server is down, and can be brought up. */
  public boolean isActive() {
    return !hasStopped.getAsBoolean() && network.isSuspended();
  }

  /** Takes the server down, unless it is down. */
  public synchronized void begin() {
    requireNoMember();
    if (!isActive()) {
      requireRunning();
      usage.assertedAbsence();
      network.suspend();
      serverReset.disconnectClients();
      engine.pausedCommands().begin(Long.MAX_VALUE, false);
    }
  }

  /** Begins an outage that ends by itself, after a real time. */
  synchronized void beginTimed(long millis, boolean discardsData) {
    begin();
    discardsAtEnd = discardsData;
    long outage = ended;
    network.schedule(() -> engine.scheduler().background().execute(() -> expire(outage)), millis);
  }

  private synchronized void expire(long outage) {
    try {
      if (outage == ended) {
        endIfActive();
      }
    } catch (UncheckedIOException e) {
      LoggerFactory.getLogger(Outage.class).error("The outage cannot end: {}", e.getMessage());
    }
  }

  /** Ends an outage as its start has asked for; returns whether there was one. */
  synchronized boolean endIfActive() {
    boolean wasActive = isActive();
    if (wasActive) {
      end(discardsAtEnd);
    }
    return wasActive;
  }

  /** Brings the server up on its old ports, with its data or in its initial state. */
  public synchronized void end(boolean discardsData) {
    requireNoMember();
    if (!isActive()) {
      requireRunning();
      throw new IllegalStateException("the server is running");
    }
    try {
      network.resume(() -> {
        engine.pausedCommands().end();
        serverReset.restart(discardsData);
      });
      ended++;
      discardsAtEnd = false;
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  void requireRunning() {
    if (hasStopped.getAsBoolean()) {
      throw new IllegalStateException("the server is closed");
    }
    if (network.isSuspended()) {
      throw new IllegalStateException(DOWN);
    }
  }

  private void requireNoMember() {
    if (engine.cluster() != null) {
      throw new IllegalStateException(
          "a server with cluster-enabled or cluster-nodes has no outages: stop() it, or use a node"
              + " of MiniRedis.cluster(n) or MiniRedis.replicationGroup(n)");
    }
  }
}
