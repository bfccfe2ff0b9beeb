package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue that have steps or a parent. A job is suspended while it sleeps, awaits a
 * value, has unfinished children, or has no room for them.
 *
 * <p>Parents and children are in different keys, and a value cannot reach another key. So {@link
 * QueueJobs} tells this class of every job that ends, dies or revives, for whatever reason, and
 * this class keeps what the other queues must learn:
 *
 * <ul>
 *   <li>A {@link Report} for the parent of a child. The command that has caused it delivers it, or
 *       else the queue's timer does. The delivery is logged, so a replay drops its own reports, and
 *       they are not saved.
 *   <li>The {@link Orphans} of a parent that is gone, to be cancelled. That can take many steps of
 *       the timer, so they are saved and replicated.
 * </ul>
 *
 * <p>A queue that is deleted as a whole reports nothing. Therefore a suspended parent also checks
 * periodically that it still has a child to wait for.
 */
public final class QueueFlows {
  private static final int OBJECT_BYTES = 640; // with its empty collections
  private static final int ENTRY_BYTES = 72;
  private static final int KEPT_REPORTS = 16;

  /**
   * The interval in milliseconds at which a suspended parent checks that its children still exist.
   */
  public static final long CHECK_MILLIS = 10_000;

  /**
   * A pending notification for a parent that one of its children has ended, died or been retried.
   */
  public static final class Report {
    private final QueueJob child;
    private final @Nullable JobOutcome end;
    private byte @Nullable [] result;

    private Report(QueueJob child, @Nullable JobOutcome end) {
      this.child = child;
      this.end = end;
    }

    public QueueJob child() {
      return child;
    }

    public ChildOutcome outcome() {
      if (end == JobOutcome.DONE) {
        return ChildOutcome.DONE;
      }
      if (end == JobOutcome.MOVED || child.state == JobState.DEAD) {
        return ChildOutcome.DEAD;
      }
      return end == null ? ChildOutcome.UNFINISHED : ChildOutcome.CANCELLED;
    }

    public byte @Nullable [] result() {
      return result;
    }
  }

  /**
   * Children that must be cancelled, because their parent was removed or replaced, or its gather
   * has timed out.
   */
  public static final class Orphans {
    private final JobChildren children;
    private int next;

    private Orphans(JobChildren children) {
      this.children = children;
    }

    public JobChildren children() {
      return children;
    }

    /** The index of the next child to cancel; -1 at the end. */
    public int peek() {
      return children.nextUnfinished(next);
    }

    /**
     * Returns the index of the next child to cancel, and advances; -1 at the end. Cancelling twice
     * is safe.
     */
    public int next() {
      int index = peek();
      next = index < 0 ? next : index + 1;
      return index;
    }
  }

  private final QueueJobs jobs;
  private final FlowIndex index;
  private final Map<Long, QueueJob> parents = new HashMap<>(); // by the token of the open gather
  private final Map<Long, Orphans> orphans = new LinkedHashMap<>();
  private ArrayDeque<Report> reports = new ArrayDeque<>();
  private int size; // jobs that have a flow
  private int mostReports; // since their array was created
  private long linkedHash;
  private long orphansBytes;

  QueueFlows(QueueJobs jobs) {
    this.jobs = jobs;
    this.index = new FlowIndex(jobs);
  }

  /**
   * The heap size. It is 0 without flows, so that creating this object in a read does not change
   * the queue's size.
   */
  long bytes() {
    return (size == 0 ? 0 : OBJECT_BYTES)
        + (long) ENTRY_BYTES * (parents.size() + orphans.size())
        + orphansBytes;
  }

  public FlowIndex index() {
    return index;
  }

  // ---- steps

