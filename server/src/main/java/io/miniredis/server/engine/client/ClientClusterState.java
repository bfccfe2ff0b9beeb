package io.miniredis.server.engine.client;

import org.jspecify.annotations.Nullable;

/**
 * The state of one client of a cluster node. For its own event loop; whoever serves a blocked
 * client may set the barrier.
 */
public final class ClientClusterState {
  private volatile @Nullable CommitBarrier barrier;

  private long readRound;
  private long readRoundBytes; // of the input that had arrived when the round began
  private boolean readOnly;
  private @Nullable GatherStep step;
  private boolean gathers;
  private boolean isOverdue;
  private byte asking; // commands that ASKING still applies to, itself included

  /** The leadership whose commit its unsent replies wait for, or null. */
  public @Nullable CommitBarrier barrier() {
    return barrier;
  }

  /**
   * Delays the replies until a commit. That of a deposed leader stays, and closes the connection.
   */
  public void awaitCommit(CommitBarrier next) {
    if (barrier == null || barrier.isSealed()) {
      barrier = next;
    }
  }

  public void barrier(@Nullable CommitBarrier barrier) {
    this.barrier = barrier;
  }

  /** Records that a script of its command has exceeded {@code cluster-progress-timeout}. */
  public void markOverdue() {
    isOverdue = true;
  }

  /** Returns and resets that mark. */
  public boolean takeOverdue() {
    boolean was = isOverdue;
    isOverdue = false;
    return was;
  }

  /** The step that its commands run for a query on all groups. */
  public GatherStep step() {
    return step == null ? GatherStep.NONE : step;
  }

  /** Makes it an internal client whose commands never involve other groups. */
  public void step(GatherStep step) {
    this.step = step;
  }

  /** Whether it has been given a {@link #step}. */
  public boolean staysInGroup() {
    return step != null;
  }

  /** Whether the slow work of its command is that of other groups. */
  public boolean gathers() {
    return gathers;
  }

  public void gathers(boolean gathers) {
    this.gathers = gathers;
  }

  /**
   * Whether its last round of the read index began after the given number of bytes of input had
   * arrived.
   */
  public boolean hasReadRound(long inputBytes) {
    return readRound != 0 && inputBytes <= readRoundBytes;
  }

  public long readRound() {
    return readRound;
  }

  public void readRound(long round, long inputBytes) {
    readRound = round;
    readRoundBytes = inputBytes;
  }

  /** Whether it has sent READONLY. */
  public boolean readOnly() {
    return readOnly;
  }

  public void readOnly(boolean readOnly) {
    this.readOnly = readOnly;
  }

  /** Applies the running ASKING to the next command. */
  public void beginAsking() {
    asking = 2;
  }

  public boolean isAsking() {
    return asking > 0;
  }

  /** Notes the end of a command, or of a whole transaction. */
  public void countDownAsking() {
    if (asking > 0) {
      asking--;
    }
  }

  void reset() {
    readOnly = false;
    asking = 0;
  }
}
