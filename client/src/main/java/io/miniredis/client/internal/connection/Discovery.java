package io.miniredis.client.internal.connection;

import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.SlotHash;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks nodes for the current masters, each on a connection that is closed afterwards. */
final class Discovery {
  private final Connector connector;
  private final Seeds seeds;

  /**
   * The answer of one node.
   *
   * @param master the node for all keys without an entry in {@code owners}
   * @param owners the master of each slot; null if the node has named no slots
   * @param members further nodes that can be asked
   * @param confirmed false for the answer of a replica, which counts only if there is no other
   */
  record Answer(
      Node master, @Nullable Node @Nullable [] owners, Set<Node> members, boolean confirmed) {
    static Answer of(Node master) {
      return new Answer(master, null, Set.of(), true);
    }
  }

  Discovery(Connector connector, Seeds seeds) {
    this.connector = connector;
    this.seeds = seeds;
  }

  /**
   * Asks all nodes at once, since some may hang. Completes with the first confirmed answer, and
   * fails if no node answers.
   */
  CompletableFuture<Answer> ask(Collection<Node> nodes) {
    CompletableFuture<Answer> first = new CompletableFuture<>();
    AtomicReference<@Nullable Answer> unconfirmed = new AtomicReference<>();
    CompletableFuture<?>[] all =
        nodes.stream()
            .map(this::askOne)
            .map(asked ->
                asked.thenAccept(answer -> {
                  if (answer.confirmed()) {
                    first.complete(answer);
                  } else {
                    unconfirmed.set(answer);
                  }
                }))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(all)
        .whenComplete((nothing, problem) -> {
          Answer answer = unconfirmed.get();
          if (answer != null) {
            first.complete(answer);
          } else if (problem != null) {
            first.completeExceptionally(problem);
          }
        });
    return first;
  }

  private CompletableFuture<Answer> askOne(Node node) {
    String name = seeds.masterName();
    return name != null && seeds.nodes().contains(node)
        ? askSentinel(node, name)
        : askServer(node, true);
  }

  /**
   * Asks a Sentinel for the master. If it turns out to be a plain server, as in tests, it is asked
   * as one.
   */
  private CompletableFuture<Answer> askSentinel(Node sentinel, String name) {
    return on(
            seeds.seedUri(sentinel),
            connection ->
                call(connection, ConnectionCommand.SENTINEL, "get-master-addr-by-name", name))
        .thenApply(reply -> {
          if (reply.size() < 2) {
            throw new QueueException(
                "the Sentinel " + sentinel + " does not know the master " + name);
          }
          return Answer.of(node(sentinel, reply, 0));
        })
        .exceptionallyCompose(problem ->
            String.valueOf(Futures.cause(problem).getMessage()).startsWith("ERR unknown")
                ? askServer(sentinel, true)
                : CompletableFuture.failedFuture(problem));
  }

  private CompletableFuture<Answer> askServer(Node node, boolean followsReplica) {
    return on(
        seeds.dataUri(node),
        connection ->
            call(connection, ConnectionCommand.HELLO)
                .thenCompose(reply -> {
                  Fields hello = new Fields(reply);
                  if (hello.text("mode").equals("cluster")) {
                    return call(connection, ConnectionCommand.CLUSTER, "SLOTS")
                        .thenApply(ranges -> slots(node, ranges))
                        .exceptionally(denied -> Answer.of(node));
                  }
                  if (hello.text("role").equals("master")) {
                    return CompletableFuture.completedFuture(Answer.of(node));
                  }
                  Answer replica = new Answer(node, null, Set.of(), false);
                  return followsReplica
                      ? call(connection, ConnectionCommand.ROLE)
                          .thenCompose(role -> askServer(node(node, role, 1), false))
                          .exceptionally(unknown -> replica)
                      : CompletableFuture.completedFuture(replica);
                }));
  }

  private static Answer slots(Node asked, List<@Nullable Object> ranges) {
    @Nullable Node[] owners = new Node[SlotHash.SLOT_COUNT];
    Set<Node> members = new HashSet<>();
    for (Object element : ranges) {
      List<@Nullable Object> range = Replies.list(element);
      Arrays.fill(
          owners,
          (int) Replies.number(range.get(0)),
          (int) Replies.number(range.get(1)) + 1,
          node(asked, Replies.list(range.get(2)), 0));
      for (Object member : range.subList(2, range.size())) {
        members.add(node(asked, Replies.list(member), 0));
      }
    }
    return new Answer(asked, owners, members, !ranges.isEmpty());
  }

  /**
   * Returns the node whose host and port are at {@code index} and {@code index + 1} of a reply. A
   * missing host stands for the host of {@code asked}, which sent the reply.
   */
  private static Node node(Node asked, List<@Nullable Object> reply, int index) {
    Object host = reply.get(index);
    return asked.named(
        host == null ? "" : Replies.text(host), Replies.number(reply.get(index + 1)));
  }

  private <R> CompletableFuture<R> on(
      RedisURI uri,
      Function<StatefulRedisConnection<byte[], byte[]>, CompletableFuture<R>> questions) {
    return connector
        .connectForLookup(uri)
        .thenCompose(connection -> {
          Runnable close = () -> connector.close(connection);
          Runnable stopTimer =
              connector.delayedExecutor().after(connector.replyTimeoutNanos(), close);
          return questions
              .apply(connection)
              .whenComplete((answer, problem) -> {
                stopTimer.run();
                close.run();
              });
        });
  }

  private static CompletableFuture<List<@Nullable Object>> call(
      StatefulRedisConnection<byte[], byte[]> connection,
      ConnectionCommand command,
      String... words) {
    var arguments = Request.arguments();
    for (String word : words) {
      arguments.add(word);
    }
    Request<List<@Nullable Object>> request =
        new Request<>(
            command, arguments, true, reply -> reply == null ? List.of() : Replies.list(reply));
    request.sendOnceOn(connection);
    return request.result;
  }
}