  /**
   * Stores or overwrites the value of a step. The caller must have validated it with {@link
   * JobFlow#check}.
   */
  public void store(QueueJob job, Slice name, Slice value, JobStep.Content content, long at) {
    JobStep old = job.flow().step(name);
    JobStep last = job.flow().last();
    long delivered = job.deliveredAt() - job.putAt();
    long started =
        old != null ? old.started : last == null ? delivered : Math.max(delivered, last.ended);
    JobStep step = new JobStep(name, JobStep.Type.VALUE, started, JobStep.NEVER, null);
    step.value = value.toBytes();
    step.wasOverwritten =
        old != null && (old.wasOverwritten || !Arrays.equals(old.value, step.value));
    step.end(
        content == JobStep.Content.FAILED ? JobStep.Outcome.FAILED : JobStep.Outcome.DONE,
        Math.max(started, at - job.putAt()));
    put(job, step);
    if (old == null && content != JobStep.Content.CURSOR && job.state != JobState.DEAD) {
      jobs.lifecycle.beginNextStep(job);
    }
  }

  /**
   * Moves the steps that a handler has passed in front of the one that it has reached, after a
   * deployment has changed their order.
   */
  public void reorder(QueueJob job, JobStep reached, Set<JobStep> passed) {
    change(job, flow -> flow.reorder(reached, passed));
  }

  /** Forgets the step in which the last delivery of a job has failed. */
  public void forgetFailure(QueueJob job) {
    change(job, flow -> flow.failed = null);
  }

  /**
   * Records a sleep step of {@code millis} milliseconds, and suspends the leased job until the tick
   * {@code until}.
   */
  public void sleep(QueueJob job, Slice name, long millis, long until, long now) {
    long deadline = until - job.putAt();
    JobStep step = new JobStep(name, JobStep.Type.SLEEP, deadline - millis, deadline, null);
    step.value = new Slice().number(millis).toBytes();
    waitIn(job, step, until, now);
  }

  /**
   * Records an await step, and ends the job's delivery. The job is suspended until Q.SEND supplies
   * the named value, or is ready at once if that was already sent.
   *
   * @param at the tick at which the step starts
   * @param until the tick of the timeout; 0 for none
   */
  public void await(QueueJob job, Slice name, long at, long until, long now) {
    long deadline = until == 0 ? JobStep.NEVER : until - job.putAt();
    JobStep step = new JobStep(name, JobStep.Type.AWAIT, at - job.putAt(), deadline, null);
    change(
        job,
        flow -> {
          JobStep sent = flow.removeSent(step.key());
          if (sent != null) {
            step.value = sent.value;
            step.end(JobStep.Outcome.DONE, step.started);
          }
        });
    waitIn(job, step, at, now);
  }

  /** Passes a value to the step that waits for it, or keeps it until the job reaches that step. */
  public void send(QueueJob job, Slice name, Slice value, long at) {
    long after = at - job.putAt();
    JobStep waiting = job.flow().step(name);
    JobStep done =
        JobStep.of(
            name,
            JobStep.Type.AWAIT,
            value.toBytes(),
            waiting == null ? after : waiting.started,
            after);
    if (waiting == null) {
      change(job, flow -> flow.addSent(done));
    } else {
      put(job, done);
      ready(job, at);
    }
  }

  /**
   * Stores a gather step, and suspends the job unless there are no children. It replaces an earlier
   * attempt of the same gather, and keeps its results.
   */
  public void gather(QueueJob job, JobStep step, long at, long now) {
    JobChildren children = Objects.requireNonNull(step.children());
    JobStep old = job.flow().step(Slice.of(step.name()));
    JobChildren former = old == null ? null : old.children();
    if (former != null) {
      children.keepResults(former);
    }
    step.ended = at - job.putAt();
    if (children.count() == 0) {
      put(job, step);
    } else {
      waitIn(job, step, at, now);
    }
  }

  /**
   * Suspends a job until there is room for its children. If it is waiting already, this updates its
   * wait.
   */
  public void defer(QueueJob job, DeferredGather gather, long now) {
    change(
        job,
        flow -> {
          begin(job);
          flow.deferred = gather;
        });
    jobs.lifecycle.suspend(job, nextTimer(job, now + CHECK_MILLIS), now);
  }

  /**
   * Extends the deadline of a gather that waits for room. The job keeps its place in line.
   *
   * @param deadline in milliseconds after the job's put
   * @param finished the number of jobs that the awaited queues have finished so far
   */
  public void prolong(QueueJob job, long deadline, long finished) {
    DeferredGather gather = Objects.requireNonNull(job.flow().deferred);
    jobs.lifecycle.details(
        job, details -> details.flow.deferred = gather.until(deadline, finished));
  }

