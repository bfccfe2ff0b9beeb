package io.miniredis.server.net;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;

/**
 * Decides whether a client may run further commands while its replies wait for a commit or an
 * fsync. That lets a pipeline, or the threads that share a connection, have several commits in
 * flight.
 *
 * <p>It is only an optimization, so it ends well before any limit that would disconnect a client or
 * refuse a command. A client then gets one batch of replies per commit.
 */
final class CommitWindow {
  private static final long MAX_BYTES = 2 << 20;

  /**
   * The divisor for the output buffer limit and the client eviction limit. Once a quarter of either
   * is used, a client whose replies await a commit runs no more commands.
   */
  private static final int CLIENT_LIMIT_PARTS = 4;

  /**
   * The divisor for the server's memory limit. Once unread replies take 1/32 of it, a client whose
   * replies await a commit runs no more commands. The share is small because replies count towards
   * {@code maxmemory}, and so displace keys.
   */
  private static final int DATA_LIMIT_PARTS = 32;

  private CommitWindow() {}

  /**
   * Whether a client may run more commands while its earlier replies wait for a commit or an fsync.
   *
   * @param bytes the size of its unsent replies, plus that of the commands that they answer
   */
  static boolean hasRoom(Engine engine, Session session, long bytes) {
    MemoryBudget memory = engine.memory();
    return bytes < MAX_BYTES
        && !engine.outputBufferLimiter().wouldReachLimit(session, bytes * CLIENT_LIMIT_PARTS)
        && memory.clients() < engine.clientEviction().limit() / CLIENT_LIMIT_PARTS
        && memory.unread()
            < Math.min(OutputLimit.COMMIT_WINDOWS.bytes, memory.limit() / DATA_LIMIT_PARTS)
        && memory.room(MemoryPurpose.SPARE) > 0;
  }
}
