package io.miniredis.client;

import java.util.concurrent.CompletableFuture;

/** asyncio.Queue as the contract sees it, independent of the tested API. */
interface QueueUnderTest extends AutoCloseable {
  /** asyncio's exceptions, by which a call can fail. */
  enum Refusal {
    FULL,
    EMPTY,
    SHUT_DOWN,
    NOT_LEASED,
    OTHER
  }

  /** A failed call. */
  final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;
    final Refusal refusal;

    RefusedException(Refusal refusal, Throwable cause) {
      super(refusal.name(), cause);
      this.refusal = refusal;
    }
  }

  /** A delivered job, with the data for its acknowledgement. */
  record Item(String payload, Object handle) {}

  void create(int maxSize, QueueOrder order);

  CompletableFuture<Void> put(String payload);

  void putNowait(String payload);

  void putNowait(String payload, long priority);

  CompletableFuture<Item> get();

  Item getNowait();

  void taskDone(Item item);

  CompletableFuture<Void> join();

  void shutdown(boolean immediate);

  long size();

  /** Cancels the call, as Task.cancel does. */
  void cancel(CompletableFuture<?> call);

  /** Waits until all these calls are blocked. */
  void awaitWaiting(int getters, int putters, int joiners);

  @Override
  void close();
}
