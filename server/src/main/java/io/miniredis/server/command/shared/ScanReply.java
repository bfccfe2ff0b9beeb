package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.value.bytes.Slice;
import java.util.function.LongUnaryOperator;

/**
 * The reply of SCAN, HSCAN, SSCAN and ZSCAN. Elements are written as they are found. The cursor is
 * known only after them, and is then inserted before them.
 */
public final class ScanReply {
  private static final long STEPS_PER_ELEMENT = 10;

  private final ReplyWriter reply;
  private final ScanArguments arguments;
  private long size;
  private long visited;

  public ScanReply(ReplyWriter reply, ScanArguments arguments) {
    this.reply = reply;
    this.arguments = arguments;
  }

  /** Writes the reply for an absent key. */
  public static void empty(ReplyWriter reply) {
    reply.array(2);
    reply.bulk(ScanArguments.text(0));
    reply.array(0);
  }

  /**
   * Writes the reply: takes steps until about as many elements were visited as are asked for.
   *
   * @param step scans from a cursor, passes each element to {@link #visit}, and returns the next
   *     cursor
   */
  public void write(long from, LongUnaryOperator step) {
    reply.array(2);
    long beforeElements = reply.mark();
    long elements = reply.beginArray();
    long cursor = from;
    long steps = 0;
    do {
      cursor = step.applyAsLong(cursor);
      steps++;
    } while (cursor != 0
        && visited < arguments.count()
        && steps / STEPS_PER_ELEMENT < arguments.count());
    reply.endArray(elements, size);
    reply.insertBulk(beforeElements, ScanArguments.text(cursor));
  }

  /** Counts an element, and adds it if it matches. Returns whether it does. */
  public boolean visit(Slice element) {
    return visit(element, true);
  }

  /** As {@link #visit(Slice)}, with a further condition. */
  public boolean visit(Slice element, boolean wanted) {
    visited++;
    if (!wanted || !arguments.matches(element)) {
      return false;
    }
    add(element);
    return true;
  }

  /** Adds a value after the last element. */
  public void add(Slice slice) {
    reply.bulk(slice.array(), slice.offset(), slice.length());
    size++;
  }
}
