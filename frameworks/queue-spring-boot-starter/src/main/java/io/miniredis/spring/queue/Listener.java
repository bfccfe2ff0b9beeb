package io.miniredis.spring.queue;

import io.miniredis.client.Declaration;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.WorkerBuilder;
import java.util.List;

/**
 * A checked {@link QueueListener} method, ready to start.
 *
 * @param method the class and name of the method, for errors
 */
record Listener(
    String method,
    Queue<byte[]> queue,
    QueueOptions options,
    List<Schedule> schedules,
    WorkerBuilder<?> worker) {

  /**
   * Gives the queue its options and schedules, and restores them whenever the server has lost them.
   *
   * @param prefix the start of the names of this application's schedules
   */
  Declaration declare(String prefix) {
    return queue.declare(definition -> {
      definition.options(options).ownSchedules(prefix);
      schedules.forEach(schedule -> schedule.addTo(definition));
    });
  }

  /** Returns the error that ends the start of the application. */
  static IllegalStateException failure(String method, Throwable cause) {
    return new IllegalStateException("@QueueListener " + method + ": " + cause.getMessage(), cause);
  }
}
