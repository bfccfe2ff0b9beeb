package io.miniredis.server.engine.memory;

/**
 * All the memory that a command needs beyond its arguments, in bytes.
 *
 * @param stored by which the data grows
 * @param working that is garbage when the command has ended
 * @param logged of its effects, if it does not log itself
 */
public record MemoryNeed(long stored, long working, long logged) {
  /** The need of a command that stores nothing. */
  public static MemoryNeed working(long bytes) {
    return new MemoryNeed(0, bytes, 0);
  }
}
