package io.miniredis.client.internal;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exceptions of a {@link WorkerListener}, so that they do not stop the worker. */
record GuardedListener(WorkerListener listener) implements WorkerListener {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedListener.class);

  private void callListener(Consumer<WorkerListener> event) {
    try {
      event.accept(listener);
    } catch (Throwable thrown) {
      LOG.warn("the worker's listener threw an exception", thrown);
    }
  }

  @Override
  public void fetched(int jobs) {
    callListener(l -> l.fetched(jobs));
  }

  @Override
  public void batchStarted(String queue, int jobs) {
    callListener(l -> l.batchStarted(queue, jobs));
  }

  @Override
  public void started(String queue, String id) {
    callListener(l -> l.started(queue, id));
  }

  @Override
  public void succeeded(String queue, String id, long nanos) {
    callListener(l -> l.succeeded(queue, id, nanos));
  }

  @Override
  public void failed(String queue, String id, long nanos, Throwable failure) {
    callListener(l -> l.failed(queue, id, nanos, failure));
  }

  @Override
  public void postponed(String queue, String id, long nanos) {
    callListener(l -> l.postponed(queue, id, nanos));
  }

  @Override
  public void died(String queue, String id) {
    callListener(l -> l.died(queue, id));
  }

  @Override
  public void released(String queue, String id) {
    callListener(l -> l.released(queue, id));
  }

  @Override
  public void leaseLost(String queue, String id) {
    callListener(l -> l.leaseLost(queue, id));
  }
}
