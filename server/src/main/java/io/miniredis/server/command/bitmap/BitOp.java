package io.miniredis.server.command.bitmap;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.overwrite;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;

/**
 * Combines the bits of strings, stores the result under a key, and replies with its length. An
 * absent source counts as an empty string. An empty result deletes the destination.
 *
 * <p>Checked in this order: the operation, the number of its sources, the types in order.
 */
final class BitOp implements Command {
  private static final KeyspaceEvent EVENT = KeyspaceEvent.string("set");
  private static final CommandError ONE_SOURCE =
      CommandError.of("ERR BITOP NOT must be called with a single source key.");

  static final CommandSpec BITOP =
      CommandSpec.bitmap(
              "BITOP",
              -4,
              "<AND | OR | XOR | NOT | DIFF | DIFF1 | ANDOR | ONE> destkey key [key ...]")
          .flags(CommandFlag.DENYOOM, CommandFlag.WRITE)
          .keys(overwrite(2, UPDATE), readOnly(3, ACCESS).range(-1, 1, 0))
          .docs(
              "2.6.0",
              "O(N) for N bytes of all sources",
              "Combines the bits of strings and stores the result.");

  @Override
  public void execute(Call call) {
    BitOperation operation = call.arg(1).oneOf(BitOperation.VALUES);
    if (operation == null) {
      throw CommandError.SYNTAX;
    }
    int n = call.argc() - 3;
    if (operation == BitOperation.NOT && n != 1) {
      throw ONE_SOURCE;
    }
    if (operation.needsOthers() && n < 2) {
      throw CommandError.of(
          "ERR BITOP " + operation + " must be called with at least two source keys.");
    }
    Slice[] sources = new Slice[n];
    int longest = 0;
    for (int i = 0; i < n; i++) {
      Slice found = call.findString(3 + i);
      sources[i] = new Slice();
      if (found != null) {
        sources[i].wrap(found.array(), found.offset(), found.length());
        longest = Math.max(longest, found.length());
      }
    }
    if (longest > 0) {
      long working = operation == BitOperation.ONE ? longest : 0; // the bits of several sources
      call.memory().reserve(StoredResult.need(call, 2, longest, working, 0));
      byte[] result = operation.apply(sources, longest, call.recycler(2));
      call.put(2, StringValue.owning(result, longest));
      call.changed(2, EVENT);
    } else if (call.delete(2)) {
      call.changed(2, KeyspaceEvent.DEL);
    }
    call.reply().integer(longest);
  }
}
