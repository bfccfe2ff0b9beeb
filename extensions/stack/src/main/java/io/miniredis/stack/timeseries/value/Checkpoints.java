package io.miniredis.stack.timeseries.value;

import io.miniredis.server.value.HeapSize;
import java.util.Arrays;

/**
 * States of a {@link GorillaCodec} at some places of a chunk, in their order. A reader can begin at
 * one of them instead of at the first sample.
 *
 * <p>They are recorded while a late sample is written, so a series that only grows at its end has
 * none. They are never saved. Once a chunk has them, they are immutable, and its copies share them.
 */
final class Checkpoints {
  static final Checkpoints NONE = new Checkpoints(0);

  /** The distance in bits after which a reader records its state. */
  static final int SPACING = 2048;

  private static final int OVERHEAD = 24 + 16;

  // The words of a checkpoint. The first one has the position in its upper half, and the window.
  private static final int TIMESTAMP = 1;
  private static final int INTERVAL = 2;
  private static final int VALUE = 3;
  private static final int WORDS = 4;

  private long[] states;
  private int length;

  private Checkpoints(int capacity) {
    states = new long[capacity];
  }

  long heapBytes() {
    return length == 0 ? 0 : OVERHEAD + HeapSize.ofContent((long) Long.BYTES * states.length);
  }

  /** Moves a new reader to the last checkpoint before a time, if there is one. */
  void seek(GorillaCodec reader, long time) {
    int at = endBefore(time) - WORDS;
    if (at >= 0) {
      reader.position = position(at);
      reader.leading = (short) (states[at] >>> Short.SIZE);
      reader.trailing = (short) states[at];
      reader.timestamp = states[at + TIMESTAMP];
      reader.interval = states[at + INTERVAL];
      reader.value = states[at + VALUE];
    }
  }

  private int endBefore(long time) {
    int end = 0;
    while (end < length && states[end + TIMESTAMP] < time) {
      end += WORDS;
    }
    return end;
  }

  private long position(int at) {
    return states[at] >>> Integer.SIZE;
  }

  /** Returns a copy of the checkpoints before a time, to which later ones can be added. */
  Checkpoints before(long time) {
    Checkpoints copy = new Checkpoints(length);
    copy.length = endBefore(time);
    System.arraycopy(states, 0, copy.states, 0, copy.length);
    return copy;
  }

  void add(GorillaCodec state) {
    int at = append();
    states[at] =
        state.position << Integer.SIZE | (long) state.leading << Short.SIZE | state.trailing;
    states[at + TIMESTAMP] = state.timestamp;
    states[at + INTERVAL] = state.interval;
    states[at + VALUE] = state.value;
  }

  /**
   * Adds the checkpoints of bits that were copied from another chunk, except for those that have
   * come too close to their predecessor.
   *
   * @param from the position of the first of these bits in the other chunk
   * @param to its position in this one
   */
  void addMoved(Checkpoints other, long from, long to) {
    for (int source = 0; source < other.length; source += WORDS) {
      long previous = length == 0 ? 0 : position(length - WORDS);
      long position = other.position(source);
      if (position >= from && position + to - from >= previous + SPACING / 2) {
        int at = append();
        System.arraycopy(other.states, source, states, at, WORDS);
        states[at] += (to - from) << Integer.SIZE;
      }
    }
  }

  private int append() {
    if (length == states.length) {
      states = Arrays.copyOf(states, length + WORDS);
    }
    length += WORDS;
    return length - WORDS;
  }

  /** Returns {@link #NONE} if there are no checkpoints, which saves a small chunk this object. */
  Checkpoints orNone() {
    return length == 0 ? NONE : this;
  }
}
