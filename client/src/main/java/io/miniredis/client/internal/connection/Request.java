package io.miniredis.client.internal.connection;

import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command, the future of its reply, and the state of its retries.
 *
 * <p>Each transmission is an {@link Attempt}, and only one is in flight at a time. An attempt
 * completes {@link #result}, or tells its {@link Sender} that it was lost or refused, and the
 * sender then decides whether to retry.
 *
 * @param <R> the type of the converted reply
 */
public final class Request<R> {
  /** A time limit that never ends, and can be added to {@link System#nanoTime}. */
  public static final long FOREVER = Long.MAX_VALUE / 4;

  /**
   * The encoded size from which a command counts as a large upload, for which timeouts are
   * extended.
   */
  private static final int LARGE_BYTES = 64 * 1024;

  public final CommandPolicy command;
  final CommandArgs<byte[], byte[]> arguments;
  public final CompletableFuture<R> result = new CompletableFuture<>();

  /** Whether the command may run twice, so that it is retried after a lost connection. */
  final boolean idempotent;

  private final Reader<R> reader;

  /** Whether an earlier attempt was lost and may have run. */
  volatile boolean uncertain;

  /** Time limit for the reply by {@link System#nanoTime}; set when the request is first sent. */
  long deadline;

  /** The time limit for the reply in nanoseconds; 0 for the timeout of the URI. */
  long timeoutNanos;

  /**
   * Whether the command is retried until it is answered or the client is closed, even if its future
   * has failed at the deadline.
   */
  volatile boolean retryUntilAnswered;

  /** Whether the command is valid only on the connection that it was first sent on. */
  boolean singleAttempt;

  /** Whether a healthy server may work on the command for many seconds before it replies. */
  boolean isSlow;

  private Predicate<String> isFinal = error -> false;
  @Nullable Runnable onRetry;

  /** The node for the next attempt; null for the master of the key. */
  volatile @Nullable Node node;

  /** Whether {@link #node} comes from ASK, and so holds for one attempt only. */
  volatile boolean asking;

  private volatile @Nullable RetryableError lastError;
  int retryableErrors;

  /** The number of attempts that were refused or lost on the shared connection. */
  int losses;

  public Request(
      CommandPolicy command,
      CommandArgs<byte[], byte[]> arguments,
      boolean idempotent,
      Function<@Nullable Object, R> reader) {
    this(command, arguments, idempotent, (reply, mayHaveRun) -> reader.apply(reply));
  }

  public Request(
      CommandPolicy command,
      CommandArgs<byte[], byte[]> arguments,
      boolean idempotent,
      Reader<R> reader) {
    this.command = command;
    this.arguments = arguments;
    this.idempotent = idempotent;
    this.reader = reader;
  }

  /**
   * Directs the request to {@code target} instead of the master of its key, and returns this
   * request.
   */
  Request<R> at(Node target) {
    node = target;
    return this;
  }

  public Request<R> retryUntilAnswered() {
    retryUntilAnswered = true;
    return this;
  }

  /** Declares that the reply may take many seconds, which must hold up no other command. */
  public Request<R> slow() {
    isSlow = true;
    return this;
  }

  /** Sets the action before each retry. The command is then also retried after an OOM error. */
  public Request<R> onRetry(Runnable action) {
    onRetry = action;
    return this;
  }

  /** Makes the command fail at once with these error replies, even if they are retryable. */
  public Request<R> failOn(Predicate<String> errors) {
    isFinal = errors;
    return this;
  }

  /** Sets the time limit for the reply. */
  public Request<R> within(long nanos) {
    timeoutNanos = nanos;
    return this;
  }

  /** Fails the future, and ends the retries. An attempt that is in flight may still run. */
  public void abandon(RuntimeException reason) {
    retryUntilAnswered = false;
    result.completeExceptionally(reason);
  }

  /** Whether the server's latest retryable error for this request was OOM. */
  public boolean waitsForMemory() {
    RetryableError last = lastError;
    return last != null && last.isForMemory();
  }

  public @Nullable RetryableError lastError() {
    return lastError;
  }

  /** The number of retryable errors, which lengthens the pause before the next attempt. */
  public int retryableErrors() {
    return retryableErrors;
  }

  /** Declares that the attempts so far have changed nothing, even if their replies were lost. */
  public void forgetLostAttempts() {
    uncertain = false;
  }

  /** Whether no further attempt is wanted. */
  boolean isAbandoned() {
    return result.isDone() && !retryUntilAnswered;
  }

  /**
   * Fails the future at its deadline.
   *
   * @param connecting why no connection could be opened, if that is known
   */
  void expire(@Nullable String connecting) {
    RetryableError last = lastError;
    String why = connecting == null && last != null ? last.message() : connecting;
    String reason =
        why == null
            ? "timed out waiting for the reply"
            : "no node accepted " + command + " in time: " + why;
    result.completeExceptionally(
        Replies.timedOut(
            uncertain ? reason + "; " + command + " may or may not have run" : reason));
  }

  /** Follows an ASK redirection: the next attempt will go to {@code target}, preceded by ASKING. */
  void ask(Node target) {
    node = target;
    asking = true;
  }

  void forgetAsk() {
    if (asking) {
      asking = false;
      node = null;
    }
  }

  /** Returns the ASKING that must precede the next attempt, or null if it needs none. */
  Request<?>.@Nullable Attempt takeAsking() {
    if (!asking) {
      return null;
    }
    forgetAsk();
    return new Request<>(ConnectionCommand.ASKING, arguments(), true, Replies::text)
        .attempt(new FailLost());
  }

  Attempt attempt(Sender sender) {
    return new Attempt(sender);
  }

  /** Sends an attempt on a connection that no other thread uses, after ASKING if it needs that. */
  void sendOn(StatefulRedisConnection<byte[], byte[]> connection, Sender sender) {
    Request<?>.Attempt asking = takeAsking();
    if (asking != null) {
      asking.dispatch(connection);
    }
    attempt(sender).dispatch(connection);
  }

  /** Like {@link #sendOn}, and fails the request where another sender would retry it. */
  void sendOnceOn(StatefulRedisConnection<byte[], byte[]> connection) {
    sendOn(connection, new FailLost());
  }

  /** Completes the request as if the server had replied nil. */
  void answerNil() {
    answer(null);
  }

  private void answer(@Nullable Object reply) {
    R read;
    try {
      read = reader.read(reply, uncertain);
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
      return;
    }
    result.complete(read);
  }

  public static CommandArgs<byte[], byte[]> arguments() {
    return new CommandArgs<>(ByteArrayCodec.INSTANCE);
  }

  /** Returns the arguments with which a command for one item of a key begins. */
  public static CommandArgs<byte[], byte[]> arguments(byte[] key, String id) {
    return arguments().addKey(key).add(Utf8.bytes(id));
  }

  /** Returns the exception for a command whose outcome is unknown because its reply was lost. */
  public static QueueConnectionException unknown(
      CommandPolicy command, @Nullable Throwable retryError) {
    return new QueueConnectionException(
        "connection lost; " + command + " may or may not have run", retryError);
  }

  /** Converts a reply. */
  public interface Reader<R> {
    /**
     * Converts the raw reply to the request's result.
     *
     * @param mayHaveRun whether an earlier attempt was lost and may have run
     */
    R read(@Nullable Object reply, boolean mayHaveRun);
  }

  /** Sends requests, and is notified of the outcome. */
  interface Sender {
    /**
     * The server has given its final reply, with which the request's future is about to complete.
     */
    void onAnswered(Request<?> request);

    /**
     * The attempt was lost without a reply; the future is not complete.
     *
     * @param mayHaveRun whether the server may have run the command
     */
    void onLost(Request<?> request, boolean mayHaveRun);

    /**
     * Called when a node answers with a retryable error, such as a redirection. The request's
     * future is not complete, so the sender must retry or fail it.
     */
    void onRetryableError(Request<?> request, RetryableError retryable);

    /**
     * Called when a blocking command has timed out at the server. Returns true if the sender has
     * sent it again to keep waiting.
     */
    default boolean renew() {
      return false;
    }

    /** A part of a reply has arrived. */
    default void onReceiving() {}

    /**
     * Announces the upload of a large command, which extends timeouts. Called again with the
     * negated size when its reply arrives.
     */
    default void onUploading(int bytes) {}
  }

  /**
   * A sender that never retries: it fails the request if the connection is lost or the server
   * refuses the command.
   */
  private static final class FailLost implements Sender {
    @Override
    public void onAnswered(Request<?> request) {}

    @Override
    public void onRetryableError(Request<?> request, RetryableError retryable) {
      request.result.completeExceptionally(new QueueConnectionException(retryable.message(), null));
    }

    @Override
    public void onLost(Request<?> request, boolean mayHaveRun) {
      request.result.completeExceptionally(new QueueConnectionException("connection lost", null));
    }
  }

  /** One attempt, as a Lettuce command. */
  final class Attempt extends Command<byte[], byte[], @Nullable Object> {
    private final Sender sender;
    private int largeBytes; // like written, used by the event loop only
    private boolean written;

    private Attempt(Sender sender) {
      super(
          command,
          command.newOutput(),
          uncertain ? command.argumentsAfterLoss(arguments) : arguments);
      this.sender = sender;
    }

    @Override
    public void encode(ByteBuf out) {
      int start = out.writerIndex();
      super.encode(out);
      written = true;
      if (out.writerIndex() - start >= LARGE_BYTES) {
        largeBytes = out.writerIndex() - start;
        sender.onUploading(largeBytes);
      }
    }

    /**
     * Returns the command's output, and tells the sender that data is arriving. Lettuce calls this
     * for each part of a reply, so it shows that the connection is alive.
     */
    @Override
    public CommandOutput<byte[], byte[], @Nullable Object> getOutput() {
      if (written) {
        sender.onReceiving();
      }
      return super.getOutput();
    }

    @Override
    public void complete() {
      if (isDone()) {
        return;
      }
      super.complete();
      if (largeBytes > 0) {
        sender.onUploading(-largeBytes);
      }
      String error = getError();
      RetryableError retryable =
          error == null ? null : RetryableError.of(error, retryUntilAnswered);
      if (retryable == null && error != null && onRetry != null) {
        retryable = RetryableError.ofFullServer(error);
      }
      if (retryable != null && !isFinal.test(retryable.message())) {
        lastError = retryable;
        retryableErrors++;
        sender.onRetryableError(Request.this, retryable);
        return;
      }
      if (error == null && get() == null && sender.renew()) {
        return;
      }
      sender.onAnswered(Request.this);
      if (error != null) {
        result.completeExceptionally(problem(error));
      } else {
        answer(get());
      }
    }

    private QueueException problem(String error) {
      QueueException problem = Replies.error(error);
      return uncertain && command.mayHideSuccess(problem) ? unknown(command, problem) : problem;
    }

    @Override
    public boolean completeExceptionally(Throwable problem) {
      if (isDone()) {
        return false;
      }
      super.completeExceptionally(problem);
      sender.onLost(Request.this, true);
      return true;
    }

    @Override
    public void cancel() {
      if (!isDone()) {
        super.cancel();
        sender.onLost(Request.this, true);
      }
    }

    private void dispatch(StatefulRedisConnection<byte[], byte[]> connection) {
      try {
        connection.dispatch(this);
      } catch (RedisException refused) {
        notSent();
      }
    }

    /** Marks the attempt as never sent. */
    void notSent() {
      if (!isDone()) {
        super.cancel();
        sender.onLost(Request.this, false);
      }
    }
  }

  /**
   * Converts a time limit to nanoseconds, capped at {@link #FOREVER}. Unlike {@link
   * Duration#toNanos}, it never overflows.
   */
  public static long nanos(Duration limit) {
    return Math.min(TimeUnit.NANOSECONDS.convert(limit), FOREVER);
  }
}
