package io.miniredis.server.value;

import java.util.function.LongConsumer;

/**
 * Estimates the working memory of one command as it grows, and has it reserved in steps. A short
 * query can ask for more rows or matches than the heap holds, and must fail before the JVM does.
 * Memory that has become garbage is reserved only once.
 */
public final class HeapMeter {
  /** The smallest reservation; the heap has room for less. */
  public static final long STEP = 1 << 20;

  private LongConsumer reserve;
  private long used;
  private long reserved;
  private long free;

  /**
   * @param reserve takes further bytes, and throws if the heap has no room for them
   */
  public HeapMeter(LongConsumer reserve) {
    this.reserve = reserve;
  }

  /** A meter that reserves nothing, and so never fails. */
  public static HeapMeter unlimited() {
    return new HeapMeter(bytes -> {});
  }

  /** Allows this many bytes without a reservation, also when the server is full. */
  public HeapMeter withFree(long bytes) {
    free = bytes;
    return this;
  }

  /** Counts bytes that stay in use; a negative number frees them. */
  public void add(long bytes) {
    used += bytes;
    long missing = used - free - reserved;
    if (missing >= STEP) {
      reserve.accept(missing);
      reserved += missing;
    }
  }

  /** Sets the bytes that are in use. */
  public void resize(long bytes) {
    add(bytes - used);
  }

  /** Counts bytes that are garbage before the next call. */
  public void borrow(long bytes) {
    add(bytes);
    used -= bytes;
  }

  public long used() {
    return used;
  }

  /** Frees everything that was added since {@link #used} returned a mark. */
  public void rewind(long mark) {
    used = mark;
  }

  /** Continues in a command that reserves only the growth from now on. */
  public void resume(LongConsumer reserve) {
    this.reserve = reserve;
    reserved = used;
  }
}
