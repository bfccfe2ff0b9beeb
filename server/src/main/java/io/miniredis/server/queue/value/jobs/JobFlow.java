package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The steps of a job, and its parent. Only {@link QueueFlows} changes them. */
public final class JobFlow {
  /** The maximum size of a job's steps: their names and values, and the results of children. */
  public static final int MAX_SIZE = 16 << 20;

  public static final int MAX_STEPS = 10_000;

  /** The shared, empty flow of all jobs that have neither steps nor a parent. */
  static final JobFlow NONE = new JobFlow();

  private static final int OBJECT_BYTES = 88 + 96; // with its entries in the indexes
  private static final int MAP_BYTES = 136;

  public @Nullable JobParent parent;
  int index;
  long number; // of a root; 0 until it has begun
  @Nullable DeferredGather deferred;
  public byte @Nullable [] failed;

  // Each server's own, for its FlowIndex:
  FlowIndex.@Nullable Ticket ticket;
  long quietSince;
  int owner; // see HeldMemory
  boolean wasDormant;
  byte @Nullable [] noWorker;

  private @Nullable Map<String, JobStep> sent; // values that the job has not awaited yet
  private @Nullable Map<String, JobStep> steps;
  private @Nullable JobStep last;
  private long size;
  private long stepsBytes;

  public @Nullable JobParent parent() {
    return parent;
  }

  /** This job's position among the children of its parent's gather, counted from 0. */
  public int index() {
    return index;
  }

  /**
   * Identifies the flow, and orders flows by age. It is the delivery number with which the root job
   * began its first step; 0 if the job is in no flow yet.
   */
  public long number() {
    return parent == null ? number : parent.flow;
  }

  /** Whether the job has reached a step. */
  public boolean hasBegun() {
    return last != null || deferred != null;
  }

  /**
   * The gather that is waiting until there is room for its children, or null. It stays set after
   * the job wakes, until the job waits in a step again.
   */
  public @Nullable DeferredGather deferred() {
    return deferred;
  }

  /** The name of the step in which the last delivery has failed, if its worker has named one. */
  public @Nullable Slice failedName() {
    return failed == null ? null : Slice.of(failed);
  }

  /** The step that {@link #failedName} names; null if that step has no stored outcome. */
  public @Nullable JobStep failed() {
    return failed == null ? null : step(Slice.of(failed));
  }

  public boolean hasFailedIn(Slice name) {
    return failed != null && name.contentEquals(failed);
  }

  /** The key of a queue that the job waits for, and that had no worker at the last check. */
  public byte @Nullable [] noWorker() {
    return noWorker;
  }

  /** The values that were sent before the job awaits them. Must not be changed. */
  public Collection<JobStep> sent() {
    return sent == null ? List.of() : sent.values();
  }

  /**
   * Returns the value that Q.SEND has sent under this name, if the job has not awaited it yet; else
   * null.
   */
  public @Nullable JobStep sent(Slice name) {
    return sent == null ? null : sent.get(name.toString());
  }

  /** Whether the job is still waiting in its latest step, and that step has the given type. */
  public boolean waitsIn(JobStep.Type type) {
    return last != null && last.type() == type && isWaiting();
  }

  public boolean isWaiting() {
    return last != null && last.outcome() == JobStep.Outcome.WAITING;
  }

  /** The steps in the order in which the handler has reached them. Must not be changed. */
  public Collection<JobStep> steps() {
    return steps == null ? List.of() : steps.values();
  }

  public @Nullable JobStep step(Slice name) {
    return steps == null ? null : steps.get(name.toString());
  }

  /**
   * Finds an earlier cursor (checkpoint) step that was overwritten after {@code step} ended; null
   * if there is none. Such a cursor prevents rewinding the job to {@code step}.
   */
  public @Nullable JobStep cursorPast(JobStep step) {
    return steps().stream()
        .takeWhile(earlier -> earlier != step)
        .filter(earlier ->
            earlier.wasOverwritten && earlier.started <= step.started && earlier.ended > step.ended)
        .findFirst()
        .orElse(null);
  }

