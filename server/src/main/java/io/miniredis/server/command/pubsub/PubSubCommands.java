package io.miniredis.server.command.pubsub;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandList;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;

/** The publish/subscribe commands. */
public final class PubSubCommands {
  private PubSubCommands() {}

  public static void addTo(CommandList list, ServerParts server) {
    Engine engine = server.engine();
    if (list.wants("PSUBSCRIBE")) {
      list.add(SubscriptionUpdate.PSUBSCRIBE, SubscriptionUpdate::psubscribe);
    }
    if (list.wants("PUNSUBSCRIBE")) {
      list.add(SubscriptionUpdate.PUNSUBSCRIBE, SubscriptionUpdate::punsubscribe);
    }
    if (list.wants("PUBSUB")) {
      ChannelQueries channelQueries = new ChannelQueries(engine.pubsub());
      list.add(
          container(
              CommandGroup.PUBSUB,
              "PUBSUB",
              "2.8.0",
              "Commands about channels and their subscribers.",
              command(ChannelQueries.PUBSUB_CHANNELS, channelQueries::pubsubChannels),
              help(CommandSpec.pubsub("PUBSUB HELP", 2, "").acl(), "6.2.0"),
              command(PublishCommands.PUBSUB_NUMPAT, publishCommands(server)::countPatterns),
              command(ChannelQueries.PUBSUB_NUMSUB, channelQueries::pubsubNumsub),
              command(ChannelQueries.PUBSUB_SHARDCHANNELS, channelQueries::pubsubShardchannels),
              command(ChannelQueries.PUBSUB_SHARDNUMSUB, channelQueries::pubsubShardnumsub)));
    }
    if (list.wants("PUBLISH")) list.add(PublishCommands.PUBLISH, publishCommands(server)::publish);
    if (list.wants("SPUBLISH")) {
      list.add(PublishCommands.SPUBLISH, publishCommands(server)::publishToShard);
    }
    if (list.wants("SSUBSCRIBE")) {
      list.add(SubscriptionUpdate.SSUBSCRIBE, SubscriptionUpdate::ssubscribe);
    }
    if (list.wants("SUNSUBSCRIBE")) {
      list.add(SubscriptionUpdate.SUNSUBSCRIBE, SubscriptionUpdate::sunsubscribe);
    }
    if (list.wants("SUBSCRIBE")) {
      list.add(SubscriptionUpdate.SUBSCRIBE, SubscriptionUpdate::subscribe);
    }
    if (list.wants("UNSUBSCRIBE")) {
      list.add(SubscriptionUpdate.UNSUBSCRIBE, SubscriptionUpdate::unsubscribe);
    }
  }

  private static PublishCommands publishCommands(ServerParts server) {
    Engine engine = server.engine();
    return new PublishCommands(engine.pubsub(), server.cluster(), server.replication().feeds());
  }
}
