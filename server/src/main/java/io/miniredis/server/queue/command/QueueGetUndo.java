package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.DeliveryUndo;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Undoes the delivery of jobs to a blocked client that has disconnected. */
final class QueueGetUndo implements DeliveryUndo {
  private record Job(
      int key,
      byte[] id,
      int before,
      long delivery,
      Slice payload,
      long priority,
      long put,
      Slice group,
      byte @Nullable [] headers,
      JobLimits limits) {}

  private static final Slice NOTHING = new Slice();

  private final List<Job> jobs = new ArrayList<>(1);

  void add(int key, QueueJob job) {
    Slice view = new Slice();
    long delivery = job.delivery();
    Slice group = job.group() == null ? null : job.group(new Slice());
    jobs.add(
        new Job(
            key,
            job.id(view).toBytes(),
            job.deliveries() - 1,
            delivery,
            delivery > 0 ? NOTHING : DeliveryUndo.keep(job.payload(view), HeapMeter.unlimited()),
            job.priority(),
            job.putAt(),
            group == null ? NOTHING : group,
            job.headers(),
            job.limits()));
  }

  @Override
  public void run(Call call) {
    for (int i = jobs.size() - 1;
        i >= 0;
        i--) { // the last first, so that the first is the next to be taken
      Job given = jobs.get(i);
      QueueValue queue = call.find(given.key, QueueValue.TYPE);
      if (queue != null) {
        release(call, queue, given);
        call.changed(given.key, QueueEvents.RELEASE);
      }
    }
  }

  private static void release(Call call, QueueValue queue, Job given) {
    Slice id = Slice.of(given.id);
    if (given.delivery == 0) {
      Slice payload = given.payload;
      QueueJob restored =
          QueueOperations.UNTAKE.apply(
              call,
              given.key,
              queue,
              id,
              payload,
              given.put,
              given.before,
              given.priority,
              given.group);
      if (restored != null && given.headers != null) {
        Slice headers = Slice.of(given.headers);
        QueueOperations.ATTRIBUTE.apply(
            call, given.key, queue, restored, JobAttribute.HEADERS, headers);
      }
      if (restored != null && !given.limits.isEmpty()) {
        QueueOperations.ATTRIBUTE.apply(
            call, given.key, queue, restored, JobAttribute.LIMITS, given.limits.text());
      }
      return;
    }
    QueueJob job = queue.find(id);
    if (job != null && job.state() == JobState.LEASED && job.delivery() == given.delivery) {
      QueueOperations.RELEASE.apply(call, given.key, queue, job);
    }
  }
}
