package io.miniredis.client.internal.queue;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.Codec;
import io.miniredis.client.JobState;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.RepeatInfo;
import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.WaitArguments;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the commands for the queue as a whole. */
public final class QueueCommands {
  private QueueCommands() {}

  static Request<String> create(byte[] key, QueueOptions options) {
    return text(CommandName.CREATE, options(key, options));
  }

  static Request<String> alter(byte[] key, QueueOptions options) {
    return text(CommandName.ALTER, options(key, options));
  }

  private static CommandArgs<byte[], byte[]> options(byte[] key, QueueOptions options) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    ApiAccess.get()
        .values(options)
        .forEach((name, value) -> arguments.add(name).add(Utf8.bytes(value)));
    return arguments;
  }

  /** Creates the queue unless it was created before; the result says whether it was missing. */
  static Request<Boolean> createIfMissing(byte[] key, QueueOptions options) {
    return new Request<>(
        CommandName.CREATE, options(key, options).add("NX"), true, reply -> reply != null);
  }

  public static Request<QueueInfo> info(byte[] key) {
    return new Request<>(
        CommandName.INFO,
        Request.arguments().addKey(key),
        true,
        map -> ApiAccess.get().queueInfo(new Fields(map)));
  }

  /** Creates Q.JOB, whose result is empty if the queue has no such job. */
  public static <R> Request<Optional<R>> job(byte[] key, String id, Function<Fields, R> reader) {
    return new Request<>(
        CommandName.JOB,
        Request.arguments(key, id),
        true,
        reply -> Optional.ofNullable(reply).map(Fields::new).map(reader));
  }

  static <T> Request<List<RepeatInfo<T>>> repeats(byte[] key, Codec<T> codec) {
    return new Request<>(
        CommandName.REPEATS,
        Request.arguments().addKey(key),
        true,
        reply ->
            Replies.list(reply).stream()
                .map(each -> ApiAccess.get().repeatInfo(new Fields(each), codec))
                .toList());
  }

  /** Creates a Q.UNREPEAT that is safe to retry, for a declaration, which ignores the reply. */
  static Request<Long> unrepeat(byte[] key, String name) {
    return number(CommandName.UNREPEAT, Request.arguments().addKey(key).add(Utf8.bytes(name)));
  }

  /** Creates a blocking Q.JOIN, whose result is false if the wait was cancelled. */
  static Request<Boolean> join(byte[] key) {
    return new Request<>(
        CommandName.JOIN,
        new WaitArguments(Request.arguments().addKey(key)),
        true,
        reply -> reply != null);
  }

  static Request<Optional<byte[]>> result(byte[] key, String id, boolean nowait) {
    CommandArgs<byte[], byte[]> job = Request.arguments(key, id);
    return new Request<>(
        CommandName.RESULT,
        nowait ? job.add("NOWAIT") : new WaitArguments(job),
        true,
        reply -> reply == null ? Optional.empty() : Optional.of(Replies.bytes(reply)));
  }

  /**
   * Creates the Q.PAUSE request that pauses a job group for {@code duration}, or the whole queue if
   * {@code group} is null. Without a duration, the pause lasts until Q.RESUME.
   */
  public static Request<String> pause(
      byte[] key, @Nullable String group, @Nullable Duration duration) {
    CommandArgs<byte[], byte[]> arguments = arguments(key, group);
    return text(
        CommandName.PAUSE,
        duration == null ? arguments : arguments.add("FOR").add(duration.toMillis()));
  }

  /** The key, and the option GROUP unless the group is null. */
  static CommandArgs<byte[], byte[]> arguments(byte[] key, @Nullable String group) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    return group == null ? arguments : arguments.add("GROUP").add(Utf8.bytes(group));
  }

  static Request<String> shutdown(byte[] key, boolean immediate) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    return text(CommandName.SHUTDOWN, immediate ? arguments.add("IMMEDIATE") : arguments);
  }

  public static Request<String> text(CommandName command, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(command, arguments, true, Replies::text);
  }

  static Request<Long> number(CommandName command, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(command, arguments, true, Replies::number);
  }

  static JobState state(String word) {
    return Fields.constant(word, JobState.UNKNOWN);
  }

  /**
   * Creates an idempotent write that replies whether it has changed anything. If a retry after a
   * lost reply says no, the outcome is unknown, since the first attempt may have made the change.
   */
  static Request<Boolean> flag(CommandName command, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(
        command,
        arguments,
        true,
        (reply, mayHaveRun) -> {
          boolean changed = Replies.number(reply) > 0;
          if (mayHaveRun && !changed) {
            throw Request.unknown(command, null);
          }
          return changed;
        });
  }

  /**
   * Creates a write that is never retried after a lost reply, since a second run could affect other
   * jobs.
   */
  static Request<Long> once(CommandName command, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(command, arguments, false, Replies::number);
  }
}
