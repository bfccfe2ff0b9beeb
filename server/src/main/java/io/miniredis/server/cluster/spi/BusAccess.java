package io.miniredis.server.cluster.spi;

import java.util.List;
import java.util.function.BooleanSupplier;

/** Controls who may use a bus that other processes can reach. Thread-safe. */
public interface BusAccess {
  /** Replaces the secrets, and closes the connections of peers that know none of them. */
  void accept(BusSecrets secrets);

  /**
   * Refuses peers whose own bus is open while a condition holds, since they pass on what any
   * stranger tells them.
   */
  void refuseOpenPeersWhile(BooleanSupplier condition);

  /** The names of the connected peers whose own bus is open. */
  List<String> openPeers();
}
