package io.miniredis.client.internal.queue;

import io.miniredis.client.GroupOptions;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.RequestRouter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Caches which queues have a GROUPSIZE. A refused put corrects an outdated "no". */
final class GroupLimits {
  private static final int MAX_QUEUES = 10_000;

  private final RequestRouter router;
  private final Map<String, CompletableFuture<Boolean>> byQueue = new ConcurrentHashMap<>();

  GroupLimits(RequestRouter router) {
    this.router = router;
  }

  /** Completes with false also if the server does not tell, as without the right to Q.INFO. */
  CompletableFuture<Boolean> isLimited(String queue) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> known = withRoom().putIfAbsent(queue, answer);
    if (known != null) {
      return known;
    }
    router
        .send(QueueCommands.info(Utf8.bytes(queue)))
        .whenComplete((info, problem) -> answer.complete(problem == null && mayHaveLimit(info)));
    return answer;
  }

  /**
   * Q.INFO does not tell which options single groups have. One of them is taken for a GROUPSIZE
   * only where groups keep their order, so that weights alone do not end the pipelining of puts.
   */
  private static boolean mayHaveLimit(QueueInfo info) {
    QueueOptions options = info.options();
    return options.groupSize() > 0 || (info.groupsAltered() > 0 && options.groupLeased() == 1);
  }

  /** Notes the options that this client gives to a queue. */
  void onOptions(String queue, QueueOptions options) {
    if (options.groupSize() > 0) {
      markLimited(queue);
    }
  }

  /** Notes the options that this client gives to one group of a queue. */
  void onOptions(String queue, GroupOptions options) {
    Integer size = options.groupSize();
    if (size != null && size > 0) {
      markLimited(queue);
    }
  }

  void markLimited(String queue) {
    withRoom().put(queue, CompletableFuture.completedFuture(true));
  }

  private Map<String, CompletableFuture<Boolean>> withRoom() {
    if (byQueue.size() > MAX_QUEUES) {
      byQueue.clear();
    }
    return byQueue;
  }
}
