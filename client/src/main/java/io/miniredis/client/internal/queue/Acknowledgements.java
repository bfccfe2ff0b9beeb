package io.miniredis.client.internal.queue;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.FailOptions;
import io.miniredis.client.Job;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the commands that end or extend a delivery. Each contains the delivery number, so that a
 * late one cannot affect a later delivery of the same job. Those that end one are retried until
 * they are answered.
 */
public final class Acknowledgements {
  private Acknowledgements() {}

  static Request<Long> done(byte[] key, List<? extends Job<?>> jobs) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    for (Job<?> job : jobs) {
      arguments.add(Utf8.bytes(job.id()));
    }
    arguments.add("DELIVERY");
    for (Job<?> job : jobs) {
      arguments.add(job.deliveryId());
    }
    return done(arguments);
  }

  public static Request<Long> done(byte[] key, String id, long delivery, byte[] result) {
    CommandArgs<byte[], byte[]> arguments = delivery(Request.arguments(key, id), delivery);
    return done(arguments.add("RESULT").add(result));
  }

  public static Request<Long> done(CommandArgs<byte[], byte[]> arguments) {
    return untilAnswered(QueueCommands.number(CommandName.DONE, arguments));
  }

  public static <R> Request<R> untilAnswered(Request<R> request) {
    return request.retryUntilAnswered().within(Request.FOREVER);
  }

  /** Creates Q.FAIL. It names the step that has failed, unless {@code step} is null. */
  public static Request<String> fail(
      byte[] key, String id, long delivery, FailOptions options, @Nullable String step) {
    CommandArgs<byte[], byte[]> arguments = delivery(Request.arguments(key, id), delivery);
    Duration delay = options.delay();
    if (delay != null) {
      arguments.add("DELAY").add(delay.toMillis());
    }
    String error = options.error();
    if (error != null) {
      arguments.add("ERROR").add(Utf8.bytes(error));
    }
    if (options.isDead()) {
      arguments.add("DEAD");
    }
    if (step != null) {
      arguments.add("STEP").add(Utf8.bytes(step));
    }
    return untilAnswered(QueueCommands.text(CommandName.FAIL, arguments));
  }

  static Request<String> release(byte[] key, String id, long delivery) {
    CommandArgs<byte[], byte[]> arguments = delivery(Request.arguments(key, id), delivery);
    return untilAnswered(QueueCommands.text(CommandName.FAIL, arguments.add("RELEASE")));
  }

  /**
   * Gives jobs back to the server without using up an attempt. Each goes to the head of its queue,
   * so the last is sent first, which restores their order.
   *
   * @param release returns the request for a job, or null to skip the job
   * @return completes when the server has answered all of them
   */
  public static <J> CompletableFuture<Void> releaseInOrder(
      RequestRouter router, List<J> jobs, Function<J, @Nullable Request<String>> release) {
    List<Request<String>> requests = new ArrayList<>(jobs.size());
    for (int i = jobs.size() - 1; i >= 0; i--) {
      Request<String> request = release.apply(jobs.get(i));
      if (request != null) {
        requests.add(request);
      }
    }
    router.sendAll(requests);
    return Futures.allOf(requests.stream().map(request -> request.result));
  }

  public static Request<String> release(RawJob job) {
    return release(job.key(), job.id(), job.delivery());
  }

  /**
   * Creates the request that returns a job to its queue after a delay, without using up an attempt.
   */
  public static Request<String> postpone(RawJob job, Duration delay) {
    CommandArgs<byte[], byte[]> arguments =
        delivery(Request.arguments(job.key(), job.id()), job.delivery());
    arguments.add("RELEASE").add("DELAY").add(delay.toMillis());
    return untilAnswered(QueueCommands.text(CommandName.FAIL, arguments));
  }

  /**
   * Creates Q.EXTEND. Its reply is the new lease in milliseconds, which is shorter than requested
   * if the job's time limit comes first.
   */
  public static Request<Long> extend(byte[] key, String id, long delivery, long millis) {
    CommandArgs<byte[], byte[]> arguments =
        delivery(Request.arguments(key, id).add(millis), delivery);
    return QueueCommands.number(CommandName.EXTEND, arguments);
  }

  static Request<String> progress(
      byte[] key, String id, long delivery, int percent, String message) {
    CommandArgs<byte[], byte[]> arguments =
        delivery(Request.arguments(key, id).add(percent), delivery);
    return QueueCommands.text(
        CommandName.PROGRESS, arguments.add("MESSAGE").add(Utf8.bytes(message)));
  }

  private static CommandArgs<byte[], byte[]> delivery(
      CommandArgs<byte[], byte[]> arguments, long delivery) {
    return arguments.add("DELIVERY").add(delivery);
  }
}
