package io.miniredis.server.command.generic;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.replication.ReplicaFeeds;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this client's writes are fsynced here and on a number of replicas, and replies with
 * both numbers, also with one that it has not waited for. The timeout is in milliseconds (0 means
 * no timeout). In a transaction it replies at once.
 *
 * <p>It waits for all earlier changes of the append-only file, also those of other clients. If the
 * file is switched off meanwhile, the reply is an error.
 *
 * <p>Checked in this order: the number of local fsyncs (0 or 1), the number of replicas, the
 * timeout, that the append-only file is on if the first number is 1.
 */
final class WaitAof implements Command {
  private static final CommandError NOT_0_OR_1 =
      CommandError.of("ERR value is out of range, value must between 0 and 1");
  private static final CommandError NO_FILE =
      CommandError.of(
          "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");

  private final Persistence persistence;
  private final CurrentMode cluster;

  private final ReplicaFeeds feeds;

  WaitAof(Persistence persistence, CurrentMode cluster, ReplicaFeeds feeds) {
    this.feeds = feeds;
    this.persistence = persistence;
    this.cluster = cluster;
  }

  static final CommandSpec WAITAOF =
      CommandSpec.generic("WAITAOF", 4, "numlocal numreplicas timeout")
          .flags(CommandFlag.BLOCKING)
          .acl(AclCategory.CONNECTION)
          .tips("request_policy:all_shards", "response_policy:agg_min")
          .docs(
              "7.2.0",
              "O(1)",
              "Waits until the writes of this connection are fsynced, here and on replicas.");

  @Override
  public void execute(Call call) {
    long here = call.longArg(1);
    if (here != 0 && here != 1) {
      throw NOT_0_OR_1;
    }
    long replicas = call.longArg(2, 0, Long.MAX_VALUE, CommandError.MUST_BE_POSITIVE);
    long timeout = TimeoutArgument.millisArg(call, 3);
    if (cluster.get().waitForReplicas(call, replicas, timeout, WaitAof::replyInCluster)) {
      return;
    }
    AppendOnlyFile local = persistence.log().file();
    AppendOnlyFile file = here == 1 ? required(local) : null;
    long position = local == null ? 0 : local.position();
    long offset = feeds.writtenOffset();
    TimeoutReply then =
        reply -> {
          if (file != null && !file.isWanted()) {
            reply.error(NO_FILE.line()); // the file was switched off meanwhile
          } else {
            reply(
                reply,
                local != null && local.isWanted() && local.isDurable(position),
                feeds.fsynced(offset));
          }
        };
    if (feeds.fsynced(offset) < replicas) {
      BooleanSupplier isDone =
          () ->
              feeds.fsynced(offset) >= replicas
                  && (file == null || !file.isWanted() || file.isDurable(position));
      call.block().onEvent(feeds.when(isDone)).until(timeout, then);
    } else if (file == null || file.isDurable(position)) {
      then.reply(call.reply());
    } else {
      call.block().onEvent(end -> file.whenDurable(position, end)).until(timeout, then);
    }
  }

  private static AppendOnlyFile required(@Nullable AppendOnlyFile file) {
    if (file == null || !file.isWanted()) {
      throw NO_FILE;
    }
    return file;
  }

  private static void reply(ReplyWriter reply, boolean isFsyncedHere, int replicas) {
    reply.array(2);
    reply.integer(isFsyncedHere ? 1 : 0);
    reply.integer(replicas);
  }

  private static void replyInCluster(ReplyWriter reply, int replicas) {
    reply(reply, true, replicas);
  }
}
