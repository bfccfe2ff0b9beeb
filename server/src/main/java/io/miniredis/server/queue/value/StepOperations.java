package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link QueueOperations} that apply and log changes to the steps of jobs. Child job ids are
 * encoded as 64-bit numbers in their order within the step; 0 marks a child that the operation
 * skips.
 */
public final class StepOperations {
  private StepOperations() {}

  public static final class Step extends QueueOperation {
    Step() {
      super("STEP id name value at [content]", QueueEvents.STEP);
    }

    public void apply(
        Call call,
        QueueValue queue,
        QueueJob job,
        Slice name,
        Slice value,
        long at,
        JobStep.Content content) {
      check(job, Jobs.HELD);
      queue.flows().store(job, name, value, content, at);
      OperationWriter out = begin(call, 1).id(job).text(name).text(value).number(at);
      (content == JobStep.Content.RESULT ? out : out.constant(content)).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      Slice value = in.text();
      checkStep(in, job, name, JobStep.Type.VALUE);
      long at = in.time();
      JobStep.Content content =
          in.hasNext() ? in.constant(JobStep.Content.values()) : JobStep.Content.RESULT;
      apply(in.call(), in.queue(), job, name, value, at, content);
    }
  }

  public static final class Reorder extends QueueOperation {
    Reorder() {
      super("REORDER id name passed [passed ...]", QueueEvents.STEP);
    }

    public void apply(
        Call call, QueueValue queue, QueueJob job, JobStep reached, Set<JobStep> passed) {
      check(job, Jobs.HELD);
      queue.flows().reorder(job, reached, passed);
      OperationWriter out = begin(call, 1).id(job).text(Slice.of(reached.name()));
      passed.forEach(step -> out.text(Slice.of(step.name())));
      out.end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      JobStep reached = step(in, job);
      Set<JobStep> passed = new LinkedHashSet<>();
      while (in.hasNext()) {
        passed.add(step(in, job));
      }
      apply(in.call(), in.queue(), job, reached, passed);
    }

    private static JobStep step(OperationReader in, QueueJob job) {
      JobStep step = job.flow().step(in.word());
      if (step == null || job.flow().isWaiting()) {
        throw in.error("the job cannot have passed this step");
      }
      return step;
    }
  }

  public static final class Sleep extends QueueOperation {
    Sleep() {
      super("SLEEP id name millis until", QueueEvents.SUSPEND);
    }

    public void apply(
        Call call, QueueValue queue, QueueJob job, Slice name, long millis, long until) {
      prepare(call, queue, job, Jobs.HELD);
      queue.flows().sleep(job, name, millis, until, now(call));
      begin(call, 1).id(job).text(name).number(millis).number(until).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      long millis = in.number(0, QueueOptions.MAX_MILLIS);
      long until = in.time();
      checkStep(in, job, name, JobStep.Type.SLEEP);
      apply(in.call(), in.queue(), job, name, millis, until);
    }
  }

  public static final class Await extends QueueOperation {
    Await() {
      super("AWAIT id name at until", QueueEvents.SUSPEND);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, Slice name, long at, long until) {
      prepare(call, queue, job, Jobs.HELD);
      queue.flows().await(job, name, at, until, now(call));
      begin(call, 1).id(job).text(name).number(at).number(until).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      checkStep(in, job, name, JobStep.Type.AWAIT);
      apply(in.call(), in.queue(), job, name, in.time(), in.time());
    }
  }

