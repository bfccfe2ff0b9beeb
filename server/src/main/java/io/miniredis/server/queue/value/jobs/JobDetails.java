package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.jobs.JobMembership.Place;
import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The optional attributes of a job. They have an object of their own, since most jobs have none.
 */
public final class JobDetails {
  private static final int OBJECT_BYTES = 56;
  private static final int ORIGIN_BYTES = 80;

  /** The message of the last failure. */
  public byte @Nullable [] error;

  @Nullable JobExpiry expiry;
  public @Nullable JobMembership member;
  @Nullable JobOrigin origin;
  public @Nullable JobProgress progress;

  /** The failed attempts, packed by {@link JobAttempt}; never changed in place. */
  public byte @Nullable [] attempts;

  /** The headers, packed by {@link JobHeaders}; never changed in place. */
  byte @Nullable [] headers;

  /** The job of the same id that takes this one's place when its delivery ends. */
  @Nullable QueueJob successor;

  JobIsolation isolation = JobIsolation.NONE;
  JobLimits limits = JobLimits.NONE;

  JobFlow flow = JobFlow.NONE;

  long bytes() {
    byte[] e = error;
    JobOrigin o = origin;
    QueueJob next = successor;
    return OBJECT_BYTES
        + (e == null ? 0 : PackedRecord.heapBytes(e))
        + (progress == null ? 0 : progress.bytes())
        + (attempts == null ? 0 : PackedRecord.heapBytes(attempts))
        + (headers == null ? 0 : PackedRecord.heapBytes(headers))
        + (expiry == null ? 0 : JobExpiry.BYTES)
        + (member == null ? 0 : JobMembership.BYTES)
        + (limits.isEmpty() ? 0 : JobLimits.BYTES)
        + (flow == JobFlow.NONE ? 0 : flow.bytes())
        + (o == null
            ? 0
            : ORIGIN_BYTES
                + HeapSize.ofContent(o.queue().length())
                + HeapSize.ofContent(o.id().length()))
        + (next == null ? 0 : next.bytes());
  }

  /**
   * Visits the attributes that come from the options of a put, and that a put with REPLACE
   * overwrites.
   */
  void showPutOptions(BiConsumer<JobAttribute, Slice> visitor) {
    if (expiry != null) {
      visitor.accept(JobAttribute.EXPIRY, new Slice().number(expiry.due));
    }
    if (!limits.isEmpty()) {
      visitor.accept(JobAttribute.LIMITS, limits.text());
    }
    if (headers != null) {
      visitor.accept(JobAttribute.HEADERS, Slice.of(headers));
    }
  }

  /** Passes the attributes to a visitor. */
  public void show(QueueJob job, QueueVisitor image) {
    if (isolation != JobIsolation.NONE) {
      image.attribute(JobAttribute.ISOLATION, Slice.of(isolation.name()));
    }
    showPutOptions(image::attribute);
    if (progress != null) {
      image.attribute(JobAttribute.PROGRESS, progress.text());
    }
    if (attempts != null) {
      image.attribute(JobAttribute.ATTEMPTS, Slice.of(attempts));
    }

    JobMembership m = member;
    if (m != null) {
      boolean waits = job.isWaiting() && m.place != Place.OFFERED && m.place != Place.RETRYING;
      image.attribute(
          waits ? JobAttribute.WAITING_GROUP : JobAttribute.GROUP, m.group.name(new Slice()));
      if (job.active) {
        image.attribute(JobAttribute.ACTIVE, new Slice());
      }
      GroupTurns.show(job, image);
    }
    flow.show(image::attribute);
    JobOrigin o = origin;
    if (o != null) {
      image.attribute(JobAttribute.ORIGIN, Slice.of(o.toString()));
    }
  }
}
