package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link QueueOperations} for steps. The ids of children are packed as 64-bit numbers in the
 * order of their step, with 0 for one that the operation leaves alone.
 */
public final class StepOperations {
  private StepOperations() {}

  public static final class Step extends QueueOperation {
    Step() {
      super("STEP id name value", QueueEvents.STEP);
    }

    public void apply(Call call, QueueValue queue, QueueJob job, Slice name, Slice value) {
      check(job, Jobs.HELD);
      queue.flows().store(job, name, value);
      begin(call, 1).id(job).text(name).text(value).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      Slice value = in.text();
      checkStep(in, job, name, JobStep.Type.VALUE);
      apply(in.call(), in.queue(), job, name, value);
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

  public static final class Adopt extends QueueOperation {
    Adopt() {
      super("ADOPT parent-queue parent-id token children", QueueEvents.STEP);
    }

    public void apply(Call call, QueueValue queue, JobParent parent, long[] ids) {
      Slice id = new Slice();
      for (int i = 0; i < ids.length; i++) {
        if (ids[i] != 0) {
          queue.flows().adopt(Objects.requireNonNull(queue.find(id.number(ids[i]))), parent, i);
        }
      }
      OperationWriter out = begin(call, 1).text(Slice.of(parent.queue()));
      out.text(Slice.of(parent.id())).number(parent.token()).text(pack(ids)).end();
    }

    @Override
    void replay(OperationReader in) {
      JobParent parent = new JobParent(in.text(), in.text(), in.number());
      long[] ids = unpack(in);
      in.call().permissions().require(Slice.of(parent.queue()), false, true);
      in.call().permissions().require(in.call().arg(1), true, true);
      Slice text = new Slice();
      for (long id : ids) {
        if (id != 0 && in.queue().find(text.number(id)) == null) {
          throw in.error("there is no job " + id);
        }
      }
      apply(in.call(), in.queue(), parent, ids);
    }
  }

  public static final class Gather extends QueueOperation {
    Gather() {
      super("GATHER id name queue token children check", QueueEvents.SUSPEND);
    }

    public void apply(
        Call call,
        QueueValue queue,
        QueueJob job,
        Slice name,
        Slice into,
        long token,
        long[] ids,
        long check) {
      prepare(call, queue, job, Jobs.HELD);
      queue.flows().gather(job, name, into, token, ids, check, now(call));
      OperationWriter out = begin(call, 1).id(job).text(name).text(into);
      out.number(token).text(pack(ids)).number(check).end();
    }

    @Override
    void replay(OperationReader in) {
      QueueJob job = in.job(Jobs.HELD);
      Slice name = in.text();
      Slice queue = in.text();
      long token = in.number();
      long[] ids = unpack(in);
      long check = in.time();
      checkStep(in, job, name, JobStep.Type.GATHER);
      JobStep step = job.flow().step(name);
      JobChildren open = job.flow().open();
      if (step != null && (step.children() != open || open == null || open.count() != ids.length)) {
        throw in.error("the step has other children");
      }
      in.call().permissions().require(queue, true, true);
      apply(in.call(), in.queue(), job, name, queue, token, ids, check);
    }
  }

  public static final class Child extends QueueOperation {
    private static final ChildOutcome[] OUTCOMES = ChildOutcome.values();

    Child() {
      super("CHILD id index outcome [value]", QueueEvents.STEP);
    }

    /** Returns whether the parent has become ready. */
    public boolean apply(
        Call call,
        QueueValue queue,
        QueueJob parent,
        int index,
        ChildOutcome outcome,
        byte @Nullable [] value) {
      boolean wakes =
          queue.flows().settle(parent, index, outcome, value, loggedNow(call, 1, queue));
      OperationWriter out = begin(call, 1).id(parent).number(index).constant(outcome);
      (value == null ? out : out.text(Slice.of(value))).end();
      return wakes;
    }

    @Override
    void replay(OperationReader in) {
      QueueJob parent = in.job(Jobs.ANY);
      int index = (int) in.number(0, JobChildren.MAX_COUNT);
      ChildOutcome outcome = in.constant(OUTCOMES);
      byte[] value = in.hasNext() ? in.word().toBytes() : null;
      JobChildren open = parent.flow().open();
      if (open == null
          || index >= open.count()
          || (outcome == ChildOutcome.UNFINISHED && parent.state() != JobState.SUSPENDED)) {
        throw in.error("the job does not wait for such a child");
      }
      apply(in.call(), in.queue(), parent, index, outcome, value);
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
    if (job.flow().awaitsChildren()
        || (step != null && step.type() != type)
        || (type != JobStep.Type.VALUE && job.successor() != null)) {
      throw in.error("the job cannot have this step");
    }
  }

  private static Slice pack(long[] ids) {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES * ids.length);
    out.asLongBuffer().put(ids);
    return Slice.of(out.array());
  }

  private static long[] unpack(OperationReader in) {
    Slice packed = in.text(0, Long.BYTES * JobChildren.MAX_COUNT);
    if (packed.length() % Long.BYTES != 0) {
      throw in.invalid("must be 64-bit numbers");
    }
    long[] ids = new long[packed.length() / Long.BYTES];
    ByteBuffer.wrap(packed.array(), packed.offset(), packed.length()).asLongBuffer().get(ids);
    return ids;
  }
}
