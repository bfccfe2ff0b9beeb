package io.miniredis.benchmarks;

import io.miniredis.benchmarks.Rounds.Outcome;
import io.miniredis.client.Children;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Times parents that gather children with empty handlers, for {@code benchmarks/run queue}. The
 * time runs from the put of the parents until the last one is acknowledged.
 *
 * <p>Argument: the server's port. A {@linkplain Rounds round} is {@code PARENTS CHILDREN
 * CONCURRENCY PAYLOAD_BYTES RESULT_BYTES}, where 0 bytes stand for no results.
 */
public final class QueueFlows {
  private QueueFlows() {}

  public static void main(String[] arguments) throws Exception {
    try (MiniRedisQueues queues = MiniRedisQueues.connect("redis://127.0.0.1:" + arguments[0])) {
      Queue<byte[]> parents = queues.queue("parents", Codec.bytes());
      Queue<byte[]> children = queues.queue("children", Codec.bytes());
      parents.createOrAlter(QueueOptions.defaults().withResults(Duration.ZERO));
      children.createOrAlter(QueueOptions.defaults().withResults(Duration.ZERO));
      Rounds.serve(words -> round(parents, children, words));
    }
  }

  private static Outcome round(Queue<byte[]> parents, Queue<byte[]> children, String[] words)
      throws InterruptedException {
    int count = Integer.parseInt(words[0]);
    List<byte[]> payloads =
        Collections.nCopies(Integer.parseInt(words[1]), new byte[Integer.parseInt(words[3])]);
    int concurrency = Integer.parseInt(words[2]);
    byte[] result = new byte[Integer.parseInt(words[4])];
    WorkerBuilder<byte[]> ofParents =
        Worker.builder(
            parents,
            job -> {
              if (result.length == 0) {
                job.steps().gather("all", Children.of(children, payloads));
              } else {
                job.steps().gather("all", children, payloads, Codec.bytes());
              }
            });
    WorkerBuilder<byte[]> ofChildren =
        result.length == 0
            ? Worker.builder(children, job -> {})
            : Worker.builder(children, Codec.bytes(), job -> result);
    long start = System.nanoTime();
    try (Worker first = ofParents.concurrency(concurrency).start();
        Worker second = ofChildren.concurrency(concurrency).start()) {
      parents.putAll(Collections.nCopies(count, new byte[0]));
      parents.join();
      long nanos = System.nanoTime() - start;
      if (parents.admin().info().dead() > 0) {
        throw new IllegalStateException("a parent has died");
      }
      return new Outcome((long) count * payloads.size(), nanos);
    }
  }
}
