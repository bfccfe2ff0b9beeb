package io.miniredis.server.command.generic;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ScanArguments;
import io.miniredis.server.command.shared.ScanReply;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Walks through the keys of the database in steps: replies with the cursor of the next step, and
 * the keys of this one. A key that is there from the first step to the last is in a reply, maybe in
 * two.
 *
 * <p>A step visits at least COUNT keys, and replies with those that match; expired ones among these
 * are deleted instead. Checked in this order: the cursor, the options.
 */
final class Scan implements Command {
  private final CurrentMode cluster;

  Scan(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec SCAN =
      CommandSpec.generic("SCAN", -2, "cursor [MATCH pattern] [COUNT count] [TYPE type]")
          .flags(CommandFlag.READONLY)
          .locksAll()
          .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
          .docs(
              "2.8.0",
              "O(1) for a step, O(N) for all of N keys",
              "Iterates over the keys of the database.");

  @Override
  public void execute(Call call) {
    long cursor = ScanArguments.cursor(call, 1);
    ScanArguments arguments = ScanArguments.parse(call, 2);
    ScanReply page = new ScanReply(call.reply(), arguments);
    Databases databases = call.databases();
    List<byte[]> expired = new ArrayList<>();
    Databases.KeyVisitor visitor =
        new PageVisitor(page, arguments, cluster.get().visibleKeys(), expired);
    page.write(cursor, from -> databases.scan(call.database(), from, call.now(), visitor));
    // Deletions come last: the table must not change during a step.
    expired.forEach(key -> databases.expireIfDue(call.database(), key, call.now()));
  }

  private record PageVisitor(
      ScanReply page, ScanArguments arguments, Predicate<Slice> visible, List<byte[]> expired)
      implements Databases.KeyVisitor {
    @Override
    public void visit(Slice key, String type) {
      page.visit(key, arguments.wantsType(type) && visible.test(key));
    }

    @Override
    public void visitExpired(Slice key) {
      if (arguments.matches(key)) {
        expired.add(key.toBytes());
      }
    }
  }
}