  public static final class Send extends QueueOperation {
    Send() {
      super("SEND id name value at", QueueEvents.STEP);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, Slice name, Slice value, long at) {
      queue.flows().send(job, name, value, at);
      begin(call, 1).id(job).text(name).text(value).number(at).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.ANY);
      Slice name = in.text();
      JobStep step = job.flow().step(name);
      if (step != null && (step != job.flow().last() || !job.flow().waitsIn(JobStep.Type.AWAIT))) {
        throw in.error("the job does not wait for this value");
      }
      apply(in.call(), in.queue(), job, name, in.text(), in.time());
    }
  }

  public static final class Defer extends QueueOperation {
    Defer() {
      super("DEFER id gather", QueueEvents.SUSPEND);
    }

    /**
     * Suspends a job until there is room for the child jobs of its gather step, and logs the
     * change. If the job is already suspended, updates what it waits for.
     */
    public void apply(Call call, QueueValue queue, QueueJob job, DeferredGather gather) {
      prepare(call, queue, job, job.isHeld() ? Jobs.HELD : Jobs.SUSPENDED);
      queue.flows().defer(job, gather, now(call));
      begin(call, 1).id(job).text(gather.pack()).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.ANY);
      DeferredGather gather = in.packed(text -> JobStep.parse(text, DeferredGather::unpack));
      checkStep(in, job, gather.name(), JobStep.Type.GATHER);
      if (!job.isHeld() && job.state() != JobState.SUSPENDED) {
        throw in.error("the job is neither leased nor suspended");
      }
      gather
          .linkedQueues()
          .forEach(key -> in.call().permissions().require(Slice.of(key), true, true));
      apply(in.call(), in.queue(), job, gather);
    }
  }

  public static final class Prolong extends QueueOperation {
    Prolong() {
      super("PROLONG id deadline finished", QueueEvents.STEP);
    }

    /**
     * Extends the deadline of a suspended job that waits for room to put its child jobs, and logs
     * the change.
     *
     * @param finished the number of jobs that the children's queues have finished so far
     */
    public void apply(Call call, QueueValue queue, QueueJob job, long deadline, long finished) {
      check(job, Jobs.SUSPENDED);
      queue.flows().prolong(job, deadline, finished);
      begin(call, 1).id(job).number(deadline).number(finished).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.SUSPENDED);
      if (job.flow().deferred() == null) {
        throw in.error("the job does not wait for room");
      }
      apply(in.call(), in.queue(), job, in.number(), in.number());
    }
  }

  public static final class Rewind extends QueueOperation {
    Rewind() {
      super("REWIND id name", QueueEvents.STEP);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, Slice from) {
      queue.flows().rewind(job, from);
      begin(call, 1).id(job).text(from).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.ANY);
      Slice from = in.text();
      if ((job.flow().step(from) == null && !job.flow().hasFailedIn(from))
          || job.state() == JobState.SUSPENDED
          || job.state() == JobState.LEASED) {
        throw in.error("the job cannot return to this step");
      }
      apply(in.call(), in.queue(), job, from);
    }
  }

  public static final class Adopt extends QueueOperation {
    Adopt() {
      super("ADOPT parent children", QueueEvents.STEP);
    }

    /**
     * Links the jobs with these ids to a parent, as the children of its gather from the index
     * {@code first} on.
     */
    public void apply(Call call, QueueValue queue, JobParent parent, int first, long[] ids) {
      Slice id = new Slice();
      for (int i = 0; i < ids.length; i++) {
        if (ids[i] != 0) {
          queue
              .flows()
              .adopt(Objects.requireNonNull(queue.find(id.number(ids[i]))), parent, first + i);
        }
      }
      begin(call, 1).text(parent.pack(first)).text(pack(ids)).end();
    }

    @Override
    void replay(OperationReader in) {
      Map.Entry<Integer, JobParent> first = in.packed(JobParent::unpack);
      JobParent parent = first.getValue();
      long[] ids = unpack(in, JobChildren.MAX_COUNT - first.getKey());
      in.call().permissions().require(Slice.of(parent.queue()), false, true);
      in.call().permissions().require(in.call().arg(1), true, true);
      Slice text = new Slice();
      for (long id : ids) {
        if (id != 0 && in.queue().find(text.number(id)) == null) {
          throw in.error("there is no job " + id);
        }
      }
      apply(in.call(), in.queue(), parent, first.getKey(), ids);
    }
  }

  public static final class Gather extends QueueOperation {
    Gather() {
      super("GATHER id name children started deadline at", QueueEvents.SUSPEND);
    }

    /**
     * Adds a gather step, which waits for child jobs, to a job and logs the change. If it retries
     * an earlier gather, finished children keep their results.
     *
     * @param started the step's start in milliseconds since the job was put; {@code deadline} is
     *     measured in the same way
     */
    public void apply(
        Call call,
        QueueValue queue,
        QueueJob job,
        Slice name,
        JobChildren children,
        long started,
        long deadline,
        long at) {
      prepare(call, queue, job, Jobs.HELD);
      Slice packed = children.pack();
      JobStep step = new JobStep(name, JobStep.Type.GATHER, started, deadline, children);
      queue.flows().gather(job, step, at, now(call));
      OperationWriter out = begin(call, 1).id(job).text(name).text(packed);
      out.number(started).number(deadline).number(at).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      JobChildren children = in.packed(text -> JobStep.parse(text, JobChildren::unpack));
      checkStep(in, job, name, JobStep.Type.GATHER);
      children.queues().forEach(key -> in.call().permissions().require(Slice.of(key), true, true));
      apply(in.call(), in.queue(), job, name, children, in.number(), in.number(), in.time());
    }
  }

  public static final class Child extends QueueOperation {
    private static final ChildOutcome[] OUTCOMES = ChildOutcome.values();

    Child() {
      super("CHILD id index outcome at [value]", QueueEvents.STEP);
    }

    /**
     * Records the outcome of the child at {@code index} in its parent, and logs the change. Returns
     * whether the parent has become ready.
     */
    public boolean apply(
        Call call,
        QueueValue queue,
        QueueJob parent,
        int index,
        ChildOutcome outcome,
        long at,
        byte @Nullable [] value) {
      boolean wakes = queue.flows().settle(parent, index, outcome, value, at);
      OperationWriter out = begin(call, 1).id(parent).number(index).constant(outcome).number(at);
      (value == null ? out : out.text(Slice.of(value))).end();
      return wakes;
    }

    @Override
    void replay(OperationReader in) {
      QueueJob parent = in.job(Jobs.ANY);
      int index = (int) in.number(0, JobChildren.MAX_COUNT);
      ChildOutcome outcome = in.constant(OUTCOMES);
      long at = in.time();
      byte[] value = in.hasNext() ? in.word().toBytes() : null;
      JobChildren open = parent.flow().open();
      if (open == null
          || index >= open.count()
          || (outcome == ChildOutcome.UNFINISHED && !parent.flow().awaitsChildren())) {
        throw in.error("the job does not wait for such a child");
      }
      apply(in.call(), in.queue(), parent, index, outcome, at, value);
    }
  }

  public static final class Disown extends QueueOperation {
    Disown() {
      super("DISOWN token", QueueEvents.STEP);
    }

    public void apply(Call call, int key, QueueValue queue, long token) {
      queue.flows().forgetOrphans(token);
      begin(call, key).number(token).end();
    }

    @Override
    void replay(OperationReader in) {
      apply(in.call(), 1, in.queue(), in.number());
    }
  }

  private static void checkStep(OperationReader in, QueueJob job, Slice name, JobStep.Type type) {
    JobStep step = job.flow().step(name);
    boolean waits = type != JobStep.Type.VALUE;
    if (job.flow().isWaiting()
        || (waits && type != JobStep.Type.GATHER && step != null && step != job.flow().last())
        || (step != null && step.type() != type)
        || (waits && job.successor() != null)) {
      throw in.error("the job cannot have this step");
    }
  }

  private static Slice pack(long[] ids) {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES * ids.length);
    out.asLongBuffer().put(ids);
    return Slice.of(out.array());
  }

  private static long[] unpack(OperationReader in, int maxCount) {
    Slice packed = in.text(0, Long.BYTES * maxCount);
    if (packed.length() % Long.BYTES != 0) {
      throw in.invalid("must be 64-bit numbers");
    }
    long[] ids = new long[packed.length() / Long.BYTES];
    ByteBuffer.wrap(packed.array(), packed.offset(), packed.length()).asLongBuffer().get(ids);
    return ids;
  }
}
