package io.miniredis.client.internal.worker;

import io.miniredis.client.WorkerListener;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.LogText;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions of a {@link WorkerListener}, so that they do not stop the worker. */
record GuardedListener(@Nullable WorkerListener listener) {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedListener.class);

  private void callListener(Consumer<WorkerListener> event) {
    try {
      if (listener != null) {
        CurrentTask.runCallback(() -> event.accept(listener));
      }
    } catch (Throwable thrown) {
      LOG.warn("the worker's listener threw an exception", LogText.escapeMessages(thrown));
    }
  }

  void fetched(List<LeasedJob> jobs) {
    callListener(l -> l.fetched(jobs.stream().map(LeasedJob::encoded).toList()));
  }

  void batchStarted(List<LeasedJob> jobs) {
    callListener(l -> l.batchStarted(jobs.stream().map(LeasedJob::encoded).toList()));
  }

  void started(LeasedJob job) {
    callListener(l -> l.started(job.encoded()));
  }

  void done(LeasedJob job, Duration elapsed) {
    callListener(l -> l.done(job.encoded(), elapsed));
  }

  void failed(LeasedJob job, Duration elapsed, Throwable failure) {
    callListener(l -> l.failed(job.encoded(), elapsed, failure));
  }

  void postponed(LeasedJob job, Duration elapsed) {
    callListener(l -> l.postponed(job.encoded(), elapsed));
  }

  void suspended(LeasedJob job, Duration elapsed) {
    callListener(l -> l.suspended(job.encoded(), elapsed));
  }

  void died(LeasedJob job) {
    callListener(l -> l.died(job.encoded()));
  }

  void released(LeasedJob job) {
    callListener(l -> l.released(job.encoded()));
  }

  void leaseLost(LeasedJob job) {
    callListener(l -> l.leaseLost(job.encoded()));
  }
}
