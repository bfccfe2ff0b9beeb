package io.miniredis.server.value.stream;

/**
 * Counts the nodes of the radix tree in which Redis keeps the blocks of a stream, for XINFO STREAM.
 * Its keys are the 16 bytes of a block's first id. A node stands for each block, for each place
 * where two ids differ first, and for each run of further bytes that leads to one of these.
 */
final class RadixTreeNodeCounter {
  private static final int KEY_BYTES = 16;

  private final int[] open = new int[KEY_BYTES + 1]; // depths of the branches above a block
  private int depth;
  private long nodes;

  private RadixTreeNodeCounter() {}

  static long nodes(StreamValue stream) {
    return new RadixTreeNodeCounter().count(stream);
  }

  private long count(StreamValue stream) {
    int blocks = stream.blocks();
    if (blocks == 0) {
      return 1;
    }
    StreamId previous = stream.blockId(0);
    for (int i = 1; i < blocks; i++) {
      StreamId id = stream.blockId(i);
      endPath(commonBytes(previous, id), KEY_BYTES);
      previous = id;
    }
    endPath(-1, KEY_BYTES);
    return nodes;
  }

  /**
   * Ends the path to a block. The next path branches off at {@code parting}; -1 if none follows.
   */
  private void endPath(int parting, int bottom) {
    int below = bottom;
    while (depth > 0 && open[depth - 1] > parting) {
      count(open[depth - 1] + 1, below);
      below = open[--depth];
    }
    if (depth > 0 && open[depth - 1] == parting) {
      count(parting + 1, below);
    } else if (parting >= 0) {
      count(parting + 1, below);
      open[depth++] = parting;
    } else {
      count(0, below);
    }
  }

  /** Counts the node at {@code to}, and the run that leads from {@code from} to it. */
  private void count(int from, int to) {
    nodes += to > from ? 2 : 1;
  }

  private static int commonBytes(StreamId a, StreamId b) {
    long ms = a.ms() ^ b.ms();
    return ms != 0
        ? Long.numberOfLeadingZeros(ms) / 8
        : 8 + Long.numberOfLeadingZeros(a.seq() ^ b.seq()) / 8;
  }
}
