package io.miniredis.server.cluster.gather;

import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.engine.client.GatherStep;
import io.miniredis.server.engine.host.InternalClient;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link ClientRequest} on this node, with the same checks and waits as a local client's
 * command.
 */
public final class RequestRunner {
  /**
   * The error for a request that this node has not run, because a shard is changing its master or
   * its slots. The request can safely be retried.
   */
  static final CommandError NOT_READY =
      CommandError.of("TRYAGAIN A shard is changing its master or its slots");

  private final GroupMember member;
  private final Supplier<InternalClient> clients;
  private final Executor eventLoop;
  private final Users users;

  /**
   * Creates a runner.
   *
   * @param clients creates internal clients whose commands may block
   * @param eventLoop the first event loop, on which these clients run
   */
  public RequestRunner(
      GroupMember member, Supplier<InternalClient> clients, Executor eventLoop, Users users) {
    this.member = member;
    this.clients = clients;
    this.eventLoop = eventLoop;
    this.users = users;
  }

  /**
   * Runs a request on this leader, and returns the reply once it is committed. It blocks, so do not
   * call it on an event loop.
   */
  byte[] run(ClientRequest request, GatherStep step) {
    if (member.serving() == null) {
      throw NOT_READY;
    }
    InternalClient client = clients.get();
    client.session().authenticate(user(request));
    client.session().protocol(request.protocol());
    client.session().cluster().step(step);
    try {
      byte[] reply = attempt(client, request);
      while (reply == null) {
        client.awaitWork();
        reply = attempt(client, request);
      }
      // A session has a commit barrier (the Raft commit that its reply waits for) only if its
      // command ran while this node was the leader.
      if ((client.session().cluster().barrier() == null && !isError(reply))
          || !client.awaitCommit()) {
        throw CommandError.of(
            "CLUSTERDOWN The master has changed; " + StableErrors.OUTCOME_UNKNOWN);
      }
      return reply;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandError.of("CLUSTERDOWN The node is shutting down");
    } finally {
      eventLoop.execute(client::close);
    }
  }

  private User user(ClientRequest request) {
    try {
      return users.parseStrictly(request.user());
    } catch (AclRuleException e) {
      throw CommandError.of(
          "NOPERM The user's rules are invalid on another node: " + e.getMessage());
    }
  }

  private byte @Nullable [] attempt(InternalClient client, ClientRequest request) {
    FutureTask<byte @Nullable []> task = new FutureTask<>(() -> client.reply(request.words()));
    eventLoop.execute(task);
    return Futures.await(task);
  }

  static boolean isError(byte[] reply) {
    return reply[0] == '-';
  }

  /** Returns a reply, or throws it if it is an error. */
  static byte[] checked(byte[] reply) {
    if (isError(reply)) {
      throw CommandError.of(new String(reply, 1, reply.length - 3, StandardCharsets.ISO_8859_1));
    }
    return reply;
  }
}
