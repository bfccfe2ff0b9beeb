package io.miniredis.examples.guide;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.run;
import static io.miniredis.async.Async.waitFor;
import static io.miniredis.async.Async.wrapFuture;

import io.miniredis.async.TimeoutError;
import io.miniredis.client.AsyncQueue;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.MiniRedisQueues;
import java.time.Duration;

public class JobConsumer {
  public static void main(String[] args) {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(args[0])) { // redis://localhost
      AsyncQueue<String> emails = queues.queue("emails", Codec.string()).async();
      run(() -> consume(emails));
    } catch (TimeoutError e) {
      System.out.println("no job for two seconds");
    }
  }

  static void consume(AsyncQueue<String> emails) {
    while (true) {
      Job<String> job = waitFor(wrapFuture(emails.get()), Duration.ofSeconds(2));
      System.out.println("sending " + job.payload());
      await(wrapFuture(emails.taskDone(job)));
    }
  }
}
