package io.miniredis.server.queue.value;

import io.miniredis.server.value.bytes.Slice;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The steps of a job, and its parent. Only {@link QueueFlows} changes them. */
public final class JobFlow {
  /** The maximum size of a job's steps: their names and values, and the results of children. */
  public static final int MAX_SIZE = 16 << 20;

  public static final int MAX_STEPS = 10_000;

  /** Of the jobs that have neither steps nor a parent. */
  static final JobFlow NONE = new JobFlow();

  private static final int OBJECT_BYTES = 48;
  private static final int MAP_BYTES = 136;

  @Nullable JobParent parent;
  int index;
  private @Nullable Map<String, JobStep> steps;
  private @Nullable JobStep last;
  private long size;
  private long stepsBytes;

  public @Nullable JobParent parent() {
    return parent;
  }

  /** The position among the children of the parent's step, from 0. */
  public int index() {
    return index;
  }

  /** In the order in which they were {@linkplain #put added}. Must not be changed. */
  public Collection<JobStep> steps() {
    return steps == null ? List.of() : steps.values();
  }

  public @Nullable JobStep step(Slice name) {
    return steps == null ? null : steps.get(name.toString());
  }

  /** The newest step, in which a suspended job waits. */
  public @Nullable JobStep last() {
    return last;
  }

  /**
   * The children of the newest step, if that is a gather. Only their outcomes can still change:
   * later steps have relied on those of an earlier gather.
   */
  public @Nullable JobChildren open() {
    return last == null ? null : last.children();
  }

  /** Whether the next gather of these children repeats those that have failed. */
  public boolean repeats(@Nullable JobChildren children) {
    return children != null && children == open() && children.retries();
  }

  /** Whether a child is unfinished, so that the job is suspended. */
  public boolean awaitsChildren() {
    JobChildren open = open();
    return open != null && open.unfinished() > 0;
  }

  /** See {@link #MAX_SIZE}. */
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
          "the step " + name + " is a " + old.type().label() + ", not a " + type.label());
    }
    if (old == null && steps().size() >= MAX_STEPS) {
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
   * Adds a step, or replaces the one of its name. A new value goes before a gather that is yet to
   * be repeated: the handler has not reached that, so a deployment has added the step before it.
   */
  void put(JobStep step) {
    if (steps == null) {
      steps = new LinkedHashMap<>();
    }
    JobStep old = steps.put(step.key(), step);
    if (old != null) {
      tally(old, -1);
    }
    tally(step, 1);
    if (old == null && last != null && step.type() == JobStep.Type.VALUE && repeats(open())) {
      steps.remove(last.key());
      steps.put(last.key(), last);
    } else if (old == null || old == last) {
      last = step;
    }
  }

  /** Counts the newest step out before its children change (-1), and in again afterwards (1). */
  void tallyLast(int sign) {
    if (last != null) {
      tally(last, sign);
    }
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
  }

  long bytes() {
    return OBJECT_BYTES
        + (parent == null ? 0 : parent.bytes())
        + (steps == null ? 0 : MAP_BYTES + stepsBytes);
  }

  /** Visits the attributes from which another job gets the same flow. */
  public void show(BiConsumer<JobAttribute, Slice> visitor) {
    if (parent != null) {
      visitor.accept(JobAttribute.PARENT, parent.pack(index));
    }
    steps().forEach(step -> visitor.accept(JobAttribute.STEP, step.pack()));
  }
}
