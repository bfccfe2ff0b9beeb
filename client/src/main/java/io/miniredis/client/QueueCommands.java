package io.miniredis.client;

import io.lettuce.core.protocol.CommandArgs;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the commands for puts and for the queue as a whole. */
final class QueueCommands {
  private QueueCommands() {}

  static Request<String> create(byte[] key, QueueOptions options) {
    return text(Keyword.CREATE, options(key, options));
  }

  static Request<String> alter(byte[] key, QueueOptions options) {
    return text(Keyword.ALTER, options(key, options));
  }

  private static CommandArgs<byte[], byte[]> options(byte[] key, QueueOptions options) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    options.values().forEach((name, value) -> arguments.add(name).add(PendingCalls.key(value)));
    return arguments;
  }

  /** A put with an ID that the server generates. */
  static PendingPuts.PutCommand<String> put(byte[] key, byte[] payload) {
    return new PendingPuts.PutCommand<>(
        Keyword.PUT,
        nowait -> {
          CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key).add(payload);
          return nowait ? arguments.add("NOWAIT") : arguments;
        },
        false,
        (reply, repeated) -> Replies.text(placed(reply)));
  }

  /** A put with options, whose result is empty if the ID is taken. */
  static PendingPuts.PutCommand<Optional<String>> put(
      byte[] key, byte[] payload, PutOptions options) {
    Optional<String> id = Optional.ofNullable(options.id());
    return new PendingPuts.PutCommand<>(
        Keyword.PUT,
        nowait -> {
          CommandArgs<byte[], byte[]> arguments =
              addOptions(Request.arguments().addKey(key).add(payload), options);
          id.ifPresent(text -> arguments.add("ID").add(PendingCalls.key(text)));
          if (options.replace()) {
            arguments.add("REPLACE");
          }
          return nowait ? arguments.add("NOWAIT") : arguments;
        },
        id.isPresent(),
        (reply, repeated) -> id(placed(reply), repeated ? id : Optional.empty()));
  }

  static PendingPuts.PutCommand<List<String>> putAll(
      byte[] key, List<byte[]> payloads, PutOptions options) {
    if (options.id() != null) {
      throw new IllegalArgumentException("several jobs cannot share an id, was " + options.id());
    }
    return new PendingPuts.PutCommand<>(
        Keyword.MPUT,
        nowait -> {
          CommandArgs<byte[], byte[]> arguments =
              addOptions(Request.arguments().addKey(key), options);
          if (nowait) {
            arguments.add("NOWAIT");
          }
          arguments.add("VALUES").add(payloads.size());
          payloads.forEach(arguments::add);
          return arguments;
        },
        false,
        (reply, repeated) -> Replies.texts(placed(reply)));
  }

  /**
   * Returns the ID of a put job, or {@code taken} for the reply 0: another job has the ID. After a
   * lost connection that is most likely the job of the first attempt.
   */
  private static Optional<String> id(Object reply, Optional<String> taken) {
    return reply instanceof Long ? taken : Optional.of(Replies.text(reply));
  }

  private static Object placed(@Nullable Object reply) {
    if (reply == null) {
      throw PendingPuts.noRoom();
    }
    return reply;
  }

  private static CommandArgs<byte[], byte[]> addOptions(
      CommandArgs<byte[], byte[]> arguments, PutOptions options) {
    Long priority = options.priority();
    if (priority != null) {
      arguments.add("PRIORITY").add(priority);
    }
    millis(arguments, "DELAY", options.delay());
    millis(arguments, "TTL", options.ttl());
    String group = options.group();
    if (group != null) {
      arguments.add("GROUP").add(PendingCalls.key(group));
    }
    options
        .headers()
        .forEach(
            (name, value) ->
                arguments.add("HEADER").add(PendingCalls.key(name)).add(PendingCalls.key(value)));
    return arguments;
  }

  /** Returns false if the wait timed out, which the server replies with nil. */
  static Request<Boolean> join(byte[] key) {
    return new Request<>(
        Keyword.JOIN, Request.arguments().addKey(key), true, reply -> reply != null);
  }

  static Request<Optional<byte[]>> result(byte[] key, String id) {
    return new Request<>(
        Keyword.RESULT,
        Request.arguments().addKey(key).add(PendingCalls.key(id)).add("TIMEOUT").add(0),
        true,
        reply -> reply == null ? Optional.empty() : Optional.of(Replies.bytes(reply)));
  }

  static Request<String> shutdown(byte[] key, boolean immediate) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKey(key);
    return text(Keyword.SHUTDOWN, immediate ? arguments.add("IMMEDIATE") : arguments);
  }

  static Request<String> text(Keyword keyword, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(keyword, arguments, true, Replies::text);
  }

  static Request<Long> number(Keyword keyword, CommandArgs<byte[], byte[]> arguments) {
    return new Request<>(keyword, arguments, true, Replies::number);
  }

  static JobState state(String word) {
    return JobState.valueOf(word.toUpperCase(Locale.ROOT));
  }

  private static void millis(
      CommandArgs<byte[], byte[]> arguments, String option, @Nullable Duration time) {
    if (time != null) {
      arguments.add(option).add(time.toMillis());
    }
  }
}
