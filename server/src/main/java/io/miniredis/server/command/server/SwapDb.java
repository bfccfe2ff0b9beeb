package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Swaps two databases, with immediate effect for all clients.
 *
 * <p>Checked in this order: that both are 32-bit integers, that both databases exist.
 */
final class SwapDb implements Command {
  private static final CommandError INVALID_FIRST = CommandError.of("ERR invalid first DB index");
  private static final CommandError INVALID_SECOND = CommandError.of("ERR invalid second DB index");

  private final CurrentMode cluster;

  SwapDb(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec SWAPDB =
      CommandSpec.server("SWAPDB", 3, "index1 index2")
          .frees()
          .flags(CommandFlag.FAST, CommandFlag.WRITE)
          .acl(AclCategory.DANGEROUS, AclCategory.KEYSPACE)
          .locksAll()
          .docs("4.0.0", "O(1)", "Swaps two databases.");

  @Override
  public void execute(Call call) {
    cluster.get().refuseWithSlots("ERR SWAPDB is not allowed in cluster mode");
    call.longArg(1, Integer.MIN_VALUE, Integer.MAX_VALUE, INVALID_FIRST);
    call.longArg(2, Integer.MIN_VALUE, Integer.MAX_VALUE, INVALID_SECOND);
    int first = call.databaseArg(1);
    int second = call.databaseArg(2);
    if (first != second) {
      call.databases().swap(first, second, call.now());
      call.propagation().changedBeyondKeys();
    }
    call.reply().simple(SharedReplies.OK);
  }
}
