package io.miniredis.client.internal;

import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.miniredis.client.QueueConnectionException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A connection for one blocking command at a time.
 *
 * @param id the client ID for CLIENT UNBLOCK
 * @param shared the shared connection to the node, which carries CLIENT UNBLOCK
 * @param session the {@linkplain NodeConnection#session session} of {@code shared} when this one
 *     was opened
 * @param sameServer completes with whether both lead to one server in that session. Behind a load
 *     balancer they may not
 */
record BlockingConnection(
    StatefulRedisConnection<byte[], byte[]> connection,
    Node node,
    long id,
    NodeConnection shared,
    int session,
    CompletableFuture<Boolean> sameServer) {

  /** Whether the shared connection was replaced, and may now lead to another server. */
  boolean isStale() {
    return shared.session() != session;
  }

  /**
   * Sends CLIENT UNBLOCK for this connection, and returns its reply. Sends nothing and returns
   * empty if the command might reach another server, where the ID belongs to another client.
   */
  CompletableFuture<OptionalLong> unblock() {
    Request<OptionalLong> request =
        new Request<>(
            Keyword.CLIENT,
            Request.arguments().add("UNBLOCK").add(id),
            false,
            count -> OptionalLong.of(Replies.number(count)));
    return sameServer.thenCompose(
        same ->
            same && shared.dispatchInSession(session, request)
                ? request.result
                : CompletableFuture.completedFuture(OptionalLong.empty()));
  }

  void send(Request<?> request, Request.Sender sender) {
    send(connection, request, sender);
  }

  static void send(
      StatefulRedisConnection<byte[], byte[]> connection,
      Request<?> request,
      Request.Sender sender) {
    Request<?>.Attempt asking = request.takeAsking();
    if (asking != null) {
      dispatch(connection, asking);
    }
    dispatch(connection, request.attempt(sender));
  }

  private static void dispatch(
      StatefulRedisConnection<byte[], byte[]> connection, Request<?>.Attempt attempt) {
    try {
      connection.dispatch(attempt);
    } catch (RedisException refused) {
      attempt.notSent();
    }
  }

  /**
   * A sender that never retries: it fails the request if the connection is lost or the server
   * refuses the command.
   */
  static final class FailLost implements Request.Sender {
    @Override
    public void answered(Request<?> request) {}

    @Override
    public void refused(Request<?> request, Refusal refusal) {
      request.result.completeExceptionally(new QueueConnectionException(refusal.message(), null));
    }

    @Override
    public void lost(Request<?> request, boolean mayHaveRun) {
      request.result.completeExceptionally(new QueueConnectionException("connection lost", null));
    }
  }
}
