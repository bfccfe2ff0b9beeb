package io.miniredis.spring.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueCodecException;
import io.miniredis.client.QueueException;
import java.util.Optional;

/**
 * Puts jobs for {@link QueueListener} methods. It is a bean, and thread-safe.
 *
 * <p>A {@code String} is written as UTF-8, a {@code byte[]} as it is, any other payload as JSON.
 * The headers of the job carry the current trace to the listener.
 *
 * <p>A put in a transaction returns its ID at once, is sent after the commit, and is dropped by a
 * rollback. If it then fails, the commit throws a {@link PutAfterCommitException}. {@link
 * PutOptions#immediate} sends it at once instead. All this holds for the puts of {@link #queue}
 * too.
 */
public final class QueueTemplate {
  private final MiniRedisQueues queues;
  private final Payloads payloads;
  private final boolean joinsTransactions;

  QueueTemplate(MiniRedisQueues queues, Payloads payloads, boolean joinsTransactions) {
    this.queues = queues;
    this.payloads = payloads;
    this.joinsTransactions = joinsTransactions;
  }

  /**
   * Puts a job. If the queue is full, it waits up to {@code mini-redis.queue.put-timeout}.
   *
   * @return the ID of the job
   * @throws QueueException as {@link Queue#put(Object)} does, or if the thread is interrupted
   */
  public String put(String queue, Object payload) {
    return put(queue, payload, PutOptions.defaults()).orElseThrow();
  }

  /**
   * Puts a job with a delay, an ID or other options; waits as {@link #put(String, Object)} does.
   *
   * @return the ID of the job; empty if the ID of {@code options} is taken. In a transaction that
   *     is not known yet, and the ID is always returned
   * @throws QueueException as {@link Queue#put(Object)} does, or if the thread is interrupted
   */
  public Optional<String> put(String queue, Object payload, PutOptions options) {
    try {
      return queues.queue(queue, payloads.<Object>codec(payload.getClass())).put(payload, options);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QueueException("interrupted during a put into queue " + queue, e);
    }
  }

  /**
   * Sends a value to a job, for its {@link io.miniredis.client.Steps#await} of that name. It is
   * encoded like a payload. In a transaction it is sent after the commit, like a put.
   *
   * @return false if the name had a value already. In a transaction that is not known yet, and the
   *     result is true
   * @throws QueueException as {@link Queue#send(String, String, Object)} does; in a transaction, as
   *     the cause of the commit's {@link PutAfterCommitException}
   */
  public boolean send(String queue, String id, String name, Object value) {
    String description = "the value " + name + " for job " + id + " of queue " + queue;
    byte[] bytes;
    try {
      bytes = payloads.<Object>codec(value.getClass()).encode(value).clone();
    } catch (Exception e) {
      throw new QueueCodecException("cannot encode " + description + ": " + e.getMessage(), e);
    }
    Queue<byte[]> target = queues.queue(queue, Codec.bytes());
    return (joinsTransactions
            && TransactionPuts.deferValue(description, () -> target.async().send(id, name, bytes)))
        || target.send(id, name, bytes);
  }

  /**
   * Returns a queue with its whole API: batches, cancelling, results, administration. Only its puts
   * take part in a transaction, and only {@link #send} of this class encodes a value with the
   * application's mapper.
   */
  public <T> Queue<T> queue(String name, Class<T> payloadType) {
    return queues.queue(name, codec(payloadType));
  }

  /** Returns the codec of a type, for example to read what {@link Queue#result} returns. */
  public <T> Codec<T> codec(Class<T> type) {
    return payloads.codec(type);
  }
}
