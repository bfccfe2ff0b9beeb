package io.miniredis.server.engine.blocking;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseKey;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Hashing;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients that are blocked on keys. Begins their waits, and ends them at a timeout, by CLIENT
 * UNBLOCK or with the connection; a client whose key has changed is served by the dispatcher.
 */
public final class BlockedClients {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final byte[] UNBLOCKED =
      "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n".getBytes(US_ASCII);

  private final ObservedKeys observedKeys;
  private final Shards shards;
  private final BusyScript busy;
  private final Clock clock;
  private final TimerQueue timerQueue;
  private final SessionRegistry sessionRegistry;
  private final Consumer<BlockedClient> serveAgain;
  private final IntConsumer countUnserved;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger limited = new AtomicInteger();

  /**
   * Creates the registry of blocked clients.
   *
   * @param serveAgain retries a blocked client's command although none of its keys has changed
   * @param countUnserved receives the id of each command whose wait ends without a result, for the
   *     statistics
   */
  public BlockedClients(
      ObservedKeys observedKeys,
      Shards shards,
      BusyScript busy,
      Clock clock,
      TimerQueue timerQueue,
      SessionRegistry sessionRegistry,
      Consumer<BlockedClient> serveAgain,
      IntConsumer countUnserved) {
    this.countUnserved = countUnserved;
    this.observedKeys = observedKeys;
    this.shards = shards;
    this.busy = busy;
    this.clock = clock;
    this.timerQueue = timerQueue;
    this.sessionRegistry = sessionRegistry;
    this.serveAgain = serveAgain;
  }

  /** The number of blocked clients. */
  public int waiting() {
    return waiting.get();
  }

  /** The number of keys that clients are blocked on. For a command that locks all shards. */
  public int keys() {
    return observedKeys.waitedKeys();
  }

  /**
   * The number of keys whose deletion wakes a blocked client. For a command that locks all shards.
   */
  public int keysWakingOnDelete() {
    return observedKeys.keysWakingOnDelete();
  }

  /** The number of blocked clients that have a timeout. */
  public int limited() {
    return limited.get();
  }

  /**
   * Blocks a client on the keys and with the timeout of the request.
   *
   * @param shards the bit mask of the shards of the command's keys, which must be locked
   */
  public void park(
      Session session, QueuedCommand command, long shards, BlockRequest blockRequest, long now) {
    BlockedClient blockedClient = new BlockedClient(session, command, shards, blockRequest);
    if (blockedClient.hasTimeout) {
      limited.incrementAndGet();
    }
    try {
      enterAll(blockedClient, blockRequest, now);
      if (blockedClient.hasTimeout) {
        blockedClient.deadline = after(blockRequest.timeoutMillis, () -> timeOut(blockedClient));
      }
      scheduleRetry(blockedClient, blockRequest);
      if (blockRequest.awaited != null) {
        blockedClient.cancelExternalEvent =
            blockRequest.awaited.onEvent(() -> timeOut(blockedClient));
        if (blockedClient.isCompleted()) {
          blockedClient.cancelExternalEvent.run(); // the completing thread may not have seen it
        }
      }
    } catch (RuntimeException | Error e) {
      blockedClient.tryComplete();
      waiting.incrementAndGet();
      leave(blockedClient);
      throw e;
    }
    waiting.incrementAndGet(); // not before its time runs: tests look for it, and move the clock
    session.waiter(blockedClient); // the last, as others may end the wait from here on
  }

  /**
   * Lets a client go on waiting after its command has run and blocked again. If it now waits for
   * something else, it goes to the end of that line. The shards of its keys must be locked.
   */
  public void waitOn(BlockedClient blockedClient, BlockRequest blockRequest, long now) {
    if (blockRequest.kind != blockedClient.kind
        || !Arrays.equals(blockRequest.part, blockedClient.part)) {
      leavePlaces(blockedClient);
      blockedClient.places.clear();
      blockedClient.kind = blockRequest.kind;
      blockedClient.part = blockRequest.part;
      enterAll(blockedClient, blockRequest, now);
    }
    scheduleRetry(blockedClient, blockRequest);
  }

  /** Updates the reply at the timeout, and runs the command again later if it asks for that. */
  private void scheduleRetry(BlockedClient blockedClient, BlockRequest blockRequest) {
    blockedClient.onTimeout = blockRequest.onTimeout;
    forget(blockedClient.again);
    blockedClient.again =
        blockRequest.againMillis > 0
            ? after(blockRequest.againMillis, () -> serveAgain.accept(blockedClient))
            : null;
  }

  private TimerQueue.TimerHandle after(long millis, Runnable task) {
    long nanos = Math.min(millis, Long.MAX_VALUE / 4 / NANOS_PER_MILLI) * NANOS_PER_MILLI;
    return timerQueue.add(clock.nanos() + nanos, task);
  }

  private void forget(TimerQueue.@Nullable TimerHandle deadline) {
    if (deadline != null) {
      timerQueue.remove(deadline);
    }
  }

  private void enterAll(BlockedClient blockedClient, BlockRequest blockRequest, long now) {
    for (int i = blockRequest.firstKey; i < blockRequest.firstKey + blockRequest.keys; i++) {
      enter(blockedClient, i, blockRequest, now);
    }
  }

  private void leavePlaces(BlockedClient blockedClient) {
    for (WaitQueue.Node place : blockedClient.places) {
      observedKeys.of(place.key.name.hash()).leave(place);
    }
  }