  private void waitIn(QueueJob job, JobStep step, long at, long now) {
    put(job, step);
    jobs.lifecycle.suspend(job, nextTimer(job, now + CHECK_MILLIS), now);
    if (!job.flow().isWaiting()) {
      ready(job, at);
    }
  }

  /**
   * When to look at a suspended job again: at its deadline, or at {@code nextCheck} if that is
   * earlier and the job depends on other queues. This time is not replicated.
   */
  public static long nextTimer(QueueJob job, long nextCheck) {
    boolean needsOthers = job.flow().awaitsChildren() || job.flow().deferred != null;
    return Math.min(job.deadline(), needsOthers ? nextCheck : nextCheck + QueueOptions.MAX_MILLIS);
  }

  /**
   * Makes a suspended job ready at the tick {@code at}. A sleep step ends as done; a step that
   * still waits for children or a value ends as timed out.
   */
  public void wake(QueueJob job, long at) {
    if (job.flow().isWaiting()) {
      leaveChildren(job);
      changeLast(
          job,
          step -> {
            JobChildren children = step.children();
            if (children != null) {
              children.timeOut();
            }
            boolean slept = step.type() == JobStep.Type.SLEEP;
            step.end(slept ? JobStep.Outcome.DONE : JobStep.Outcome.TIMEOUT, at - job.putAt());
          });
    }
    ready(job, at);
  }

  private void ready(QueueJob job, long at) {
    jobs.lifecycle.unlink(job);
    jobs.clock = at;
    jobs.lifecycle.ready(job, at);
  }

  /** The parent whose open gather has this {@linkplain JobChildren#token token}, or null. */
  public @Nullable QueueJob parent(long token) {
    return parents.get(token);
  }

  /** Stores the outcome of a child. Returns whether that has made the parent ready. */
  public boolean settle(
      QueueJob parent, int index, ChildOutcome outcome, byte @Nullable [] value, long at) {
    this.index.stall().end();
    boolean waited = parent.flow().awaitsChildren();
    Consumer<JobStep> change =
        step -> {
          Objects.requireNonNull(step.children()).set(index, outcome, value);
          step.ended = at - parent.putAt();
        };
    this.index.recount(
        parent, () -> jobs.lifecycle.details(parent, details -> details.flow.changeLast(change)));
    boolean wakes = waited && !parent.flow().awaitsChildren();
    if (wakes) {
      ready(parent, at);
    }
    return wakes;
  }

  /** Prepares a dead parent for its retry: its last gather will put the failed children again. */
  public void retry(QueueJob job) {
    change(
        job,
        flow -> {
          JobChildren open = flow.open();
          if (open != null && open.phase == JobChildren.Phase.OPEN) {
            open.phase = JobChildren.Phase.RETRIED;
          }
          flow.deferred = null;
          flow.failed = null;
        });
  }

  /**
   * Removes a step and all later ones, so that they run again. The previous consumer can no longer
   * store steps.
   */
  public void rewind(QueueJob job, Slice from) {
    change(job, flow -> flow.rewind(from));
    jobs.lifecycle.endDelivery(job);
  }

  /** Lets a job start over, without its steps. Its unfinished children are cancelled. */
  void clearSteps(QueueJob job) {
    leaveChildren(job);
    change(job, JobFlow::clearSteps);
  }

  private void put(QueueJob job, JobStep step) {
    index.stall().end();
    change(
        job,
        flow -> {
          begin(job);
          flow.put(step);
          flow.deferred = step.type() == JobStep.Type.VALUE ? flow.deferred : null;
        });
  }

  private static void begin(QueueJob job) {
    if (job.flow().parent == null) {
      job.flow().number = numberOf(job);
    }
  }

  /**
   * The number that identifies a leased job's flow. A new flow takes the number of the current
   * delivery.
   */
  public static long numberOf(QueueJob job) {
    return job.flow().number() == 0 ? Math.max(1, job.delivery) : job.flow().number();
  }

