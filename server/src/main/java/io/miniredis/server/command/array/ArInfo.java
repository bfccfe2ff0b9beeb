package io.miniredis.server.command.array;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.array.ArrayValue;

/**
 * Replies with the sizes of an array and of its slices, the {@linkplain ArrayValue#BLOCK_SIZE
 * blocks}. The directory and, with FULL, the two kinds of slices are those that Redis would have
 * for the same elements; this server stores all slices in the same way.
 *
 * <p>Checked in this order: option, type of the value, that the key exists.
 */
final class ArInfo implements Command {
  private static final int MAX_DIRECTORY = 2048;
  private static final int MIN_SUPER_DIRECTORY = 4;
  private static final int MIN_SPARSE_SLICE = 4;
  private static final int MAX_SPARSE_SLICE = 10;

  static final CommandSpec ARINFO =
      CommandSpec.array("ARINFO", -2, "key [FULL]")
          .reads(1)
          .docs(
              "8.8.0",
              "O(N) where N is the number of slices",
              "Returns the sizes of an array and its slices.");

  @Override
  public void execute(Call call) {
    boolean full = call.argc() > 2;
    if (call.argc() > 3 || (full && !call.argIs(2, "FULL"))) {
      throw CommandError.SYNTAX;
    }
    ArrayValue array = call.find(1, ArrayValue.TYPE);
    if (array == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    ReplyWriter reply = call.reply();
    reply.map(full ? 12 : 7);
    reply.bulk("count");
    reply.integer(array.size());
    reply.bulk("len");
    ArrayIndex.reply(call, array.length());
    reply.bulk("next-insert-index");
    ArrayIndex.reply(call, array.insertIndex() == ArrayValue.END ? 0 : array.insertIndex());
    reply.bulk("slices");
    reply.integer(array.blocks());
    replyDirectory(reply, array);
    reply.bulk("slice-size");
    reply.integer(ArrayValue.BLOCK_SIZE);
    if (full) {
      replySlices(reply, array);
    }
  }

  private static void replyDirectory(ReplyWriter reply, ArrayValue array) {
    long last = Long.divideUnsigned(array.length() - 1, ArrayValue.BLOCK_SIZE);
    int entries = 0;
    long directory = -1;
    for (int i = 0; last >= MAX_DIRECTORY && i < array.blocks(); i++) {
      long next =
          Long.divideUnsigned(array.blockIndex(i), (long) MAX_DIRECTORY * ArrayValue.BLOCK_SIZE);
      entries += next == directory ? 0 : 1;
      directory = next;
    }
    reply.bulk("directory-size");
    reply.integer(
        entries == 0 ? powerOfTwo(last + 1) : Math.max(MIN_SUPER_DIRECTORY, powerOfTwo(entries)));
    reply.bulk("super-dir-entries");
    reply.integer(entries);
  }

  private static void replySlices(ReplyWriter reply, ArrayValue array) {
    int dense = 0;
    long sparseSize = 0;
    long denseSize = 0;
    double denseFill = 0;
    for (int i = 0; i < array.blocks(); i++) {
      int size = array.blockSize(i);
      if (size <= MAX_SPARSE_SLICE) {
        sparseSize += Math.clamp(powerOfTwo(size), MIN_SPARSE_SLICE, MAX_SPARSE_SLICE);
      } else {
        long room = powerOfTwo(array.blockSpan(i));
        dense++;
        denseSize += room;
        denseFill += (double) size / room;
      }
    }
    int sparse = array.blocks() - dense;
    reply.bulk("dense-slices");
    reply.integer(dense);
    reply.bulk("sparse-slices");
    reply.integer(sparse);
    reply.bulk("avg-dense-size");
    reply.doubleValue(dense == 0 ? 0 : (double) denseSize / dense);
    reply.bulk("avg-dense-fill");
    reply.doubleValue(dense == 0 ? 0 : denseFill / dense);
    reply.bulk("avg-sparse-size");
    reply.doubleValue(sparse == 0 ? 0 : (double) sparseSize / sparse);
  }

  /** The smallest power of two that is not less than a positive number. */
  private static long powerOfTwo(long atLeast) {
    return atLeast == 1 ? 1 : Long.highestOneBit(atLeast - 1) << 1;
  }
}
