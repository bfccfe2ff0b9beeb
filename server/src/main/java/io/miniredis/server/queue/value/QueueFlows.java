package io.miniredis.server.queue.value;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue that have steps or a parent. A job is suspended while it sleeps, or while one
 * of its children is unfinished, and becomes ready when none is.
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
  private static final int OBJECT_BYTES = 320; // with its empty collections
  private static final int ENTRY_BYTES = 72;
  private static final int KEPT_REPORTS = 16;

  /** A child whose outcome may have changed. */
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

  /** The children of a job that was removed or replaced while it waited for them. */
  public static final class Orphans {
    private final JobChildren children;
    private int next;

    private Orphans(JobChildren children) {
      this.children = children;
    }

    public JobChildren children() {
      return children;
    }

    /** Returns the index of the next child to cancel; -1 at the end. Cancelling twice is safe. */
    public int next() {
      int index = children.nextUnfinished(next);
      next = index < 0 ? next : index + 1;
      return index;
    }
  }

  private final QueueJobs jobs;
  private final Map<Long, QueueJob> parents = new HashMap<>(); // by the token of the open gather
  private final Map<Long, Orphans> orphans = new LinkedHashMap<>();
  private ArrayDeque<Report> reports = new ArrayDeque<>();
  private int size; // jobs that have a flow
  private int mostReports; // since their array was created
  private long linkedHash;
  private long orphansBytes;

  QueueFlows(QueueJobs jobs) {
    this.jobs = jobs;
  }

  /** 0 while it is empty, so that a look into it does not change the size of the queue. */
  long bytes() {
    return (size == 0 ? 0 : OBJECT_BYTES)
        + (long) ENTRY_BYTES * (parents.size() + orphans.size())
        + orphansBytes;
  }

  // ---- steps

  /** Stores the value of a step, which {@link JobFlow#check} has accepted. */
  void store(QueueJob job, Slice name, Slice value) {
    put(job, new JobStep(name, JobStep.Type.VALUE, value, null));
  }

  /** Stores a sleep, and suspends its leased job until a tick. */
  void sleep(QueueJob job, Slice name, long millis, long until, long now) {
    put(job, new JobStep(name, JobStep.Type.SLEEP, new Slice().number(millis), null));
    jobs.suspend(job, until, now);
  }

  /**
   * Stores a gather or repeats the open one, and suspends its leased job if it has children.
   *
   * @param ids of the children to wait for; 0 for those that are done already
   * @param check the tick at which the job first checks that they exist
   */
  void gather(QueueJob job, Slice name, Slice queue, long token, long[] ids, long check, long now) {
    if (job.flow().step(name) == null) {
      JobChildren children = new JobChildren(queue, ids.length);
      put(job, new JobStep(name, JobStep.Type.GATHER, new Slice(), children));
    }
    unindex(job);
    changeOpen(job, children -> children.start(token, ids));
    index(job);
    if (job.flow().awaitsChildren()) {
      jobs.suspend(job, check, now);
    }
  }

  /** The job whose open gather has a token, or null. */
  public @Nullable QueueJob parent(long token) {
    return parents.get(token);
  }

  /** Stores the outcome of a child. Returns whether that has made the parent ready. */
  boolean settle(
      QueueJob parent, int index, ChildOutcome outcome, byte @Nullable [] value, long now) {
    changeOpen(parent, children -> children.set(index, outcome, value));
    boolean wakes = parent.state == JobState.SUSPENDED && !parent.flow().awaitsChildren();
    if (wakes) {
      jobs.unlink(parent);
      jobs.ready(parent, now);
    }
    return wakes;
  }

  /** Lets the next gather of a job that was dead repeat the children that have failed. */
  void retry(QueueJob job) {
    if (job.flow().open() != null) {
      changeOpen(job, JobChildren::retry);
    }
  }

  /** Lets a job start over, without its steps. Its unfinished children are cancelled. */
  void clearSteps(QueueJob job) {
    leaveChildren(job);
    change(job, JobFlow::clearSteps);
  }

  private void put(QueueJob job, JobStep step) {
    unindex(job);
    change(job, flow -> flow.put(step));
    index(job);
  }

  private void changeOpen(QueueJob job, Consumer<JobChildren> change) {
    change(
        job,
        flow -> {
          flow.tallyLast(-1);
          change.accept(Objects.requireNonNull(flow.open()));
          flow.tallyLast(1);
        });
  }

  private void change(QueueJob job, Consumer<JobFlow> change) {
    change.accept(flowOf(jobs.beginChange(job)));
    jobs.endChange(job);
  }

  private JobFlow flowOf(JobDetails details) {
    if (details.flow == JobFlow.NONE) {
      details.flow = new JobFlow();
      linkedHash = linkedHash();
      size++;
    }
    return details.flow;
  }

  private void index(QueueJob job) {
    JobChildren open = job.flow().open();
    if (open != null) {
      parents.put(open.token(), job);
      link(open.queue());
    }
  }

  private void unindex(QueueJob job) {
    JobChildren open = job.flow().open();
    if (open != null) {
      parents.remove(open.token(), job);
    }
  }

  // ---- children

  /** Makes a job the child of another. */
  void adopt(QueueJob child, JobParent parent, int index) {
    JobFlow flow = flowOf(jobs.beginChange(child));
    flow.parent = parent;
    flow.index = index;
    jobs.endChange(child);
    linkedHash = merge(linkedHash, parent.queueHash);
  }

  /** The dead letters that were children of the gather with a token. */
  public List<QueueJob> letters(long token) {
    List<QueueJob> letters = new ArrayList<>();
    jobs.forEach(
        job -> {
          JobParent parent = job.flow().parent;
          if (parent != null && parent.token() == token && job.origin() != null) {
            letters.add(job);
          }
        });
    return letters;
  }

  // ---- what other queues must learn

  /** Notes a job with a flow that has left the queue. */
  void ended(QueueJob job, JobOutcome outcome) {
    report(job, outcome);
    leaveChildren(job);
    size--;
  }

  /** Notes a job that has died, or is no longer dead. */
  void report(QueueJob job) {
    report(job, null);
  }

  private void report(QueueJob job, @Nullable JobOutcome end) {
    if (job.flow().parent != null && job.origin() == null) { // a dead letter stays dead
      reports.add(new Report(job, end));
    }
  }

  /** Adds the result to the report of the job that has just ended, if that is a child. */
  void result(QueueJob job, Slice result) {
    Report last = reports.peekLast();
    if (last != null && last.child == job) {
      last.result = result.toBytes();
    }
  }

  public @Nullable Report nextReport() {
    return reports.peek();
  }

  /** Removes {@link #nextReport}. */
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
    unindex(job);
    JobChildren open = job.flow().open();
    if (open != null && open.unfinished() > 0) {
      addOrphans(open.withoutValues());
    }
  }

  private void addOrphans(JobChildren children) {
    forgetOrphans(children.token());
    orphans.put(children.token(), new Orphans(children));
    orphansBytes += children.bytes();
    link(children.queue());
  }

  public @Nullable Orphans nextOrphans() {
    return orphans.isEmpty() ? null : orphans.values().iterator().next();
  }

  /** Notes that the orphans of a token are cancelled. */
  void forgetOrphans(long token) {
    Orphans cancelled = orphans.remove(token);
    orphansBytes -= cancelled == null ? 0 : cancelled.children.bytes();
  }

  /** Whether there are reports or orphans. */
  boolean hasWork() {
    return !reports.isEmpty() || !orphans.isEmpty();
  }

  // ---- links

  private void link(byte[] key) {
    linkedHash = merge(linkedHash, Hashing.hash(key, 0, key.length));
  }

  /** Combines two values of {@link Value#linkedHash}. */
  static long merge(long hash, long other) {
    return hash == 0 || hash == other ? other : other == 0 ? hash : Value.SEVERAL_LINKS;
  }

  /** Covers the queues of all parents and children since the queue last had none. */
  long linkedHash() {
    return size == 0 && !hasWork() ? 0 : linkedHash;
  }

  void forEachLink(Value.LinkVisitor visitor) {
    orphans.values().forEach(each -> visitor.link(Slice.of(each.children.queue()), false));
    if (size > 0) {
      jobs.forEach(
          job -> {
            JobParent parent = job.flow().parent;
            JobChildren open = job.flow().open();
            if (parent != null) {
              visitor.link(Slice.of(parent.queue()), false);
            }
            if (open != null) {
              visitor.link(Slice.of(open.queue()), true);
            }
          });
    }
  }

  // ---- saving and loading

  void show(QueueVisitor image) {
    for (Orphans each : orphans.values()) {
      ByteBuffer out = ByteBuffer.allocate((int) each.children.size());
      each.children.pack(out);
      image.entry(QueueEntry.ORPHANS, new Slice(), Slice.of(out.array()), 0);
    }
  }

  void restoreOrphans(Slice packed) {
    addOrphans(JobStep.parse(packed, JobChildren::unpack));
  }

  void restoreStep(QueueJob job, Slice packed) {
    JobStep step = JobStep.parse(packed, JobStep::unpack);
    JobChildren children = step.children();
    boolean isSuspended = job.state == JobState.SUSPENDED && !job.isHeld();
    if (job.flow().step(Slice.of(step.name())) != null
        || job.flow().awaitsChildren()
        || (children != null && children.unfinished() > 0 && !isSuspended)) {
      throw new IllegalArgumentException("a job has a step that does not fit its state");
    }
    put(job, step);
  }

  void restoreParent(QueueJob job, Slice packed) {
    Map.Entry<Integer, JobParent> read =
        JobStep.parse(packed, in -> Map.entry(in.getInt(), JobParent.unpack(in)));
    if (read.getKey() < 0 || !job.id(new Slice()).isLong()) {
      throw new IllegalArgumentException("a job that cannot be a child has a parent");
    }
    adopt(job, read.getValue(), read.getKey());
  }
}
