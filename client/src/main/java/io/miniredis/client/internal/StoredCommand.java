package io.miniredis.client.internal;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.QueueFullException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A put or a sent value that has passed the interceptors, for the outbox of the Spring Boot
 * starter. Any client may send it, and more than once: a put has its ID and its token.
 *
 * @param name Q.PUT, Q.MPUT or Q.SEND
 * @param arguments the options of a put; the job's ID and the name of a value
 * @param payloads exactly one, except for Q.MPUT
 */
public record StoredCommand(
    String name, String queue, List<String> arguments, List<byte[]> payloads) {
  public static final String PUT = "Q.PUT";
  public static final String MPUT = "Q.MPUT";
  public static final String SEND = "Q.SEND";

  public StoredCommand {
    if (!List.of(PUT, MPUT, SEND).contains(name)) {
      throw new IllegalArgumentException(
          "the command must be Q.PUT, Q.MPUT or Q.SEND, was " + name);
    }
  }

  /** Returns the command that sends a value to a job. */
  public static StoredCommand ofValue(
      MiniRedisQueues client, String queue, String id, String name, byte @Nullable [] value) {
    try {
      byte[] encoded = callsOf(client, queue).codecs().encodeValue(Codec.bytes(), value);
      return new StoredCommand(SEND, queue, List.of(id, name), List.of(encoded));
    } catch (Exception e) {
      throw new IllegalStateException("bytes need no encoding", e);
    }
  }

  /**
   * Sends it, and repeats it for up to {@code timeout} while no server accepts it. A put does not
   * wait for room, nor a value for {@linkplain #awaitsReplacement a replacement}. Cancelling the
   * future ends the repetitions.
   *
   * @param force whether a put may exceed the queue's MAXSIZE
   */
  public CompletableFuture<?> send(MiniRedisQueues client, Duration timeout, boolean force) {
    byte[] key = Utf8.bytes(queue);
    CommandArgs<byte[], byte[]> all = Request.arguments().addKey(key);
    if (name.equals(PUT)) {
      all.add(payloads.get(0));
    }
    arguments.forEach(argument -> all.add(Utf8.bytes(argument)));
    if (name.equals(SEND)) {
      all.add(payloads.get(0));
    } else {
      all.add(force ? "FORCE" : "NOWAIT");
    }
    if (name.equals(MPUT)) {
      all.add("VALUES").add(payloads.size());
      payloads.forEach(all::add);
    }
    Keyword keyword =
        name.equals(PUT) ? Keyword.PUT : name.equals(MPUT) ? Keyword.MPUT : Keyword.SEND;
    PendingCalls calls = callsOf(client, queue);
    SharedConnection link = calls.context().link();
    Request<Boolean> request = new Request<>(keyword, all, true, answer -> true);
    request.failsOnReplacement = true;
    CompletableFuture<?> reply = link.send(request.within(Request.nanos(timeout)));
    calls.durabilityWarning().afterPut(link, key);
    return reply;
  }

  /** Whether a batch has failed because it exceeds MAXSIZE even in an empty queue. */
  public static boolean neverFits(@Nullable Throwable problem) {
    return problem instanceof QueueFullException
        && Replies.code(String.valueOf(problem.getMessage())).equals(Replies.BATCH_TOO_LARGE);
  }

  /** Whether a value has failed because a put replaces its job when the running delivery ends. */
  public static boolean awaitsReplacement(Throwable problem) {
    return Refusal.isForReplacement(String.valueOf(problem.getMessage()));
  }

  static PendingCalls callsOf(MiniRedisQueues client, String queue) {
    return DefaultAsyncQueue.of(client.queue(queue, Codec.bytes())).pendingCalls();
  }

  /** Returns arguments that are text. Lettuce reveals them only as RESP. */
  static List<String> words(CommandArgs<byte[], byte[]> arguments) {
    ByteBuf resp = Unpooled.buffer();
    arguments.encode(resp);
    List<String> words = new ArrayList<>(arguments.count());
    while (resp.isReadable()) {
      String header = line(resp, resp.bytesBefore((byte) '\r'));
      words.add(line(resp, Integer.parseInt(header.substring(1))));
    }
    return words;
  }

  private static String line(ByteBuf resp, int length) {
    String text = resp.readCharSequence(length, StandardCharsets.UTF_8).toString();
    resp.skipBytes(2);
    return text;
  }
}
