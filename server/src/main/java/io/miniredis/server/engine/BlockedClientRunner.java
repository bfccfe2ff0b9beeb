package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.blocking.BlockRequest;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.blocking.ObservedKey;
import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.blocking.WaitQueue;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.ReplyMemory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.table.Recycler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves blocked clients: runs their commands again when their keys have changed. Keys are served
 * in the order of their changes, and the clients of a key in the order of their arrival.
 *
 * <p>It runs under the locks of the changing command. Write commands have also locked the shards
 * that the blocked clients of their keys need ({@link ObservedKeys#extendToWaiters}). Expiry locks
 * only its own shard; a blocked client that needs more is served at once if the other locks are
 * free, or else after the shard is unlocked. Used by one thread.
 */
public final class BlockedClientRunner {
  /** Runs work for a blocked client outside of any command. Any thread may call it. */
  interface Later {
    void serveAgain(BlockedClient blockedClient);

    void undoDelivery(BlockedClient blockedClient, DeliveryUndo undo);
  }

  private static final Logger LOG = LoggerFactory.getLogger(BlockedClientRunner.class);

  private final EventLoopState loop;
  private final CommandRunner runner;
  private final CommandLocks locks;
  private final CommandTable commands;
  private final BlockedClients blockedClients;
  private final SessionRegistry sessionRegistry;
  private final BusyScript busy;
  private final PausedCommands pausedCommands;
  private final ServerConditions conditions;
  private final Later later;
  private final Shards shards;
  private final ObservedKeys observedKeys;
  private final LoadingState loading;
  private final Call call;
  private final ReplyMemory replyMemory;
  private final ReplyWriter reply;
  private final List<ObservedKey> ready = new ArrayList<>();
  private final Deque<BlockedClient> postponed = new ArrayDeque<>();
  private long held; // shards locked while clients are served

  BlockedClientRunner(
      CallParts parts,
      EventLoopState loop,
      CommandRunner runner,
      CommandLocks locks,
      CommandTable commands,
      BlockedClients blockedClients,
      SessionRegistry sessionRegistry,
      BusyScript busy,
      PausedCommands pausedCommands,
      Later later) {
    this.loop = loop;
    this.runner = runner;
    this.locks = locks;
    this.commands = commands;
    this.blockedClients = blockedClients;
    this.sessionRegistry = sessionRegistry;
    this.busy = busy;
    this.pausedCommands = pausedCommands;
    this.later = later;
    conditions = parts.conditions();
    shards = parts.shards();
    observedKeys = parts.observedKeys();
    loading = parts.loading();
    replyMemory = ReplyMemory.forClients(loop.memory);
    reply = replyMemory.writer();
    call = new Call(parts, loop, reply, CallMode.SERVED);
  }

  /**
   * Retries the commands of clients that are blocked on changed keys in the locked shards.
   *
   * @param locked the bit mask of the locked shards
   * @return the bit mask of the shards that are locked now, which may include more
   */
  long serve(long locked) {
    held = locked;
    try {
      serveReady();
    } catch (RuntimeException | Error e) {
      shards.unlock(held & ~locked); // the caller unlocks the others
      ready.clear();
      throw e;
    }
    return held;
  }

  /**
   * Saves a copy of the command, and blocks its client on the requested keys.
   *
   * @param shards the bit mask of the shards of the command's keys
   */
  void park(Call blocked, CommandTable.Row row, long shards) {
    BlockRequest request = blocked.block().request();
    QueuedCommand saved =
        QueuedCommand.of(row.id(), row.spec(), blocked, request.replaced, Recycler.NONE);
    blockedClients.park(blocked.session(), saved, shards, request, loop.millis);
  }

  /** Serves clients that are blocked on expired or evicted keys, and unlocks the shards. */
  public void serveAndUnlock(long locked) {
    long all = locked;
    boolean anyReady = observedKeys.hasReady(locked);
    try {
      if (anyReady) {
        all = serve(locked);
      }
    } finally {
      locks.unlock(all);
    }
    if (anyReady) {
      serveRest();
    }
  }

  private void serveReady() {
    while (observedKeys.hasReady(held)) {
      loop.readTime(held); // a long transaction may have outlived its keys
      observedKeys.takeReady(held, ready);
      ready.sort(Comparator.comparingLong(f -> f.ready));
      for (ObservedKey key : ready) {
        key.ready = 0;
      }
      if (loading.isOn()) {
        ready.clear(); // the data is incomplete; the end of the load makes all clients ready
      }
      for (ObservedKey key : ready) {
        if (key.whole == key) {
          observedKeys.refresh(key, loop.millis);
        }
        for (int i = key.queues().size() - 1; i >= 0; i--) { // backwards, as a queue may be removed
          serve(key, key.queues().get(i));
        }
      }
      ready.clear();
    }
  }

  /**
   * Retries the commands of blocked clients that were skipped earlier, because they needed shard
   * locks that were not available. The caller must hold no lock.
   */
  void serveRest() {
    for (BlockedClient w = postponed.poll(); w != null; w = postponed.poll()) {
      servePostponed(w);
    }
  }

  /**
   * Runs a blocked client's command again without a change of its keys. The caller must hold no
   * lock.
   */
  void serveAgain(BlockedClient blockedClient) {
    postponed.add(blockedClient);
    serveRest();
  }

  private void servePostponed(BlockedClient blockedClient) {
    long locked = observedKeys.lockToServe(blockedClient.shards);
    if (locked == 0) {
      busy.onIdle(() -> later.serveAgain(blockedClient));
      return;
    }
    try {
      if (blockedClient.awaitsLastRun) {
        blockedClient.awaitsLastRun = false;
        run(blockedClient, true);
      } else {
        observedKeys.makeReady(blockedClient); // for those after it, if it is no longer blocked
      }
      locked = serve(locked);
    } finally {
      locks.unlock(locked);
    }
  }

  private void serve(ObservedKey key, WaitQueue queue) {
    if (runner.holdsBlockedClients()) {
      return;
    }
    WaitQueue.Node last = queue.last(); // clients that join meanwhile are served later
    WaitQueue.Node place = queue.first();
    while (place != null) {
      Value value = observedKeys.valueOf(key.whole.name, loop.millis);
      boolean right = queue.canBeServed(value);
      BlockedClient blockedClient = place.waiter;
      if (!right && !queue.wakesOnDelete() && !blockedClient.lost) {
        return; // the value is gone, for all clients in the queue
      }
      WaitQueue.Node after = place == last ? null : place.after;
      boolean wanted = right || blockedClient.wakeOnDelete || blockedClient.lost;
      wanted &= blockedClient.filter.wakes(value, loop.millis);
      if (wanted && !blockedClient.isCompleted() && !blockedClient.session.closing()) {
        long more = blockedClient.shards & ~held;
        if (more != 0 && !shards.tryLock(more)) {
          postponed.add(blockedClient); // with all after it, to keep the order
          return;
        }
        held |= more;
        serve(blockedClient);
        if (blockedClient.strictFifo && blockedClient.waitsAt(place)) {
          return; // strict order: later clients must wait
        }
      }
      place = after;
    }
  }

  private void serve(BlockedClient blockedClient) {
    if (pausedCommands.appliesTo(blockedClient.command.spec().flagBits)) {
      // onIdle leaves the thread that ends the pause, which may hold locks
      pausedCommands.onEnd(() -> busy.onIdle(() -> later.serveAgain(blockedClient)));
      return;
    }
    run(blockedClient, false);
  }

  /**
   * Runs a blocked client's command, and sends its reply unless it blocks again.
   *
   * @param hasTimedOut whether its wait has ended already
   */
  private void run(BlockedClient blockedClient, boolean hasTimedOut) {
    Durability.Need ofRunningClient = loop.takeNeed();
    try {
      begin(blockedClient);
      call.block().setValueLost(blockedClient.lost);
      blockedClient.lost = false;
      if (hasTimedOut) {
        call.block().setTimedOut();
      }
      if (hasTimedOut && loading.isOn()) {
        blockedClient.onTimeout.reply(reply); // the data is incomplete
      } else {
        runner.runServed(call, commands.row(blockedClient.command.id()), reply);
      }
      blockedClient.hasWritten = loop.takeNeed() != Durability.Need.NONE;
      if (hasTimedOut) {
        sendReply(blockedClient);
      } else if (call.block().isRequested()) {
        blockedClients.waitOn(blockedClient, call.block().request(), loop.millis);
      } else if (blockedClient.tryComplete()) {
        blockedClients.leave(blockedClient);
        sendReply(blockedClient);
      }
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      LOG.error("Closing blocked client {}, which cannot be served", blockedClient.session.id(), e);
      sessionRegistry.kill(blockedClient.session); // it would stay blocked forever
    } finally {
      loop.require(ofRunningClient);
      finish();
    }
  }

  private void sendReply(BlockedClient blockedClient) {
    DeliveryUndo undo = call.block().undo();
    if (undo != DeliveryUndo.NOTHING) {
      shards.keepLargeElements(blockedClient.shards);
    }
    boolean delivered = false;
    DetachedReply answer = null;
    try {
      answer = replyMemory.detach();
      delivered =
          blockedClient
              .session
              .clientConnection()
              .answer(answer, () -> later.undoDelivery(blockedClient, undo));
    } finally {
      if (!delivered) {
        if (answer != null) {
          answer.drop();
        }
        putBack(blockedClient, undo);
      }
    }
  }

  private void begin(BlockedClient blockedClient) {
    QueuedCommand saved = blockedClient.command;
    saved.show(call);
    reply.protocol(blockedClient.session.protocol());
    call.begin(blockedClient.session, saved.spec(), loop.readTime(blockedClient.shards));
    call.useDatabase(blockedClient.database);
    locks.declare(call, saved.spec());
  }

  private void finish() {
    reply.clear();
    call.end();
    call.forget();
  }

  /** Puts back popped elements of a client that disconnected before it got the reply. */
  void undoDelivery(BlockedClient blockedClient, DeliveryUndo undo) {
    long locked = observedKeys.lockToServe(blockedClient.shards);
    if (locked == 0) {
      busy.onIdle(() -> later.undoDelivery(blockedClient, undo));
      return;
    }
    try {
      begin(blockedClient);
      putBack(blockedClient, undo);
    } finally {
      finish();
      try {
        locked = serve(locked);
      } finally {
        locks.unlock(locked);
      }
    }
    serveRest();
  }

  private void putBack(BlockedClient blockedClient, DeliveryUndo undo) {
    if (conditions.has(ServerConditions.REPLICA)
        && !conditions.has(ServerConditions.WRITABLE_REPLICA)) {
      return; // the server has been demoted since, and must not differ from its master
    }
    try {
      undo.run(call);
    } catch (CommandError e) {
      LOG.debug(
          "Could not put back the element that {} removed", blockedClient.command.spec().name(), e);
    }
  }
}
