package io.miniredis.server.pubsub;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of messages for the subscribers of one event loop. Any thread may put mail in; only the
 * loop takes it out. Mail of one thread, or put in under one lock, is delivered in order.
 *
 * <p>The loop is woken once for all mail that arrives until it runs. A mailbox never rejects mail,
 * but reports congestion to {@link Backpressure}.
 */
public final class Mailbox {
  /** A task for the event loop. */
  public interface Mail {
    void deliver();

    /** The approximate heap size in bytes. */
    long heapBytes();
  }

  private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);
  // less than a subscriber's output buffer limit
  private static final long CONGESTION_BYTES = 4L << 20;
  private static final Mail END = new End();

  private final Queue<Mail> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong heapBytes = new AtomicLong();
  private final AtomicBoolean congested = new AtomicBoolean();
  private final AtomicBoolean wakeupPending = new AtomicBoolean();
  private final Runnable wakeup = this::onWakeup;
  private final Backpressure backpressure;
  private volatile Executor loop = task -> {};

  /** The number of its event loop, from 0. */
  public final int eventLoop;

  /** Shared by the mailboxes of a server: see {@link Outbox}. */
  final Object orderLock;

  Mailbox(int eventLoop, Backpressure backpressure, Object orderLock) {
    this.orderLock = orderLock;
    this.eventLoop = eventLoop;
    this.backpressure = backpressure;
  }

  private static final class End implements Mail {
    @Override
    public void deliver() {}

    @Override
    public long heapBytes() {
      return 0;
    }
  }

  /**
   * Sets the event loop.
   *
   * @param loop runs tasks in order on the loop's thread
   */
  public void bind(Executor loop) {
    this.loop = loop;
  }

  /** Runs a task on the event loop's thread, after its current one. */
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /** The heap of the mail that is not delivered yet. */
  long heapBytes() {
    return heapBytes.get();
  }

  /** Adds mail, through the thread's {@link Outbox} if that is open. */
  public void put(Mail mail) {
    Outbox.post(this, mail);
  }

  /** As {@link #put}, but after all other mail of this client's command, if it is the cause. */
  public void putAfterCommand(Subscriber client, Mail mail) {
    Outbox.postAfterCommand(client, this, mail);
  }

  /** Counts mail before it is enqueued, so that its delivery ends the congestion that it causes. */
  void reserve(long bytes) {
    if (heapBytes.addAndGet(bytes) > CONGESTION_BYTES && congested.compareAndSet(false, true)) {
      backpressure.loopCongested();
    }
  }

  void enqueue(Mail mail) {
    queue.add(mail);
  }

  /** Must follow {@link #enqueue}. */
  void wakeUp() {
    if (!wakeupPending.get() && wakeupPending.compareAndSet(false, true)) {
      loop.execute(wakeup);
    }
  }

  private void onWakeup() {
    wakeupPending.set(false); // mail that arrives from here on wakes the loop again
    deliver();
  }

  /**
   * Delivers the mail that is here now; later mail waits for the next call. Runs on the event loop.
   */
  public void deliver() {
    if (queue.isEmpty()) {
      return;
    }
    queue.add(END);
    for (Mail mail = queue.poll(); mail != END && mail != null; mail = queue.poll()) {
      heapBytes.addAndGet(-mail.heapBytes());
      deliverOrLog(mail);
    }
    if (congested.get()
        && heapBytes.get() < CONGESTION_BYTES / 2
        && congested.compareAndSet(true, false)) {
      backpressure.loopRelieved();
    }
  }

  static void deliverOrLog(Mail mail) {
    try {
      mail.deliver();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("a message was not delivered", e);
    }
  }
}
