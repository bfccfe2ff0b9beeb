package io.miniredis.server.cluster.spi;

import io.miniredis.server.engine.admission.PreAuthBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends requests between the nodes of all groups. Only nodes of the cluster can send one. */
public interface ClusterBus extends AutoCloseable {
  /**
   * Begins to accept requests.
   *
   * @param handler does not block; any thread may call it
   * @throws IOException if the port cannot be used; the message is one line for the operator
   */
  void start(Function<byte[], CompletableFuture<byte[]>> handler) throws IOException;

  /**
   * Sends a request at most once, without blocking. Requests may overtake each other. The result
   * fails if the node is unreachable, its handler fails, or no response comes within some seconds.
   * Messages have about 1 MB at most, unless a client publishes a larger one.
   */
  CompletableFuture<byte[]> request(NodeAddress node, byte[] message);

  /**
   * Sends a request as {@link #request} does, but accepts any name of the node, such as a DNS alias
   * given to CLUSTER MEET or {@code cluster-join}, and not only the address that is its identity.
   */
  default CompletableFuture<byte[]> requestByAnyName(NodeAddress address, byte[] message) {
    return request(address, message);
  }

  /**
   * Contacts a member of this node's group, and completes with the IP address at which that member
   * has just authenticated. It does not wait for DNS if the address is already known. The result
   * fails if the member is unreachable.
   */
  default CompletableFuture<InetAddress> locate(NodeAddress member) {
    return CompletableFuture.failedFuture(new IOException("this bus has no IP addresses"));
  }

  /**
   * Whether there is an authenticated connection from or to a node at this IP address. It does not
   * block.
   */
  default boolean hasPeerAt(InetAddress address) {
    return false;
  }

  /**
   * Sets the memory budget for peers that have not authenticated yet. Call it before {@link
   * #start}.
   */
  default void share(PreAuthBudget budget) {}

  /** The access control of this bus; null if only nodes of the same JVM can reach it. */
  default @Nullable BusAccess access() {
    return null;
  }

  /**
   * Checks whether a node is running, even if it or this node does not accept requests yet. It may
   * take as long as a request. It returns false on a bus whose nodes always accept requests.
   */
  default CompletableFuture<Boolean> probe(NodeAddress node) {
    return CompletableFuture.completedFuture(false);
  }

  /**
   * Checks whether a member accepts new connections on its client port. It fails only with a {@link
   * LocalConnectException}, if this node cannot run the check.
   */
  default CompletableFuture<Boolean> probeClientPort(NodeAddress member) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  void close();
}
