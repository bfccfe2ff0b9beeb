package io.miniredis.server.engine.client;

/** The state of one command that lacks memory, from one attempt to the next. */
public final class MemoryWait {
  final long command; // its number among the client's commands

  /** When it first lacked memory, by the ticker. */
  public final long sinceNanos;

  /** How often keys were evicted for it. */
  public int evictions;

  /** Whether its next refusal is final. */
  public boolean isHopeless;

  MemoryWait(long command, long sinceNanos) {
    this.command = command;
    this.sinceNanos = sinceNanos;
  }
}
