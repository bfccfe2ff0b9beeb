package io.miniredis.server.command.stream;

import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.stream.PendingEntry;
import io.miniredis.server.value.stream.ReferencePolicy;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;

/**
 * Acknowledges entries for one group and deletes them from the stream. Replies with an array of a
 * number for each id: -1 not pending in the group, 1 acknowledged and deleted, 2 acknowledged but
 * kept, because ACKED is given and another group still refers to it.
 *
 * <p>Checked in this order: the key's type, the options in their order, that key and group exist
 * (-1 for each id if not), the ids.
 */
final class XAckDel implements Command {
  private static final int NOT_PENDING = -1;
  private static final int GONE = 1;
  private static final int KEPT = 2;

  static final CommandSpec XACKDEL =
      CommandSpec.stream(
              "XACKDEL", -6, "key group [KEEPREF | DELREF | ACKED] IDS numids id [id ...]")
          .frees()
          .flags(CommandFlag.FAST, CommandFlag.WRITE)
          .keys(readWrite(1, DELETE, UPDATE))
          .countsLookups()
          .docs(
              "8.2.0",
              "O(log(N)) for each id, N being the number of entries",
              "Acknowledges entries, and deletes them unless other consumer groups need them.");

  @Override
  public void execute(Call call) {
    StreamValue stream = call.find(1, StreamValue.TYPE);
    XDelExOptions options = new XDelExOptions(call, 3);
    StreamGroup group = stream == null ? null : stream.group(call.arg(2));
    call.reply().array(options.ids.count);
    if (stream == null || group == null) {
      for (int i = 0; i < options.ids.count; i++) {
        call.reply().integer(NOT_PENDING);
      }
      return;
    }
    options.ids.check(call);
    long size = stream.size();
    boolean changed = options.policy == ReferencePolicy.DELREF;
    for (int i = 0; i < options.ids.count; i++) {
      int outcome = delete(stream, group, options.ids.id(call, i), options.policy);
      changed |= outcome != NOT_PENDING;
      call.reply().integer(outcome);
    }
    if (changed) {
      call.changed(1, stream.size() < size ? XDel.EVENT : KeyspaceEvent.UNPUBLISHED);
    }
  }

  private static int delete(
      StreamValue stream, StreamGroup group, StreamId id, ReferencePolicy policy) {
    PendingEntry p = group.pending().find(id.ms(), id.seq());
    if (p == null) {
      return NOT_PENDING;
    }
    group.remove(p);
    if (policy == ReferencePolicy.ACKED && stream.isReferenced(id)) {
      return KEPT;
    }
    stream.delete(id, policy);
    return GONE;
  }
}
