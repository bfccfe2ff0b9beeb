package io.miniredis.server.persistence.rdb;

import io.miniredis.server.queue.value.CronExpression;
import io.miniredis.server.queue.value.JobAttribute;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.QueueBuilder;
import io.miniredis.server.queue.value.QueueEntry;
import io.miniredis.server.queue.value.QueueOption;
import io.miniredis.server.queue.value.QueueOptions;
import io.miniredis.server.queue.value.QueueStats;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatSchedule;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;

/** Decodes queues. */
final class QueueDecoder {

  private final RdbInput in;

  private final Slice text = new Slice();

  private QueueDecoder(RdbInput in) {
    this.in = in;
  }

  /** Decodes a queue, after its module id. */
  static QueueValue read(RdbInput in) throws IOException {
    QueueBuilder queue = new QueueBuilder();
    QueueDecoder decoder = new QueueDecoder(in);
    long offset = in.offset();
    try {
      int item = decoder.readQueue(queue);
      while (item != QueueFormat.END) {
        decoder.readItem(queue, item);
        item = decoder.nextItem();
      }
    } catch (IllegalArgumentException e) {
      throw in.corrupt("a queue from offset " + offset + " on in which " + e.getMessage());
    }
    return queue.build();
  }

  /** Reads the kind of the next item; {@link QueueFormat#END} if there is none. */
  private int nextItem() throws IOException {
    long code = in.readLength();
    if (code == QueueFormat.END) {
      return QueueFormat.END;
    }
    long item = code == QueueFormat.UNSIGNED ? in.readLength() : 0;
    if (item <= QueueFormat.END || item > Byte.MAX_VALUE) {
      throw in.corrupt("an unknown item of a queue");
    }
    return (int) item;
  }

  private void readItem(QueueBuilder queue, int item) throws IOException {
    switch (item) {
      case QueueFormat.JOB -> readJob(queue);
      case QueueFormat.ATTRIBUTE -> queue.attribute(constant(JobAttribute.values()), string());
      case QueueFormat.REMEMBERED -> queue.remembered(copy(), time());
      case QueueFormat.RESULT -> queue.result(copy(), copy(), time());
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
    if (in.readLength() != QueueFormat.UNSIGNED) {
      throw in.corrupt("a queue with a missing number");
    }
    return in.readLength();
  }

  private long within(long most) throws IOException {
    long n = number();
    if (n < 0 || n > most) {
      throw in.corrupt("a number of a queue that is out of range: " + n);
    }
    return n;
  }

  private long time() throws IOException {
    return within(QueueFormat.LATEST);
  }

  /** Reads a string, valid until the next one is read. */
  private Slice string() throws IOException {
    expectString();
    return in.readString(text);
  }

  private Slice copy() throws IOException {
    expectString();
    text.clear();
    return Slice.of(in.readStringToKeep());
  }

  private void expectString() throws IOException {
    if (in.readLength() != QueueFormat.STRING) {
      throw in.corrupt("a queue with a missing string");
    }
  }
}
