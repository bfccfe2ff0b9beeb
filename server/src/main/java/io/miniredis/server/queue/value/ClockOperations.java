package io.miniredis.server.queue.value;

import static io.miniredis.server.engine.spec.KeyspaceEvent.UNNAMED;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.queue.value.jobs.QueueJob;

/**
 * The operations of {@link FeatureVersion#CLOCK_STEPS}, which {@link QueueOperations} registers.
 */
public final class ClockOperations {
  private ClockOperations() {}

  abstract static class OfVersion extends QueueOperation {
    OfVersion(String usage) {
      super(usage, UNNAMED);
    }

    @Override
    public final int featureVersion() {
      return FeatureVersion.CLOCK_STEPS;
    }
  }

  /** See {@link QueueOperations#OFFSET}. */
  public static final class Offset extends OfVersion {
    Offset() {
      super("OFFSET at millis");
    }

    /** Logs the server's offset, unless the log has it already or cannot take it. */
    public void applyIfUnrecorded(Call call, int key) {
      ClockOffset offset = call.monotonicMillis().offset();
      if (offset.isUnrecorded()
          && call.propagation().isPropagated()
          && call.hasFeatures(featureVersion())) {
        apply(call, key, now(call), offset.measure());
      }
    }

    private void apply(Call call, int key, long at, long millis) {
      call.monotonicMillis().offset().recorded(millis);
      begin(call, key).number(at).number(millis).end();
    }

    @Override
    void replay(OperationReader in) {
      long at = in.time();
      long millis = in.number(-ClockOffset.MAX_MILLIS, ClockOffset.MAX_MILLIS);
      if (!in.call().isReplayed()) {
        throw in.error("it is only valid in a log, since it concerns all queues");
      }
      in.continueFrom(at);
      apply(in.call(), 1, at, millis);
    }
  }

  /** See {@link QueueOperations#REVOKE}. */
  public static final class Revoke extends OfVersion {
    Revoke() {
      super("REVOKE id");
    }

    public void apply(Call call, QueueValue queue, QueueJob job) {
      check(job, Jobs.LEASED);
      queue.revoke(job);
      begin(call, 1).id(job).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(Jobs.LEASED));
    }
  }

  /** See {@link QueueOperations#WIDEN}. */
  public static final class Widen extends OfVersion {
    Widen() {
      super("WIDEN at");
    }

    public void apply(Call call, QueueValue queue, long at) {
      queue.widenGroupWindows(at);
      begin(call, 1).number(at).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.time());
    }
  }
}
