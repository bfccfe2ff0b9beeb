package io.miniredis.server.testserver.net;

import io.miniredis.server.faults.ConnectScope;
import io.miniredis.server.faults.Fault;

/** The conditions of a fault on new connections. Immutable. */
final class ConnectFaultScope implements ConnectScope {
  private final CommandFaultScope scope;

  ConnectFaultScope(CommandFaultScope scope) {
    this.scope = scope;
  }

  @Override
  public ConnectScope times(long number) {
    return new ConnectFaultScope(scope.times(number));
  }

  @Override
  public ConnectScope once() {
    return times(1);
  }

  @Override
  public ConnectScope probability(double chance) {
    return new ConnectFaultScope(scope.probability(chance));
  }

  @Override
  public ConnectScope probability(double chance, long seed) {
    return new ConnectFaultScope(scope.probability(chance, seed));
  }

  @Override
  public ConnectScope optional() {
    return new ConnectFaultScope(scope.optional());
  }

  @Override
  public Fault refuse() {
    return scope.set(new FaultAction.Reset());
  }

  @Override
  public String toString() {
    return scope.toString();
  }
}
