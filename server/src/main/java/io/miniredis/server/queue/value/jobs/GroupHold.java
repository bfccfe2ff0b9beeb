package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;

/**
 * The timer of a job group that is paused or rate-limited. It holds the times at which each of
 * these ends.
 */
public final class GroupHold extends QueueNode {
  static final int BYTES = 56;
  public static final long NO_END = Long.MAX_VALUE;

  private final JobGroup group;

  /** The tick at which the group's pause ends; 0 if it is not paused. */
  public long pauseEnd;

  long throttleEnd;

  GroupHold(JobGroup group) {
    super(group.record);
    this.group = group;
  }

  public JobGroup group() {
    return group;
  }

  public boolean isPauseOver(long now) {
    return pauseEnd != 0 && pauseEnd <= now;
  }

  public boolean isThrottleOver(long now) {
    return throttleEnd != 0 && throttleEnd <= now;
  }

  /**
   * The tick at which the group's pause or its rate-limit wait ends, whichever is first; {@link
   * #NO_END} if neither has an end.
   */
  long nextEnd() {
    return Math.min(pauseEnd == 0 ? NO_END : pauseEnd, throttleEnd == 0 ? NO_END : throttleEnd);
  }

  void show(QueueVisitor image) {
    Slice name = group.name(new Slice());
    if (pauseEnd != 0) {
      image.entry(QueueEntry.GROUP_PAUSE, name, new Slice(), group.pauseEnd());
    }
    if (throttleEnd != 0) {
      image.entry(QueueEntry.GROUP_THROTTLE, name, new Slice(), throttleEnd);
    }
  }
}
