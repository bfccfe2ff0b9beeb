package io.miniredis.benchmarks;

import io.miniredis.benchmarks.Rounds.Outcome;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueDefinition;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.Worker;
import java.time.Duration;

/**
 * Measures the CPU time of a program whose workers have nothing to do, for {@code benchmarks/run
 * idle-queues}. Each queue is declared and has a worker, as with the Spring starter.
 *
 * <p>Arguments: the server's port, and the number of queues. A {@linkplain Rounds round} is {@code
 * SECONDS}; its operations are microseconds of CPU time.
 */
public final class IdleWorkers {
  private IdleWorkers() {}

  public static void main(String[] arguments) throws Exception {
    try (MiniRedisQueues queues = MiniRedisQueues.connect("redis://127.0.0.1:" + arguments[0])) {
      for (int i = Integer.parseInt(arguments[1]); i > 0; i--) {
        Queue<byte[]> queue = queues.queue("idle-" + i, Codec.bytes());
        queue.declare(QueueDefinition.of(QueueOptions.defaults().maxDeliveries(3)));
        Worker.builder(queue, job -> {}).start();
      }
      Rounds.serve(words -> round(Double.parseDouble(words[0])));
    }
  }

  private static Outcome round(double seconds) throws InterruptedException {
    Duration cpu = cpuTime();
    long start = System.nanoTime();
    Thread.sleep((long) (seconds * 1000));
    return new Outcome(cpuTime().minus(cpu).toNanos() / 1000, System.nanoTime() - start);
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
