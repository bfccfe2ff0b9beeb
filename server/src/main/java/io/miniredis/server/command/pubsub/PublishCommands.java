package io.miniredis.server.command.pubsub;

import static io.miniredis.server.engine.spec.KeySpec.notKey;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.pubsub.ChannelKind;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.replication.ReplicaFeeds;

/** PUBLISH, SPUBLISH and PUBSUB NUMPAT. */
final class PublishCommands {
  private final PubSub pubsub;
  private final CurrentMode cluster;
  private final ReplicaFeeds replicas;

  PublishCommands(PubSub pubsub, CurrentMode cluster, ReplicaFeeds replicas) {
    this.replicas = replicas;
    this.pubsub = pubsub;
    this.cluster = cluster;
  }

  static final CommandSpec PUBLISH =
      CommandSpec.pubsub("PUBLISH", 3, "channel message")
          .flags(CommandFlag.FAST, CommandFlag.LOADING, CommandFlag.PUBSUB, CommandFlag.STALE)
          .publishes()
          .mayReplicate()
          .channels(CommandSpec.Channels.FIRST)
          .docs(
              "2.0.0",
              "O(N+M) for N clients that listen to the channel and M patterns",
              "Publishes a message to a channel.");

  /** Publishes a message to a channel, and replies with the number of deliveries. */
  void publish(Call call) {
    long bytes = pubsub.bytesToPublish(call.arg(1), call.arg(2));
    call.memory().reserveWorking(bytes - call.length(2)); // the first copy is admitted
    MessageGate gate = forward(call, false);
    call.reply().integer(pubsub.publish(call.arg(1), call.arg(2), gate));
  }

  static final CommandSpec SPUBLISH =
      CommandSpec.pubsub("SPUBLISH", 3, "shardchannel message")
          .flags(CommandFlag.FAST, CommandFlag.LOADING, CommandFlag.PUBSUB, CommandFlag.STALE)
          .keys(notKey(1))
          .publishes()
          .mayReplicate()
          .channels(CommandSpec.Channels.FIRST)
          .docs(
              "7.0.0",
              "O(N) for N clients that listen to the shard channel",
              "Publishes a message to a shard channel.");

  /** Publishes a message to a shard channel, and replies with the number of its subscribers. */
  void publishToShard(Call call) {
    call.memory()
        .reserveWorking(call.length(2)); // in the other protocol; the first copy is admitted
    MessageGate gate = forward(call, true);
    call.reply().integer(pubsub.publishToShard(call.arg(1), call.arg(2), gate));
  }

  static final CommandSpec PUBSUB_NUMPAT =
      CommandSpec.pubsub("PUBSUB NUMPAT", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.PUBSUB, CommandFlag.STALE)
          .docs("2.8.0", "O(1)", "Counts the patterns that have subscribers.");

  /** Replies with the number of distinct patterns that have subscribers. */
  void countPatterns(Call call) {
    call.reply().integer(pubsub.count(ChannelKind.PATTERN));
  }

  /** Sends the message to other nodes, and returns the gate that it has to pass. */
  private MessageGate forward(Call call, boolean sharded) {
    replicas.publish(call);
    return cluster.get().forward(call, sharded);
  }
}
