package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.CachedRecord;
import io.miniredis.server.value.table.PackedRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A job as the cache has it. Beside what a snapshot saves, it keeps the two numbers with which this
 * server orders equal times.
 *
 * @param job in no list and no index
 * @param arrival of a delayed job: see {@link DelayedJobs}
 * @param serial of a dead letter: see {@link DeadLetter}
 */
public record ColdRecord(QueueJob job, long arrival, long serial) {
  private static final JobState[] STATES = JobState.values();
  private static final JobMembership.Place[] PLACES = JobMembership.Place.values();
  private static final int FIXED_BYTES = 128;

  // The bits that say which parts follow.
  private static final int THROTTLED = 1;
  private static final int SCHEDULED = 1 << 1;
  private static final int PRIORITY = 1 << 2;
  private static final int DELIVERED = 1 << 3;
  private static final int CONSUMER = 1 << 4;
  private static final int ERROR = 1 << 5;
  private static final int EXPIRY = 1 << 6;
  private static final int GROUP = 1 << 7;
  private static final int ORIGIN = 1 << 8;
  private static final int PROGRESS = 1 << 9;
  private static final int ATTEMPTS = 1 << 10;
  private static final int HEADERS = 1 << 11;
  private static final int LIMITS = 1 << 12;
  private static final int DETAILS = -ERROR;

  /** The id, the time of the put and the payload, without the foreign bytes of a recycled array. */
  byte[] body() {
    byte[] record = job.record;
    return PackedRecord.isRecycled(record)
        ? PackedRecord.of(job.id(new Slice()), PackedRecord.value(record, new Slice()))
        : record;
  }

  /** Encodes all else. */
  ByteBuffer fields() {
    JobDetails d = job.details;
    QueueConsumer consumer = job.isHeld() ? job.consumer : null;
    JobGroup group = job.group();
    long most = FIXED_BYTES + (d == null ? 0 : 2 * d.bytes());
    most +=
        (consumer == null ? 0 : consumer.record.length) + (group == null ? 0 : group.record.length);
    ByteBuffer out = ByteBuffer.allocate((int) most);
    int parts = (job.throttled ? THROTTLED : 0) | (job.scheduled ? SCHEDULED : 0);
    out.putShort((short) 0).put((byte) job.state.ordinal()).putLong(job.due);
    if (job.state == JobState.DELAYED) {
      out.putLong(arrival);
    }
    if (job instanceof QueueJob.Prioritized) {
      parts |= PRIORITY;
      out.putLong(job.priority());
    }
    if (job.deliveries != 0 || job.delivery != 0) {
      parts |= DELIVERED;
      out.putInt(job.deliveries).putLong(job.delivery);
    }
    parts |= put(out, CONSUMER, consumer == null ? null : consumer.name());
    parts |= d == null ? 0 : putDetails(d, out);
    return out.putShort(0, (short) parts).flip();
  }

  private int putDetails(JobDetails d, ByteBuffer out) {
    int parts = put(out, ERROR, d.error);
    if (d.expiry != null) {
      parts |= EXPIRY;
      out.putLong(d.expiry.due);
    }
    if (d.member != null) {
      parts |= put(out, GROUP, d.member.group.name(new Slice()));
      out.put((byte) d.member.place.ordinal());
    }
    if (d.origin != null) {
      parts |= put(out, ORIGIN, d.origin.toString().getBytes(StandardCharsets.ISO_8859_1));
      out.putLong(serial);
    }
    parts |= put(out, PROGRESS, d.progress == null ? null : d.progress.text());
    parts |= put(out, ATTEMPTS, d.attempts);
    parts |= put(out, HEADERS, d.headers);
    return parts | put(out, LIMITS, d.limits.isEmpty() ? null : d.limits.text());
  }

  private static int put(ByteBuffer out, int part, byte @Nullable [] bytes) {
    return bytes == null ? 0 : put(out, part, Slice.of(bytes));
  }

  private static int put(ByteBuffer out, int part, @Nullable Slice text) {
    if (text == null) {
      return 0;
    }
    out.putInt(text.length()).put(text.array(), text.offset(), text.length());
    return part;
  }

  /**
   * Decodes a job.
   *
   * @param groups finds its group by name
   */
  public static ColdRecord of(CachedRecord record, Function<Slice, JobGroup> groups) {
    ByteBuffer in = record.fields().rewind();
    int parts = in.getShort();
    JobState state = STATES[in.get()];
    long due = in.getLong();
    long arrival = state == JobState.DELAYED ? in.getLong() : 0;
    QueueJob job =
        (parts & PRIORITY) == 0
            ? new QueueJob(record.body())
            : new QueueJob.Prioritized(record.body(), in.getLong());
    job.due = due;
    JobLifecycle.recreate(job, state, (parts & THROTTLED) != 0, (parts & SCHEDULED) != 0);
    if ((parts & DELIVERED) != 0) {
      JobLifecycle.restoreDeliveries(job, in.getInt(), in.getLong());
    }
    QueueConsumer consumer = (parts & CONSUMER) == 0 ? null : new QueueConsumer(text(in));
    if (consumer != null) {
      consumer.listed = false;
      consumer.due = job.deliveredAt();
    }
    JobDetails details = (parts & DETAILS) == 0 ? null : new JobDetails();
    long serial = details == null ? 0 : readDetails(in, parts, job, details, groups);
    JobLifecycle.recreate(job, consumer, details);
    return new ColdRecord(job, arrival, serial);
  }

  private static long readDetails(
      ByteBuffer in, int parts, QueueJob job, JobDetails d, Function<Slice, JobGroup> groups) {
    d.error = (parts & ERROR) == 0 ? null : text(in).toBytes();
    d.expiry = (parts & EXPIRY) == 0 ? null : new JobExpiry(job, in.getLong());
    if ((parts & GROUP) != 0) {
      d.member = new JobMembership(groups.apply(text(in)), job);
      d.member.place = PLACES[in.get()];
    }
    d.origin = (parts & ORIGIN) == 0 ? null : JobOrigin.parse(text(in));
    long serial = d.origin == null ? 0 : in.getLong();
    d.progress = (parts & PROGRESS) == 0 ? null : JobProgress.parse(text(in));
    d.attempts = (parts & ATTEMPTS) == 0 ? null : text(in).toBytes();
    d.headers = (parts & HEADERS) == 0 ? null : text(in).toBytes();
    d.limits = (parts & LIMITS) == 0 ? JobLimits.NONE : JobLimits.parse(text(in));
    return serial;
  }

  private static Slice text(ByteBuffer in) {
    int length = in.getInt();
    Slice text = new Slice().wrap(in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
    return text;
  }
}
