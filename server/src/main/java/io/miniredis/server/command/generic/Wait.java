package io.miniredis.server.command.generic;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.replication.ReplicaFeeds;

/**
 * Waits until a number of replicas have acknowledged this client's writes, and replies with how
 * many have. It waits for all earlier writes, also those of other clients, until the timeout in
 * milliseconds (0 means no timeout). In a transaction it replies at once.
 *
 * <p>Checked in this order: the number of replicas, the timeout.
 */
final class Wait implements Command {
  private final CurrentMode cluster;

  private final ReplicaFeeds feeds;

  Wait(CurrentMode cluster, ReplicaFeeds feeds) {
    this.feeds = feeds;
    this.cluster = cluster;
  }

  static final CommandSpec WAIT =
      CommandSpec.generic("WAIT", 3, "numreplicas timeout")
          .flags(CommandFlag.BLOCKING)
          .acl(AclCategory.CONNECTION)
          .tips("request_policy:all_shards", "response_policy:agg_min")
          .docs(
              "3.0.0",
              "O(1)",
              "Waits until replicas have acknowledged the writes of this connection.");

  @Override
  public void execute(Call call) {
    long replicas = call.longArg(1);
    long timeout = TimeoutArgument.millisArg(call, 2);
    if (cluster.get().waitForReplicas(call, replicas, timeout, ReplyWriter::integer)) {
      return;
    }
    long offset = feeds.writtenOffset();
    TimeoutReply then = reply -> reply.integer(feeds.applied(offset));
    if (feeds.applied(offset) >= replicas) {
      then.reply(call.reply());
    } else {
      call.block()
          .onEvent(feeds.when(() -> feeds.applied(offset) >= replicas))
          .until(timeout, then);
    }
  }
}
