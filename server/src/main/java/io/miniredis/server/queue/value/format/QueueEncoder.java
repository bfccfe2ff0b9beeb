package io.miniredis.server.queue.value.format;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleOutput;
import java.nio.charset.StandardCharsets;

/** Writes a queue to a snapshot or a DUMP payload, in the {@link QueueFormat}. */
public final class QueueEncoder implements QueueVisitor {
  /**
   * Shorter payloads are not compressed: they seldom shrink, and trying costs more than writing the
   * job.
   */
  private static final int MIN_LENGTH_TO_COMPRESS = 256;

  private final ModuleOutput out;
  private final Runnable atEnd;
  private final Slice text = new Slice();

  public QueueEncoder(ModuleOutput out, Runnable atEnd) {
    this.out = out;
    this.atEnd = atEnd;
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    number(QueueFormat.QUEUE);
    number(lastId);
    number(lastDelivery);
    number(flags);
    for (QueueOption option : QueueOption.values()) {
      if (option.isKey()
          ? !options.text(option).isEmpty()
          : options.value(option) != QueueOptions.DEFAULT.value(option)) {
        number(QueueFormat.OPTION);
        text(option.name());
        text(options.text(option));
      }
    }
    for (int i = 0; i < totals.length; i++) {
      if (totals[i] != 0) {
        number(QueueFormat.TOTAL);
        number(i);
        number(totals[i]);
      }
    }
  }

  @Override
  public void job(QueueJob job) {
    number(QueueFormat.JOB);
    string(job.id(text));
    payload(job.payload(text));
    number(job.state().ordinal());
    number(job.deliveries());
    number(job.delivery());
    number(job.priority());
    time(job.due());
    time(job.putAt());
    byte[] error = job.error();
    number(error == null ? 0 : 1);
    if (error != null) {
      string(Slice.of(error));
    }
  }

  @Override
  public void attribute(JobAttribute attribute, Slice value) {
    number(QueueFormat.ATTRIBUTE);
    text(attribute.name());
    string(value);
  }

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    number(QueueFormat.ENTRY);
    text(kind.name());
    string(key);
    payload(value);
    time(time);
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    number(QueueFormat.REPEAT);
    string(name);
    string(payload);
    number(schedule.every());
    text(schedule.cron());
    number(schedule.runsMissed() ? 1 : 0);
    text(schedule.group());
    number(schedule.priority());
    time(at);
    string(pending);
  }

  @Override
  public void end() {
    atEnd.run();
  }

  private void number(long n) {
    out.writeUnsigned(n);
  }

  /**
   * Writes a timestamp, clamped to the range that the decoder accepts. Extreme times from RESTORE
   * can lead beyond it.
   */
  private void time(long millis) {
    number(Math.clamp(millis, 0, QueueJob.LATEST));
  }

  private void string(Slice text) {
    out.writeString(text);
  }

  private void payload(Slice payload) {
    if (payload.length() >= MIN_LENGTH_TO_COMPRESS) {
      string(payload);
    } else {
      out.writeUncompressed(payload);
    }
  }

  private void text(String latin1) {
    string(Slice.of(latin1.getBytes(StandardCharsets.ISO_8859_1)));
  }
}
