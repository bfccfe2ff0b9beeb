package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the arguments of a {@link QueueOperation} to the change log, or discards them if the call
 * is not propagated. All commands of a {@link Call} share one instance.
 */
final class OperationWriter {
  private final Slice view = new Slice();
  private @Nullable QueueOperation operation;
  private @Nullable Effects effects;
  private @Nullable Call call;
  private int key;
  private int count;

  OperationWriter begin(Call call, int key, QueueOperation written) {
    call.propagation().requireAnnouncement();
    this.call = call;
    this.key = key;
    operation = written;
    count = 0;
    effects =
        call.propagation().isPropagated()
            ? call.propagation().effectOn("Q.APPLY", call.arg(key, view)).add(written.name)
            : null;
    return this;
  }

  /** Whether the next operation on this queue will join this one, if it omits no argument. */
  boolean isBatching() {
    return effects != null && effects.isLarge();
  }

  OperationWriter number(long number) {
    count++;
    if (effects != null) {
      effects.add(number);
    }
    return this;
  }

  OperationWriter text(Slice text) {
    count++;
    if (effects != null) {
      effects.add(text);
    }
    return this;
  }

  OperationWriter text(String text) {
    count++;
    if (effects != null) {
      effects.add(text);
    }
    return this;
  }

  OperationWriter constant(Enum<?> constant) {
    return text(constant.name());
  }

  OperationWriter id(QueueJob job) {
    return text(job.id(view));
  }

  OperationWriter ids(List<QueueJob> jobs) {
    for (int i = 0; i < jobs.size(); i++) {
      id(jobs.get(i));
    }
    return this;
  }

  OperationWriter payload(QueueJob job) {
    return text(job.payload(view));
  }

  void end() {
    view.clear();
    QueueOperation written = Objects.requireNonNull(operation);
    if (!written.accepts(count)) {
      throw new IllegalStateException(count + " arguments were written for " + written.usage);
    }
    if (effects != null) {
      effects.end();
      if (!written.isComplete(count)) {
        effects.seal();
      }
      effects = null;
      if (written != QueueOperations.OFFSET) { // in one unit with the first ticks after a step
        QueueOperations.OFFSET.applyIfUnrecorded(Objects.requireNonNull(call), key);
      }
    }
  }
}