  /** The newest step, in which a suspended job waits. */
  public @Nullable JobStep last() {
    return last;
  }

  /**
   * The children whose outcomes may still change: those of the latest step, if it is a gather; else
   * null. The outcomes of earlier gathers are final, since later steps have relied on them.
   */
  public @Nullable JobChildren open() {
    JobChildren children = last == null ? null : last.children();
    return children == null || children.phase == JobChildren.Phase.FINAL ? null : children;
  }

  /** The number of children that have ended, in all gathers. */
  long endedChildren() {
    long ended = 0;
    for (JobStep step : steps()) {
      JobChildren children = step.children();
      ended += children == null ? 0 : children.count() - children.unfinished();
    }
    return ended;
  }

  /** Whether a child is unfinished, so that the job is suspended. */
  public boolean awaitsChildren() {
    JobChildren open = open();
    return open != null && open.unfinished() > 0;
  }

  /**
   * Estimates the total size of the results that unfinished children will return, from the average
   * so far.
   *
   * @param next the size of a result that is being stored now, or 0; it only affects the average
   * @param guess the average to assume while no child has finished
   */
  public long expectedResults(long next, long guess) {
    JobChildren open = open();
    if (open == null) {
      return 0;
    }
    int missing = Math.max(0, open.unfinished() - (next > 0 ? 1 : 0));
    int known = open.count() - missing;
    return Math.min(MAX_SIZE, missing * (known == 0 ? guess : (open.valuesSize() + next) / known));
  }

  /** The size of the steps in bytes, which {@link #MAX_SIZE} limits. */
  public long size() {
    return size;
  }

