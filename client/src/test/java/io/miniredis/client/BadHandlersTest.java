package io.miniredis.client;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.BadHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BadHandlersTest {
  @Test
  void goodJobsRunOrTheWorkerReportsOrTheProcessExits() {
    try (MiniRedis server = MiniRedis.builder().port(0).start()) {
      BadHandler.checkAll(BadHandlersTest.class, server.port());
    }
  }

  /** Runs a task in the callback of a reply. One that has arrived already would run it here. */
  private static void onEventLoop(Queue<String> queue, Runnable task) {
    Thread caller = Thread.currentThread();
    queue
        .async()
        .size()
        .thenRun(() -> {
          if (Thread.currentThread().equals(caller)) {
            onEventLoop(queue, task);
          } else {
            task.run();
          }
        });
  }

  public static void main(String[] args) throws Exception {
    Queue<String> jobs = MiniRedisQueues.connect(args[0]).queue("jobs", Codec.string());
    Handler<String> handler =
        job -> BadHandler.valueOf(job.payload()).run(task -> onEventLoop(jobs, task));
    Worker worker = Worker.builder(jobs, handler).concurrency(1).start();
    BadHandler.printHealth(() -> worker.fetchFailure().map(why -> "DOWN " + why).orElse("UP"));
  }
}