  private void changeLast(QueueJob job, Consumer<JobStep> change) {
    change(job, flow -> flow.changeLast(change));
  }

  private void change(QueueJob job, Consumer<JobFlow> change) {
    JobChildren before = job.flow().open();
    jobs.lifecycle.changeFlow(job, details -> change.accept(flowOf(details)));
    JobChildren open = job.flow().open();
    if (before != null && before != open) {
      parents.remove(before.token(), job);
    }
    if (open != null && open != before) {
      parents.put(open.token(), job);
      open.queues().forEach(this::link);
    }
    queuesOfDeferred(job).forEach(this::link);
  }

  private static List<byte[]> queuesOfDeferred(QueueJob job) {
    DeferredGather deferred = job.flow().deferred;
    return deferred == null ? List.of() : deferred.linkedQueues();
  }

  private JobFlow flowOf(JobDetails details) {
    if (details.flow == JobFlow.NONE) {
      details.flow = new JobFlow();
      linkedHash = linkedHash();
      size++;
    }
    return details.flow;
  }

  // ---- children

  /** Makes a job the child of another. */
  public void adopt(QueueJob child, JobParent parent, int index) {
    jobs.lifecycle.changeFlow(
        child,
        details -> {
          JobFlow flow = flowOf(details);
          flow.parent = parent;
          flow.index = index;
        });
    linkedHash = merge(linkedHash, parent.queueHash);
  }

  /**
   * Returns this queue's dead letters that are children of the gather identified by {@code token}.
   */
  public List<QueueJob> letters(long token) {
    List<QueueJob> letters = new ArrayList<>();
    jobs.forEach(job -> {
      JobParent parent = job.flow().parent;
      if (parent != null && parent.token() == token && job.origin() != null) {
        letters.add(job);
      }
    });
    return letters;
  }

  // ---- what other queues must learn

  /**
   * Handles a job that has left the queue: its parent is to be notified, and its unfinished
   * children cancelled.
   */
  void ended(QueueJob job, JobOutcome outcome) {
    report(job, outcome);
    leaveChildren(job);
    JobChildren open = job.flow().open();
    if (open != null) {
      parents.remove(open.token(), job);
    }
    index.remove(job);
    index.stall().end();
    size--;
  }

  /** Queues a report to the parent of a job that has died, or was retried after its death. */
  public void report(QueueJob job) {
    report(job, null);
  }

  private void report(QueueJob job, @Nullable JobOutcome end) {
    if (job.flow().parent != null && job.origin() == null) { // a dead letter stays dead
      reports.add(new Report(job, end));
    }
  }

  /**
   * Attaches the result of a child that has just finished to the pending notification for its
   * parent.
   */
  public void result(QueueJob job, Slice result) {
    Report last = reports.peekLast();
    if (last != null && last.child == job) {
      last.result = result.toBytes();
    }
  }

  public @Nullable Report nextReport() {
    return reports.peek();
  }

  /** Removes the first pending {@link Report}, which its parent has now received. */
  public void delivered() {
    mostReports = Math.max(mostReports, reports.size());
    reports.remove();
    if (reports.isEmpty() && mostReports > KEPT_REPORTS) {
      reports = new ArrayDeque<>();
      mostReports = 0;
    }
  }

  public void dropReports() {
    while (!reports.isEmpty()) {
      delivered();
    }
  }

  private void leaveChildren(QueueJob job) {
    JobChildren open = job.flow().open();
    if (open != null && open.unfinished() > 0) {
      addOrphans(open.withoutValues());
    }
  }

  private void addOrphans(JobChildren children) {
    forgetOrphans(children.token());
    orphans.put(children.token(), new Orphans(children));
    orphansBytes += children.bytes();
    children.queues().forEach(this::link);
  }

  public @Nullable Orphans nextOrphans() {
    return orphans.isEmpty() ? null : orphans.values().iterator().next();
  }

  /** Forgets the children of a deleted parent, once all of them are cancelled. */
  public void forgetOrphans(long token) {
    Orphans cancelled = orphans.remove(token);
    orphansBytes -= cancelled == null ? 0 : cancelled.children.bytes();
  }

