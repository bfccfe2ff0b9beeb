package io.miniredis.client;

import io.miniredis.client.internal.Background;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ErrorReply;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Runs the contract of asyncio.Queue on the commands themselves: each waiter is a connection. */
class RawCommandsTest extends AsyncioQueueContract {
  @Override
  QueueUnderTest open(TestServer server) {
    return new RawChannel(server);
  }

  /** Sends the commands as redis-cli would, with a connection for each call that may wait. */
  private static final class RawChannel implements QueueUnderTest {
    private final TestServer server;
    private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();

    RawChannel(TestServer server) {
      this.server = server;
    }

    @Override
    public void create(int maxSize, QueueOrder order) {
      now("Q.CREATE", "q", "MAXSIZE", maxSize, "ORDER", order);
    }

    @Override
    public CompletableFuture<Void> put(String payload) {
      return new Call<>(reply -> null, "Q.PUT", "q", payload);
    }

    @Override
    public void putNowait(String payload) {
      now("Q.PUT", "q", payload, "NOWAIT");
    }

    @Override
    public void putNowait(String payload, long priority) {
      now("Q.PUT", "q", payload, "NOWAIT", "PRIORITY", priority);
    }

    @Override
    public CompletableFuture<Item> get() {
      return new Call<>(RawChannel::item, "Q.GET", "q");
    }

    @Override
    public Item getNowait() {
      Object reply = now("Q.GET", "q", "NOWAIT");
      if (reply == null) {
        throw new RefusedException(Refusal.EMPTY, null);
      }
      return item(reply);
    }

    private static Item item(Object reply) {
      List<?> job = (List<?>) ((List<?>) reply).get(0);
      return new Item((String) job.get(2), job);
    }

    @Override
    public void taskDone(Item item) {
      List<?> job = (List<?>) item.handle();
      now("Q.DONE", "q", job.get(1), "DELIVERY", job.get(4));
    }

    @Override
    public CompletableFuture<Void> join() {
      return new Call<>(reply -> null, "Q.JOIN", "q");
    }

    @Override
    public void shutdown(boolean immediate) {
      if (immediate) {
        now("Q.SHUTDOWN", "q", "IMMEDIATE");
      } else {
        now("Q.SHUTDOWN", "q");
      }
    }

    @Override
    public long size() {
      return (Long) now("Q.LEN", "q");
    }

    @Override
    public void cancel(CompletableFuture<?> call) {
      ((Call<?>) call).unblock();
    }

    @Override
    public void awaitWaiting(int getters, int putters, int joiners) {
      server.awaitWaiting(getters + putters + joiners);
    }

    @Override
    public void close() {
      calls.forEach(call -> call.connection.close());
    }

    private Object now(Object... words) {
      try {
        return server.call(words);
      } catch (ErrorReply e) {
        throw AsyncioErrors.of(e);
      }
    }

    /** A command on a connection of its own, and a thread that reads its reply. */
    private final class Call<T> extends CompletableFuture<T> {
      private final TestClient connection = new TestClient(server.port()).timeout(Duration.ZERO);
      private final long id = (Long) connection.call("CLIENT", "ID");

      Call(Function<Object, T> reader, Object... words) {
        calls.add(this);
        connection.writeValues(words);
        Background.start(() -> read(reader));
      }

      private void read(Function<Object, T> reader) {
        try (connection) {
          Object reply = connection.readValue();
          if (reply == null) {
            cancel(false);
          } else {
            complete(reader.apply(reply));
          }
        } catch (ErrorReply e) {
          completeExceptionally(AsyncioErrors.of(e));
        } catch (UncheckedIOException e) {
          completeExceptionally(e);
        }
      }

      /** Unblocks the command, and returns when the call has ended. */
      void unblock() {
        Await.until(
            "the call to end",
            () -> {
              server.call("CLIENT", "UNBLOCK", id);
              return isDone();
            });
      }
    }
  }
}