  /**
   * Checks that a step can be stored.
   *
   * @param valueSize the bytes that it has beside its name
   * @throws IllegalArgumentException with a message for the client, if it cannot
   */
  public void check(Slice name, JobStep.Type type, long valueSize) {
    if (name.isEmpty() || name.length() > JobStep.MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "the name of a step must have from 1 to " + JobStep.MAX_NAME_LENGTH + " bytes");
    }
    JobStep old = step(name);
    if (old != null && old.type() != type) {
      throw new IllegalArgumentException(
          "the step " + name + " is " + old.type().withArticle() + ", not " + type.withArticle());
    }
    if (old == null && sent(name) == null && steps().size() + sent().size() >= MAX_STEPS) {
      throw new IllegalArgumentException("a job can have at most " + MAX_STEPS + " steps");
    }
    long growth = name.length() + valueSize - (old == null ? 0 : old.size());
    if (growth > 0 && size + growth > MAX_SIZE) {
      throw new IllegalArgumentException(
          "with the step "
              + name
              + ", the steps of the job would exceed "
              + MAX_SIZE
              + " bytes: store large values elsewhere");
    }
  }

  /**
   * Appends a step, or replaces the one with its name.
   *
   * <p>If the last step is a gather whose children are to be retried, it stays last, and a new
   * value step goes before it. The handler has not reached that gather in this delivery, so a
   * deployment must have added the step earlier in the code.
   */
  void put(JobStep step) {
    JobStep before = last;
    JobChildren open = open();
    JobStep old = steps == null ? null : steps.get(step.key());
    if (old != null) {
      tally(old, -1);
    }
    tally(step, 1);
    if (old != null && old != last && step.type() == JobStep.Type.VALUE) {
      Objects.requireNonNull(steps).put(step.key(), step);
      return;
    }
    moveToEnd(step);
    if (before != null && open != null && open.retries() && step.type() == JobStep.Type.VALUE) {
      moveToEnd(before);
    } else if (before != old) {
      makeFinal(open);
    }
  }

  /** Appends a step while the job is being restored from its saved attributes. */
  void restore(JobStep step) {
    tally(step, 1);
    moveToEnd(step);
  }

  private void moveToEnd(JobStep step) {
    if (steps == null) {
      steps = new LinkedHashMap<>();
    }
    steps.remove(step.key());
    steps.put(step.key(), step);
    last = step;
  }

  /**
   * Freezes the outcomes of a gather that the handler has passed, unless its failed children are
   * still to be retried.
   */
  private static void makeFinal(@Nullable JobChildren children) {
    if (children != null && !children.retries()) {
      children.phase = JobChildren.Phase.FINAL;
    }
  }

  /**
   * Moves the {@code passed} steps in front of {@code reached}, so that the stored order matches a
   * job handler whose code has changed.
   */
  void reorder(JobStep reached, Set<JobStep> passed) {
    JobChildren open = open();
    steps().stream()
        .dropWhile(step -> step != reached)
        .filter(step -> !passed.contains(step))
        .toList()
        .forEach(this::moveToEnd);
    if (open != open()) {
      makeFinal(open);
    }
  }

  void addSent(JobStep value) {
    removeSent(value.key());
    if (sent == null) {
      sent = new LinkedHashMap<>();
    }
    sent.put(value.key(), value);
    tally(value, 1);
  }

  @Nullable JobStep removeSent(String name) {
    JobStep value = sent == null ? null : sent.remove(name);
    if (value != null) {
      tally(value, -1);
      sent = sent().isEmpty() ? null : sent;
    }
    return value;
  }

  /**
   * Removes the named step and all later ones, so that they run again. If it is a gather with
   * failed children, the results of the others are kept. A name that was never stored removes
   * nothing.
   */
  void rewind(Slice name) {
    JobStep from = step(name);
    failed = null;
    if (from == null) {
      makeFinal(open());
      return;
    }
    JobChildren children = from.children();
    boolean keeps = children != null && children.failed() > 0;
    boolean reached = false;
    last = null;
    for (Iterator<JobStep> all = steps().iterator(); all.hasNext(); ) {
      JobStep step = all.next();
      reached |= step == from;
      if (!reached || (step == from && keeps)) {
        last = step;
      } else {
        all.remove();
        tally(step, -1);
      }
    }
    if (children != null) {
      children.phase = JobChildren.Phase.REWOUND;
    }
    steps = last == null ? null : steps;
  }

  void changeLast(Consumer<JobStep> change) {
    JobStep step = Objects.requireNonNull(last);
    tally(step, -1);
    change.accept(step);
    tally(step, 1);
  }

  private void tally(JobStep step, int sign) {
    size += sign * step.size();
    stepsBytes += sign * step.bytes();
  }

  void clearSteps() {
    steps = null;
    last = null;
    size = 0;
    stepsBytes = 0;
    sent = null;
    deferred = null;
    failed = null;
    number = 0;
  }

  long bytes() {
    return OBJECT_BYTES
        + (parent == null ? 0 : parent.bytes())
        + (deferred == null ? 0 : deferred.bytes())
        + (failed == null ? 0 : HeapSize.ofBytes(failed.length))
        + (steps == null ? 0 : MAP_BYTES)
        + (sent == null ? 0 : MAP_BYTES)
        + stepsBytes;
  }

  /** Visits this flow as attributes, from which it can be restored on another job. */
  public void show(BiConsumer<JobAttribute, Slice> visitor) {
    if (parent != null) {
      visitor.accept(JobAttribute.PARENT, parent.pack(index));
    }
    if (number != 0) {
      visitor.accept(JobAttribute.FLOW, new Slice().number(number));
    }
    steps().forEach(step -> visitor.accept(JobAttribute.STEP, step.pack()));
    sent().forEach(value -> visitor.accept(JobAttribute.SENT, value.pack()));
    if (deferred != null) {
      visitor.accept(JobAttribute.DEFERRED, deferred.pack());
    }
    if (failed != null) {
      visitor.accept(JobAttribute.FAILED_STEP, Slice.of(failed));
    }
  }
}
