package io.miniredis.standalone.logging;

import io.miniredis.server.config.type.LogFormat;
import io.miniredis.server.config.type.LogLevel;
import io.miniredis.server.engine.clock.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes log events on a thread of its own, so that logging never blocks on a disk or a slow reader
 * of the output. At most {@value #ROOM} events wait. Further ones, and those that cannot be
 * written, are dropped and counted; the next successful write adds a line with their number.
 */
final class AsyncLogWriter {
  static final int ROOM = 1024;

  private static final int MAX_AT_ONCE = 256;

  /** An item of the queue: an event, or a marker of {@link #flush}. */
  private record Item(@Nullable LogEvent event, @Nullable CountDownLatch reached) {}

  private final ArrayBlockingQueue<Item> queue = new ArrayBlockingQueue<>(ROOM);
  private final AtomicLong lost = new AtomicLong();
  private final AtomicBoolean started = new AtomicBoolean();
  private final Clock clock = Clock.system();
  private final LogLayout layout;
  private volatile LogSink sink;
  private volatile LogFormat format = LogFormat.TEXT;
  private long reported; // dropped events already reported; confined to the thread
  private @Nullable Throwable why;

  AsyncLogWriter(LogSink sink, LogLayout layout) {
    this.sink = sink;
    this.layout = layout;
  }

  /** Changes the output. */
  void output(LogSink next) {
    sink = next;
  }

  /** Changes the format. */
  void format(LogFormat next) {
    format = next;
  }

  /** Queues an event, or counts it as dropped. Never blocks. */
  void enqueue(LogEvent event) {
    start();
    if (!queue.offer(new Item(event, null))) {
      lost.incrementAndGet();
    }
  }

  long lost() {
    return lost.get();
  }

  /** Waits until all queued events are written, or for the given time. */
  void flush(long millis) {
    if (!started.get()) {
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    CountDownLatch reached = new CountDownLatch(1);
    try {
      if (queue.offer(new Item(null, reached), millis, TimeUnit.MILLISECONDS)) {
        boolean ignored = reached.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void start() {
    if (!started.get() && started.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("mini-redis-log").start(this::run);
    }
  }

  private void run() {
    List<Item> items = new ArrayList<>();
    try {
      while (true) {
        items.add(queue.take());
        queue.drainTo(items, MAX_AT_ONCE - 1);
        write(items);
        items.clear();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // never happens: the thread runs until the process ends
    }
  }

  private void write(List<Item> items) {
    int events = 0;
    for (Item item : items) {
      events += item.event() == null ? 0 : 1;
    }
    try {
      if (events > 0) {
        writeEvents(items);
      }
    } catch (Throwable e) { // including OutOfMemoryError: logging must survive it
      lost.addAndGet(events);
      why = e;
    }
    for (Item item : items) {
      if (item.reached() != null) {
        item.reached().countDown();
      }
    }
  }

  private void writeEvents(List<Item> items) throws IOException {
    StringBuilder out = new StringBuilder();
    long missing = lost.get();
    if (missing > reported) {
      layout.append(out, loss(missing - reported), format);
    }
    for (Item item : items) {
      if (item.event() != null) {
        layout.append(out, item.event(), format);
      }
    }
    sink.write(out.toString().getBytes(StandardCharsets.UTF_8));
    reported = missing;
    why = null;
  }

  private LogEvent loss(long lines) {
    return new LogEvent(
        clock.millis(),
        LogLevel.WARNING,
        AsyncLogWriter.class.getName(),
        Thread.currentThread().getName(),
        lines
            + " log lines were dropped: they could not be written"
            + (why == null ? "" : " (" + why.getMessage() + ")"),
        null);
  }
}
