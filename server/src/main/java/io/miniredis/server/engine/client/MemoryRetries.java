package io.miniredis.server.engine.client;

/** The attempts of one command that was refused or held for lack of memory. */
public final class MemoryRetries {
  final long command; // its number among the client's commands
  private int refusals;
  private int evictions;
  private long refusedAt; // real time, since the clock of an embedded server may be frozen
  private long heldAt;
  private boolean wasHeld;

  MemoryRetries(long command) {
    this.command = command;
  }

  /** How often the command was refused. */
  public int refusals() {
    return refusals;
  }

  /** How often keys were evicted for it. */
  public int evictions() {
    return evictions;
  }

  /** The nanoseconds since its first refusal. */
  public long nanosSinceRefusal() {
    return System.nanoTime() - refusedAt;
  }

  /** Records that a snapshot holds it; returns the nanoseconds since that first happened. */
  long countHold() {
    long now = System.nanoTime();
    if (!wasHeld) {
      wasHeld = true;
      heldAt = now;
    }
    return now - heldAt;
  }

  void countRefusal() {
    if (refusals++ == 0) {
      refusedAt = System.nanoTime();
    }
  }

  public void countEviction() {
    evictions++;
  }

  /** Makes the next refusal final. */
  public void end() {
    refusals = Integer.MAX_VALUE / 2;
  }
}
