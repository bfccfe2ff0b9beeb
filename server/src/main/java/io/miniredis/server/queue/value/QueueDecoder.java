package io.miniredis.server.queue.value;

import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.queue.value.format.QueueFormat;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueStats;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import java.io.IOException;

/** Reads a queue from a snapshot or a DUMP payload, in the {@link QueueFormat}. */
final class QueueDecoder {

  private static final int END = 0;

  private final ModuleInput in;

  private final Slice text = new Slice();

  private QueueDecoder(ModuleInput in) {
    this.in = in;
  }

  static QueueValue read(ModuleInput in) throws IOException {
    in.requireVersion(QueueFormat.VERSION, QueueFormat.VERSION);
    QueueBuilder queue = new QueueBuilder(0, in.overflow());
    QueueDecoder decoder = new QueueDecoder(in);
    try {
      int item = decoder.readQueue(queue);
      while (item != END) {
        decoder.readItem(queue, item);
        item = decoder.nextItem();
      }
    } catch (IllegalArgumentException e) {
      throw in.corrupt("a queue in which " + e.getMessage());
    }
    return queue.build();
  }

  /** Reads the kind of the next item; {@link #END} if there is none. */
  private int nextItem() throws IOException {
    if (!in.hasMore()) {
      return END;
    }
    long item = number();
    if (item <= END || item > Byte.MAX_VALUE) {
      throw in.corrupt("an unknown item of a queue");
    }
    return (int) item;
  }

  private void readItem(QueueBuilder queue, int item) throws IOException {
    switch (item) {
      case QueueFormat.JOB -> readJob(queue);
      case QueueFormat.ATTRIBUTE -> queue.attribute(constant(JobAttribute.values()), string());

      case QueueFormat.ENTRY -> queue.entry(constant(QueueEntry.values()), copy(), copy(), time());
      case QueueFormat.REPEAT -> readRepeat(queue);
      default -> throw in.corrupt("an item " + item + " of a queue in the wrong order");
    }
  }

  /** Reads the queue itself with its options and counters. Returns the kind of the next item. */
  private int readQueue(QueueBuilder queue) throws IOException {
    if (nextItem() != QueueFormat.QUEUE) {
      throw in.corrupt("a queue without options");
    }
    QueueOptions options = QueueOptions.DEFAULT;
    long lastId = within(Long.MAX_VALUE);
    long lastDelivery = within(Long.MAX_VALUE);
    int flags = (int) within(Integer.MAX_VALUE);
    long[] totals = new long[QueueStats.SIZE];

    int item = nextItem();
    for (; item == QueueFormat.OPTION || item == QueueFormat.TOTAL; item = nextItem()) {
      if (item == QueueFormat.OPTION) {
        options = options.with(constant(QueueOption.values()), string());
      } else {
        totals[(int) within(totals.length - 1)] = number();
      }
    }
    queue.queue(options, lastId, lastDelivery, flags, totals);
    return item;
  }

  private <E extends Enum<E>> E constant(E[] constants) throws IOException {
    E named = string().oneOf(constants);
    if (named == null) {
      throw in.corrupt("a queue with an unknown property");
    }
    return named;
  }

  private void readJob(QueueBuilder queue) throws IOException {
    Slice id = copy();
    Slice payload = copy();
    JobState state = JobState.values()[(int) within(JobState.values().length - 1)];
    int deliveries = (int) within(Integer.MAX_VALUE);
    long delivery = within(Long.MAX_VALUE);
    long priority = number();
    long due = time();
    long putAt = time();
    byte[] error = within(1) == 0 ? null : copy().array();
    queue.job(id, payload, state, deliveries, delivery, priority, due, putAt, error);
  }

  private void readRepeat(QueueBuilder queue) throws IOException {
    Slice name = copy();
    Slice payload = copy();
    long every = time();
    String cron = string().toString();
    RepeatSchedule schedule =
        new RepeatSchedule(every, cron, within(1) == 1, string().toString(), number());
    if (every == 0 == cron.isEmpty()) {
      throw in.corrupt("a repeating job without a schedule");
    }
    if (every == 0 && CronExpression.parse(cron) == null) {
      throw in.corrupt("a repeating job with an invalid cron expression or an unknown time zone");
    }
    queue.repeat(name, payload, schedule, time(), string());
  }

  private long number() throws IOException {
    return in.readUnsigned();
  }

  private long within(long most) throws IOException {
    long n = number();
    if (n < 0 || n > most) {
      throw in.corrupt("a number of a queue that is out of range: " + n);
    }
    return n;
  }

  private long time() throws IOException {
    return within(QueueJob.LATEST);
  }

  /** Reads a string, valid until the next one is read. */
  private Slice string() throws IOException {
    return in.readString(text);
  }

  private Slice copy() throws IOException {
    text.clear();
    return Slice.of(in.readString());
  }
}