  private void enter(BlockedClient blockedClient, int arg, BlockRequest blockRequest, long now) {
    byte[] bytes = blockedClient.command.arg(arg);
    long hash = Hashing.hash(bytes, 0, bytes.length);
    ObservedShard observed = observedKeys.of(hash);
    ObservedKey key = observed.follow(new DatabaseKey(blockedClient.database, bytes, hash));
    byte[] part = blockRequest.part;
    if (part == null) {
      observed.enter(key, blockedClient, blockRequest.type, blockRequest.kind);
    } else {
      observed.enter(key, blockedClient, blockRequest.type, BlockRequest.NOTHING); // for its loss
      observed.enter(
          observed.follow(key, part), blockedClient, blockRequest.type, blockRequest.kind);
    }
    if (blockRequest.wakeOnValueLoss) {
      key.valueChanged(observedKeys.valueOf(key.name, now));
    }
  }

  /**
   * Removes a client from the wait queues of its keys and cancels its timers, once its wait has
   * ended. The keys' shards must be locked.
   */
  public void leave(BlockedClient blockedClient) {
    leavePlaces(blockedClient);
    if (blockedClient.hasTimeout) {
      limited.decrementAndGet();
    }
    forget(blockedClient.deadline);
    forget(blockedClient.again);
    blockedClient.cancelExternalEvent.run();
    waiting.decrementAndGet();
  }

  private void timeOut(BlockedClient blockedClient) {
    if (end(blockedClient)) {
      answerTimeout(blockedClient);
      wakeNext(blockedClient);
    } else if (!blockedClient.isCompleted()) {
      busy.onIdle(() -> timeOut(blockedClient));
    }
  }

  /**
   * Ends a client's wait (CLIENT UNBLOCK). For a command that locks all shards.
   *
   * @param error whether the client gets the error UNBLOCKED, not the reply of its timeout
   * @return false if it is not blocked
   */
  public boolean unblock(Session session, boolean error) {
    if (!(session.waiter() instanceof BlockedClient blockedClient) || !end(blockedClient)) {
      return false;
    }
    BlockedClient next = blockedClient.next;
    if (next != null) {
      observedKeys.makeReady(next); // the command serves it
    }
    if (error) {
      answer(blockedClient, UNBLOCKED);
    } else {
      answerTimeout(blockedClient);
    }
    return true;
  }

  /**
   * Keeps a client blocked across a reload of all data, and has it check its keys again. The caller
   * holds all shard locks.
   *
   * @param reportsLoss whether the client is told if a key is missing from the new data
   */
  public void carryOver(Session session, boolean reportsLoss) {
    if (session.waiter() instanceof BlockedClient blockedClient && !blockedClient.isCompleted()) {
      for (WaitQueue.Node place : blockedClient.places) {
        ObservedKey key = place.key.whole;
        key.valueReloaded(observedKeys.valueOf(key.name, clock.millis()));
      }
      blockedClient.lost &= reportsLoss;
      observedKeys.makeReady(blockedClient);
    }
  }

  /** Ends a client's wait with an error. All shards are locked. */
  public void fail(BlockedClient blockedClient, String line) {
    if (end(blockedClient)) {
      answer(blockedClient, SharedReplies.encode("-" + line));
    }
  }

  /**
   * Waits until the thread that ran this client's blocked command has logged its changes, by
   * briefly taking the same shard locks. Only then can the reply wait for their fsync or commit.
   *
   * @return the command, if that reply acknowledges a write
   */
  public @Nullable CommandSpec awaitLogged(Session session) {
    if (!(session.waiter() instanceof BlockedClient served)) {
      return null;
    }
    if (shards.lockUnless(busy, served.shards)) {
      shards.unlock(served.shards);
    }
    return served.hasWritten ? served.command.spec() : null;
  }

  /** Cancels the blocking command, if any, of a client that has disconnected. */
  public void ended(Session session) {
    if (session.waiter() instanceof BlockedClient blockedClient) {
      ended(blockedClient);
    }
  }

  private void ended(BlockedClient blockedClient) {
    if (end(blockedClient)) {
      wakeNext(blockedClient);
    } else if (!blockedClient.isCompleted()) {
      busy.onIdle(() -> ended(blockedClient));
    }
  }

  private boolean end(BlockedClient blockedClient) {
    if (!shards.lockUnless(busy, blockedClient.shards)) {
      return false;
    }
    try {
      boolean settled = blockedClient.tryComplete();
      if (settled) {
        countUnserved.accept(blockedClient.command.id());
        blockedClient.next = blockedClient.strictFifo ? blockedClient.after() : null;
        leave(blockedClient);
      }
      return settled;
    } finally {
      shards.unlock(blockedClient.shards);
    }
  }

  /** Retries the client that was next in line, which this one may have been holding up. */
  private void wakeNext(BlockedClient blockedClient) {
    BlockedClient next = blockedClient.next;
    if (next != null) {
      serveAgain.accept(next);
    }
  }

  private void answerTimeout(BlockedClient blockedClient) {
    if (blockedClient.runsAtTimeout) {
      blockedClient.awaitsLastRun = true;
      busy.onIdle(() -> serveAgain.accept(blockedClient)); // the caller may hold locks
    } else {
      answer(blockedClient, blockedClient.timeoutReply());
    }
  }

  private void answer(BlockedClient blockedClient, byte[] reply) {
    try {
      blockedClient
          .session
          .clientConnection()
          .answer(DetachedReply.of(reply), () -> {}); // nothing was taken
    } catch (OutOfMemoryError | StackOverflowError e) {
      sessionRegistry.kill(blockedClient.session); // it would stay blocked forever
      throw e;
    }
  }
}
