package io.miniredis.server.engine.changelog;

import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Decides when a reply may leave: once the append-only file has the changes that it acknowledges.
 * Thread-safe.
 *
 * <p>A reply waits for the log's position at the time of its flush, not for its own changes. So a
 * write that has changed nothing, such as the retry of a put with an ID, acknowledges no earlier
 * write that could still be lost.
 */
public final class Durability {
  /** How far the changes before a reply must have come. The stronger needs are later. */
  public enum Need {
    /** Nowhere, as for a read. */
    NONE,
    /** Into the file, where they survive the end of the process. */
    WRITE,
    /** Onto the disk, where they survive a power failure. */
    FSYNC;

    /** Returns what the reply to a write command needs. */
    public static Need ofWrite(CommandSpec command) {
      return command.writesQueue() ? FSYNC : WRITE;
    }

    /** Returns the stronger of the two. */
    public Need and(Need other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /** Whether a reply may leave. */
  public enum State {
    WAITING,
    REACHED,
    /** The changes may be lost, so the reply must not be sent. */
    FAILED
  }

  /** The log that replies wait for. */
  public interface Log {
    /** Returns the need that applies under the current {@code appendfsync}. */
    Need effective(Need need);

    /** The position after all changes so far. */
    long position();

    /** The position up to which an effective need other than {@code NONE} is met. */
    long reached(Need need);

    /** Whether replies must no longer wait for what is not reached. */
    default boolean hasFailed() {
      return false;
    }

    /** Meets an effective need on the caller's thread, unless that is likely to take long. */
    default void tryToReach(Need need, long position) {}

    /** Has a background thread meet an effective need, and then call {@link #progressed}. */
    default void request(Need need, long position) {}
  }

  private static final Log NO_LOG =
      new Log() {
        @Override
        public Need effective(Need need) {
          return Need.NONE;
        }

        @Override
        public long position() {
          return 0;
        }

        @Override
        public long reached(Need need) {
          return 0;
        }
      };

  private record Waiting(Need need, long position, Runnable then) {}

  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final Runnable alsoThen;
  private volatile Log log = NO_LOG;

  /**
   * Creates a tracker that follows no log yet.
   *
   * @param alsoThen runs whenever the log may have made progress
   */
  public Durability(Runnable alsoThen) {
    this.alsoThen = alsoThen;
  }

  /** Sets the log that replies wait for. Its positions continue those of an earlier one. */
  public void follow(Log next) {
    log = next;
    progressed();
  }

  /** Stops following the log, and releases all replies that wait for it. */
  public void end() {
    follow(NO_LOG);
  }

  /** Whether there is a log at all. Without one, no reply waits. */
  public boolean isUsed() {
    return log != NO_LOG;
  }

  /** Whether a reply with this need depends on the log. */
  public boolean appliesTo(Need need) {
    return log.effective(need) != Need.NONE;
  }

  /** The position after all changes so far. */
  public long position() {
    return log.position();
  }

  /** Returns whether a reply that was made at a position may leave. */
  public State state(Need need, long position) {
    Log current = log;
    Need effective = current.effective(need);
    if (effective == Need.NONE || current.reached(effective) >= position) {
      return State.REACHED;
    }
    return current.hasFailed() ? State.FAILED : State.WAITING;
  }

  /**
   * Does what a reply needs on the caller's thread if that is quick, or else requests it. Only for
   * an event loop: an interrupt of the caller would close the file.
   *
   * @return whether the reply may leave now
   */
  public boolean tryToReach(Need need, long position) {
    Log current = log;
    Need effective = current.effective(need);
    if (effective == Need.NONE || current.reached(effective) >= position) {
      return true;
    }
    current.tryToReach(effective, position);
    if (current.reached(effective) >= position) {
      return true;
    }
    current.request(effective, position);
    return false;
  }

  /** Runs a task, on any thread, as soon as a reply is no longer {@linkplain State waiting}. */
  public void await(Need need, long position, Runnable then) {
    Log current = log;
    Need effective = current.effective(need);
    if (effective != Need.NONE && current.reached(effective) < position) {
      current.request(effective, position);
    }
    Waiting added = new Waiting(need, position, then);
    waiting.add(added);
    runIfOver(added);
  }

  /** Runs the tasks that need not wait any longer. Call it whenever a state may have changed. */
  public void progressed() {
    if (!waiting.isEmpty()) {
      for (Waiting each : waiting) {
        runIfOver(each);
      }
    }
    alsoThen.run();
  }

  private void runIfOver(Waiting one) {
    if (state(one.need, one.position) != State.WAITING && waiting.remove(one)) {
      one.then.run();
    }
  }
}
