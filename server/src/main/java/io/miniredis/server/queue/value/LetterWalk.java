package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.DeadLetter;
import io.miniredis.server.queue.value.jobs.LetterIndex;
import io.miniredis.server.queue.value.jobs.QueueJob;
import org.jspecify.annotations.Nullable;

/**
 * Walks the dead letters in any state, in the order of their deaths. A job that dies again becomes
 * a new letter, and the first of those ends the walk.
 */
public final class LetterWalk extends JobWalk {
  private final @Nullable LetterIndex index;
  private final @Nullable String origin;
  private final long start;
  private final long lastSerial;

  // The last letter that was passed.
  private long diedAt = Long.MIN_VALUE;
  private long serial;

  /**
   * Creates a walk.
   *
   * @param origin selects the letters from the queue with this key; null for all
   * @param now the current tick
   */
  public LetterWalk(QueueValue queue, @Nullable String origin, long now) {
    super(queue);
    start = now;
    this.origin = origin;
    index = jobs.letters();
    lastSerial = index == null ? 0 : index.lastSerial();
  }

  @Override
  public @Nullable QueueJob next() {
    DeadLetter letter = peek();
    if (letter == null) {
      return null;
    }
    diedAt = letter.diedAt();
    serial = letter.serial();
    return letter.job();
  }

  /** A load numbers the letters of one millisecond in any order. */
  @Override
  public boolean isTied() {
    DeadLetter letter = peek();
    return letter != null && letter.diedAt() == diedAt;
  }

  private @Nullable DeadLetter peek() {
    if (index == null || index != jobs.letters()) {
      return null;
    }
    DeadLetter letter = index.after(origin, diedAt, serial);
    // An old letter that gets another id gets a new serial number too.
    boolean isNew = letter != null && letter.serial() > lastSerial && letter.diedAt() >= start;
    return isNew ? null : letter;
  }
}
