package io.miniredis.server.command.stream;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.stream.StreamValue;

/**
 * Deletes entries, with a policy for the references of consumer groups. Replies with an array of a
 * number for each id: 1 deleted, -1 no such entry, 2 kept, because ACKED is given and a group has
 * not acknowledged the entry. DELREF also removes references to entries that were already deleted.
 *
 * <p>Checked in this order: the key's type, the options in their order, that the key exists (-1 for
 * each id if not), the ids.
 */
final class XDelEx implements Command {
  static final CommandSpec XDELEX =
      CommandSpec.stream("XDELEX", -5, "key [KEEPREF | DELREF | ACKED] IDS numids id [id ...]")
          .fast()
          .deletesFrom(1)
          .docs(
              "8.2.0",
              "O(log(N)) for each entry, N being the size of the stream",
              "Deletes entries of a stream, with a policy for the references of consumer groups.");

  @Override
  public void execute(Call call) {
    StreamValue stream = call.find(1, StreamValue.TYPE);
    XDelExOptions options = new XDelExOptions(call, 2);
    if (stream != null) {
      options.ids.check(call);
    }
    call.reply().array(options.ids.count);
    boolean deleted = false;
    boolean released = false;
    for (int i = 0; i < options.ids.count; i++) {
      StreamValue.Deletion d =
          stream == null
              ? StreamValue.Deletion.ABSENT
              : stream.delete(options.ids.id(call, i), options.policy);
      deleted |= d == StreamValue.Deletion.DELETED;
      released |= d == StreamValue.Deletion.RELEASED;
      call.reply().integer(XDelExOptions.replyCode(d));
    }
    if (deleted || released) {
      call.changed(1, deleted ? XDel.EVENT : KeyspaceEvent.UNPUBLISHED);
    } else {
      call.resized(1);
    }
  }
}
