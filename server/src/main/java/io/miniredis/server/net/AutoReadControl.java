package io.miniredis.server.net;

import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Pauses and resumes reads from a connection. Reads stop on request, while the heap has no room for
 * input, and while the client is not reading its replies.
 *
 * <p>Many clients send a whole pipeline before they read a reply, which would deadlock. So the
 * input of a stalled client is read into the query buffer after all, and executed as the client
 * catches up.
 */
final class AutoReadControl {
  private static final long STALL_NANOS = 100_000_000;

  private final Clock clock;
  private final TimerQueue timerQueue;
  private final MemoryBudget memory;
  private final Channel channel;
  boolean paused; // during its slow script, a wait for an fsync, or a move
  boolean peerSlow; // while the peer does not read its replies
  private boolean lacksMemory; // while its buffer cannot grow
  private boolean inputClosed; // the peer has closed its side
  private boolean stalled; // the peer has read nothing for long
  private int waits; // counts the waits for the peer that have ended
  private TimerQueue.@Nullable TimerHandle stallCheck;

  AutoReadControl(Channel channel, Clock clock, TimerQueue timerQueue, MemoryBudget memory) {
    this.clock = clock;
    this.timerQueue = timerQueue;
    this.memory = memory;
    this.channel = channel;
  }

  /** Stops reading until {@link #resume}. */
  void pause() {
    if (!paused) {
      paused = true;
      update();
    }
  }

  void resume() {
    if (paused) {
      paused = false;
      update();
    }
  }

  /** Stops reading while the heap has no room for more input, or resumes it. */
  void lacksMemory(boolean yes) {
    if (lacksMemory != yes) {
      lacksMemory = yes;
      update();
    }
  }

  /** Stops reading until the peer {@linkplain #endWaitForPeer has read} its replies. */
  void waitForPeer() {
    peerSlow = true;
    update();
    if (stallCheck == null && channel.isActive()) {
      int wait = waits;
      stallCheck = timerQueue.add(clock.nanos() + STALL_NANOS, () -> checkStallOnLoop(wait));
    }
  }

  private void checkStallOnLoop(int wait) {
    try {
      channel.eventLoop().execute(() -> checkStall(wait));
    } catch (RejectedExecutionException e) {
      // the event loop has ended, and with it the connection
    }
  }

  private void checkStall(int wait) {
    stallCheck = null;
    if (wait == waits) {
      stalled = true;
      update();
    } else if (peerSlow) {
      waitForPeer();
    }
  }

  /**
   * Stops reading from a client that does not read its replies, if the heap cannot afford its
   * {@code bytes} of buffered input.
   */
  void limitStalledInput(int bytes) {
    if (stalled && (bytes > memory.heapLimit() / 32 || memory.isTight())) {
      stalled = false;
      update();
    }
  }

  /**
   * Whether reads are neither paused nor ended, and no timer is set. Only then may the connection
   * move to another event loop.
   */
  boolean isAtRest() {
    return !paused && !inputClosed && stallCheck == null;
  }

  /** Cancels the timer of a connection that has ended. */
  void close() {
    if (stallCheck != null) {
      timerQueue.remove(stallCheck);
    }
  }

  /** Whether the peer does not read its replies; no command is executed then. */
  boolean isPeerSlow() {
    return peerSlow;
  }

  /**
   * Resumes reading if it was paused for a client with unread replies and the channel is writable
   * again. Returns true if this call ended that wait.
   */
  boolean endWaitForPeer() {
    boolean taken = peerSlow && channel.isWritable();
    if (taken) {
      peerSlow = false;
      stalled = false;
      waits++;
      update();
    }
    return taken;
  }

  /**
   * Records that the peer has closed its side of the connection, so that no further read is
   * attempted.
   */
  void end() {
    inputClosed = true;
  }

  private void update() {
    if (!inputClosed) {
      channel.config().setAutoRead(!paused && !lacksMemory && (!peerSlow || stalled));
    }
  }
}
