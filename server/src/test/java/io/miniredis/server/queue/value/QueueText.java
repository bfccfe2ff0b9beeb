package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Formats a queue's whole contents as lines of text, for comparisons. */
public final class QueueText implements QueueVisitor {
  private final List<String> lines = new ArrayList<>();

  private QueueText() {}

  public static List<String> of(QueueValue queue) {
    QueueText text = new QueueText();
    queue.image().show(text);
    return text.lines;
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    lines.add(
        options + " " + lastId + " " + lastDelivery + " " + flags + " " + Arrays.toString(totals));
  }

  @Override
  public void job(QueueJob job) {
    lines.add(
        String.join(
            " ",
            List.of(
                "job",
                job.id(new Slice()).toString(),
                job.payload(new Slice()).toString(),
                job.state().label(),
                "" + job.deliveries(),
                "" + job.delivery(),
                "" + job.priority(),
                "" + (job.isTimed() ? job.due() : 0),
                "" + job.putAt(),
                Arrays.toString(job.error()))));
  }

  @Override
  public void attribute(JobAttribute attribute, Slice value) {
    lines.add("attribute " + attribute + " " + value);
  }

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    lines.add(kind + " " + key + " " + Arrays.toString(value.toBytes()) + " " + time);
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    lines.add("repeat " + name + " " + payload + " " + schedule + " " + at + " " + pending);
  }
}
