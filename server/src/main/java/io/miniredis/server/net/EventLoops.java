package io.miniredis.server.net;

import io.miniredis.server.engine.CommandDispatcher;
import io.miniredis.server.pubsub.PubSub;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loops that serve clients: at most one for each dispatcher of the engine. The first
 * exists from the start. Each other one is created for its first connection, so that a server with
 * few clients has few threads, selectors and buffers on any number of cores.
 */
final class EventLoops {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

  /** An event loop with the things that its connections share. */
  record Loop(ReentrantEventLoop executor, EventLoopContext context) {}

  private final List<CommandDispatcher> dispatchers;
  private final PubSub pubsub;
  private final NettyTransport transport;
  private final Executor threads =
      new ThreadPerTaskExecutor(new EventLoopThreadFactory("mini-redis"));
  private final AtomicReferenceArray<@Nullable Loop> loops;
  private final Loop first;
  private final AtomicInteger turn = new AtomicInteger();
  private @Nullable LoopBalancer balancer;
  private boolean closed;
  private boolean warned;

  EventLoops(List<CommandDispatcher> dispatchers, PubSub pubsub, NettyTransport transport) {
    this.dispatchers = dispatchers;
    this.pubsub = pubsub;
    this.transport = transport;
    loops = new AtomicReferenceArray<>(dispatchers.size());
    first = create(0);
  }

  /** The maximum number of loops, including those not created yet. */
  int size() {
    return loops.length();
  }

  /** The loop that also runs the timers, and the commands of the embedding program. */
  ReentrantEventLoop first() {
    return first.executor;
  }

  /**
   * Chooses the loop for a new connection, round-robin, beginning with the one that exists already.
   */
  ReentrantEventLoop next() {
    return get(Math.floorMod(turn.getAndIncrement(), size())).executor;
  }

  /**
   * Returns the event loop at this index, creating it if necessary. Falls back to the first loop if
   * it cannot be created.
   */
  Loop get(int index) {
    Loop loop = loops.get(index);
    return loop != null ? loop : createOrFirst(index);
  }

  /** The loop with an index; null if it has had no connection yet. */
  @Nullable Loop find(int index) {
    return loops.get(index);
  }

  /** The loops that exist now. */
  List<ReentrantEventLoop> existing() {
    List<ReentrantEventLoop> existing = new ArrayList<>();
    for (int i = 0; i < size(); i++) {
      Loop loop = loops.get(i);
      if (loop != null) {
        existing.add(loop.executor);
      }
    }
    return existing;
  }

  /** Queues a task on a loop. If that loop has not been created yet, the caller runs the task. */
  void executeAfterItsWork(int index, Runnable task) {
    Loop loop = loops.get(index);
    if (loop == null) {
      task.run();
    } else {
      loop.executor.execute(task);
    }
  }

  /** The context of the event loop with which a channel is registered. */
  EventLoopContext contextOf(Channel channel) {
    EventLoop executor = channel.eventLoop();
    for (int i = 0; i < size(); i++) {
      Loop loop = loops.get(i);
      if (loop != null && loop.executor == executor) {
        return loop.context;
      }
    }
    throw new IllegalStateException("a connection on an event loop that is not this server's");
  }

  /** Lets connections move between the loops. Call it before the first connection. */
  synchronized void balanceWith(LoopBalancer balancer) {
    this.balancer = balancer;
    first.context.balancer = balancer;
  }

  private synchronized Loop createOrFirst(int index) {
    Loop loop = loops.get(index);
    if (loop != null || closed) {
      return Objects.requireNonNullElse(loop, first);
    }
    try {
      return create(index);
    } catch (ChannelException | IllegalStateException e) {
      if (!warned) {
        warned = true;
        LOG.warn(
            "Cannot create event loop {}. The first loop serves its clients until that works. If"
                + " the process lacks file descriptors, raise 'ulimit -n'",
            index,
            e);
      }
      return first;
    }
  }

  private Loop create(int index) {
    ReentrantEventLoop executor = new ReentrantEventLoop(threads, transport.handlers());
    EventLoopContext context =
        new EventLoopContext(
            dispatchers.get(index), executor::executeAfterIo, executor::runPendingTasks);
    context.balancer = balancer;
    context.staging = transport.canSendDirectly() ? new StagingBuffer() : null;
    pubsub.mailbox(index).bind(task -> NettyLoop.executeIfOpen(executor, task));
    Loop loop = new Loop(executor, context);
    loops.set(index, loop);
    return loop;
  }

  /**
   * Closes all connections, and ends the loops.
   *
   * @return false if a loop has not ended in time
   */
  boolean close(long timeout, TimeUnit unit) {
    synchronized (this) {
      closed = true;
    }
    List<Future<?>> ends = new ArrayList<>();
    existing().forEach(loop -> ends.add(loop.end()));
    long deadline = System.nanoTime() + unit.toNanos(timeout);
    return ends.stream()
        .allMatch(
            end -> end.awaitUninterruptibly(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
  }
}
