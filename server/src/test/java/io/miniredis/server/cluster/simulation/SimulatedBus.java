package io.miniredis.server.cluster.simulation;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.LocalConnectException;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.spec.CommandError;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The bus of one node. A request or its response may be lost, which the sender sees as a timeout.
 */
final class SimulatedBus implements ClusterBus {
  private static final int TIMEOUT_MILLIS = 5000;

  private final Simulation simulation;
  private final NodeAddress self;
  private final Scheduler.OwnedLoop loop;
  private Function<byte[], CompletableFuture<byte[]>> handler =
      request -> new CompletableFuture<>();

  SimulatedBus(Simulation simulation, NodeAddress self, Scheduler scheduler) {
    this.simulation = simulation;
    this.self = self;
    loop = scheduler.newLoop("bus");
  }

  @Override
  public void start(Function<byte[], CompletableFuture<byte[]>> started) {
    handler = started;
    simulation.network.buses.put(self, this);
  }

  @Override
  public CompletableFuture<byte[]> request(NodeAddress node, byte[] message) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    SimulatedBus receiver = simulation.network.buses.get(node);
    boolean isRefused = receiver == null && simulation.network.talk(self, node);
    Scheduler.Timer timeout =
        loop.schedule(
            () -> response.completeExceptionally(new IOException(node + " does not respond")),
            isRefused ? 1 : TIMEOUT_MILLIS);
    if (receiver != null && !simulation.network.muted.contains(self)) {
      simulation.network.send(
          self, node, receiver.loop, () -> receiver.receive(this, message, response, timeout));
    }
    return response;
  }

  @Override
  public CompletableFuture<Boolean> probeClientPort(NodeAddress member) {
    if (simulation.network.outOfPorts.contains(self)) {
      return CompletableFuture.failedFuture(new LocalConnectException("no free port"));
    }
    return CompletableFuture.completedFuture(
        simulation.network.talk(self, member) && !simulation.network.blockedPorts.contains(member));
  }

  private void receive(
      SimulatedBus sender,
      byte[] message,
      CompletableFuture<byte[]> response,
      Scheduler.Timer timeout) {
    String request = new WireReader(message).text();
    simulation.trace.add(self, "gets", request, "from", sender.self.port());
    if (request.startsWith("EXPORT_") && !request.equals("EXPORT_END")) {
      simulation.criticalMoment(simulation.oneIn(2) ? self : sender.self, 12);
    }
    var unused =
        handler
            .apply(message)
            .whenComplete((bytes, failure) -> {
              check(failure);
              Runnable answer =
                  () -> {
                    timeout.cancel();
                    if (failure == null) {
                      response.complete(bytes);
                    } else {
                      response.completeExceptionally(new IOException(failure.toString()));
                    }
                  };
              simulation.network.send(self, sender.self, sender.loop, answer);
            });
  }

  /**
   * Fails the run if a handler has thrown an unexpected exception, which its future would otherwise
   * hide.
   */
  private void check(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null && !(cause instanceof CommandError || cause instanceof IOException)) {
      simulation.fail("a handler of " + self.port() + " has thrown " + cause, cause);
    }
  }

  @Override
  public void close() {
    simulation.network.buses.remove(self, this);
    loop.close();
  }
}
