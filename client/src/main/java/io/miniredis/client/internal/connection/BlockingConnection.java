package io.miniredis.client.internal.connection;

import io.lettuce.core.api.StatefulRedisConnection;
import io.miniredis.client.internal.Replies;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A connection for one blocking command at a time.
 *
 * @param id the client ID for CLIENT UNBLOCK
 * @param shared the shared connection to the node, which carries CLIENT UNBLOCK
 * @param epoch the {@link NodeConnection#epoch} of {@code shared} when this one was opened
 * @param sameServer completes with whether both lead to one server in that epoch. Behind a load
 *     balancer they may not
 */
record BlockingConnection(
    StatefulRedisConnection<byte[], byte[]> connection,
    Node node,
    long id,
    NodeConnection shared,
    int epoch,
    CompletableFuture<Boolean> sameServer) {

  /** Whether the shared connection was replaced, and may now lead to another server. */
  boolean isStale() {
    return shared.epoch() != epoch;
  }

  /**
   * Sends CLIENT UNBLOCK for this connection, and returns its reply. Sends nothing and returns
   * empty if the command might reach another server, where the ID belongs to another client.
   */
  CompletableFuture<OptionalLong> unblock() {
    Request<OptionalLong> request =
        new Request<>(
            ConnectionCommand.CLIENT,
            Request.arguments().add("UNBLOCK").add(id),
            false,
            count -> OptionalLong.of(Replies.number(count)));
    return sameServer.thenCompose(same ->
        same && shared.dispatchInEpoch(epoch, request)
            ? request.result
            : CompletableFuture.completedFuture(OptionalLong.empty()));
  }

  void send(Request<?> request, Request.Sender sender) {
    request.sendOn(connection, sender);
  }
}