  /** Whether parents still have to be notified, or the children of deleted parents cancelled. */
  public boolean hasWork() {
    return !reports.isEmpty() || !orphans.isEmpty();
  }

  // ---- links

  private void link(byte[] key) {
    linkedHash = merge(linkedHash, Hashing.hash(key, 0, key.length));
  }

  /**
   * Combines two hashes of other keys that commands on this queue must lock; 0 stands for no key.
   * Returns the one distinct hash, or {@link Value#SEVERAL_LINKS} if there are two.
   */
  public static long merge(long hash, long other) {
    return hash == 0 || hash == other ? other : other == 0 ? hash : Value.SEVERAL_LINKS;
  }

  /**
   * The key hash of the queues that hold the parents and children of this queue's jobs, so that
   * commands lock those too: see {@link Value#linkedHash}. Returns 0 once no flow is left.
   */
  public long linkedHash() {
    return size == 0 && !hasWork() ? 0 : linkedHash;
  }

  public void forEachLink(Value.LinkVisitor visitor) {
    for (Orphans each : orphans.values()) {
      each.children.queues().forEach(key -> visitor.link(Slice.of(key), false));
    }
    if (size > 0) {
      jobs.forEach(job -> {
        JobParent parent = job.flow().parent;
        JobChildren open = job.flow().open();
        if (parent != null) {
          visitor.link(Slice.of(parent.queue()), false);
        }
        if (open != null) {
          open.queues().forEach(key -> visitor.link(Slice.of(key), true));
        }
        queuesOfDeferred(job).forEach(key -> visitor.link(Slice.of(key), true));
      });
    }
  }

  // ---- saving and loading

  public void show(QueueVisitor image) {
    for (Orphans each : orphans.values()) {
      image.entry(QueueEntry.ORPHANS, new Slice(), each.children.pack(), 0);
    }
  }

  public void restoreOrphans(Slice packed) {
    addOrphans(JobStep.parse(packed, JobChildren::unpack));
  }

  /**
   * Restores a part of a job's flow, such as a step or its parent, from an attribute produced by
   * {@link JobFlow#show}.
   *
   * @throws IllegalArgumentException if it is invalid, or does not fit the job
   */
  void restore(QueueJob job, JobAttribute attribute, Slice value) {
    switch (attribute) {
      case PARENT -> {
        Map.Entry<Integer, JobParent> read = JobParent.unpack(value);
        require(job.id(new Slice()).isLong(), attribute);
        adopt(job, read.getValue(), read.getKey());
      }
      case FLOW -> {
        require(value.isLong() && value.asLong() > 0, attribute);
        change(job, flow -> flow.number = value.asLong());
      }
      case STEP -> {
        JobStep step = JobStep.parse(value, JobStep::unpack);
        boolean mayWait =
            job.state == JobState.SUSPENDED && !job.isHeld() && job.flow().deferred == null;
        require(
            job.flow().step(Slice.of(step.name())) == null && !job.flow().isWaiting(), attribute);
        require(step.outcome() != JobStep.Outcome.WAITING || mayWait, attribute);
        change(
            job,
            flow -> {
              begin(job);
              flow.restore(step);
            });
      }
      case SENT -> {
        JobStep sent = JobStep.parse(value, JobStep::unpack);
        change(job, flow -> flow.addSent(sent));
      }
      case DEFERRED -> {
        DeferredGather deferred = JobStep.parse(value, DeferredGather::unpack);
        require(job.flow().number() != 0 && !job.flow().isWaiting(), attribute);
        change(job, flow -> flow.deferred = deferred);
      }
      case FAILED_STEP -> {
        require(!value.isEmpty() && value.length() <= JobStep.MAX_NAME_LENGTH, attribute);
        change(job, flow -> flow.failed = value.toBytes());
      }
      default -> throw new IllegalArgumentException(attribute + " is no attribute of a flow");
    }
  }

  private static void require(boolean fits, JobAttribute attribute) {
    if (!fits) {
      throw new IllegalArgumentException("the attribute " + attribute + " does not fit its job");
    }
  }
}
