package io.miniredis.server.queue.value;

import static io.miniredis.server.engine.spec.KeyspaceEvent.UNNAMED;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.queue.value.history.JobHistory;
import io.miniredis.server.queue.value.history.RecentIds;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.GroupSettings;
import io.miniredis.server.value.bytes.Slice;
import java.util.function.Function;

/**
 * Operations that {@link QueueOperations} registers: they alter and erase a job group, and keep
 * jobs and their ids from being lost.
 */
public final class GroupOperations {
  private GroupOperations() {}

  abstract static class OfVersion extends QueueOperation {
    OfVersion(String usage, KeyspaceEvent event) {
      super(usage, event);
    }

    @Override
    public final int featureVersion() {
      return FeatureVersion.JOB_GROUP_LIMITS;
    }
  }

  /** See {@link QueueOperations#ALTERGROUP}. */
  public static final class Alter extends QueueOperation {
    Alter() {
      super("ALTERGROUP group settings", QueueEvents.ALTER);
    }

    @Override
    public int featureVersion() {
      return FeatureVersion.GROUP_SHARES;
    }

    public void apply(Call call, QueueValue queue, Slice group, GroupSettings settings) {
      queue.alterGroup(group, settings);
      begin(call, 1).text(group).text(settings.text()).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.text(), in.packed(GroupSettings::parse));
    }
  }

  /** See {@link QueueOperations#ERASE}. */
  public static final class Erase extends OfVersion {
    Erase() {
      super("ERASE group", QueueEvents.PURGE);
    }

    /** Returns the number of jobs that were removed. */
    public int apply(Call call, QueueValue queue, Slice group) {
      int removed = queue.erase(group, job -> ResultWaiters.wake(call, job));
      begin(call, 1).text(group).end();
      return removed;
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.text());
    }
  }

  /** See {@link QueueOperations#IDGROUP} and {@link QueueOperations#RESULTGROUP}. */
  public static final class AssignGroup extends OfVersion {
    private final Function<JobHistory, RecentIds> table;

    AssignGroup(String name, Function<JobHistory, RecentIds> table) {
      super(name + " id group", UNNAMED);
      this.table = table;
    }

    public void apply(Call call, QueueValue queue, Slice id, Slice group) {
      table.apply(queue.history).assignGroup(id, group);
      begin(call, 1).text(id).text(group).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.text(), in.text());
    }
  }

  /** See {@link QueueOperations#RENUMBER}. */
  public static final class Renumber extends OfVersion {
    Renumber() {
      super("RENUMBER id number", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, QueueJob job) {
      check(job, Jobs.DEAD);
      Slice former = job.id(new Slice());
      queue.renumber(job);
      begin(call, 1).text(former).id(job).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.DEAD);
      in.queue().lastId(in.number(1, Long.MAX_VALUE) - 1);
      apply(in.call(), in.queue(), job);
    }
  }

  /** See {@link QueueOperations#GUARD}. */
  public static final class Guard extends OfVersion {
    Guard() {
      super("GUARD id", UNNAMED);
    }

    public void apply(Call call, QueueValue queue, QueueJob job) {
      check(job, Jobs.WAITING);
      queue.attribute(job, JobAttribute.GUARDED, new Slice());
      begin(call, 1).id(job).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), in.queue(), in.job(Jobs.WAITING));
    }
  }
}
