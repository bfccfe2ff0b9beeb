package io.miniredis.server.command.pubsub;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/** The publish/subscribe commands. */
public final class PubSubCommands {
  private PubSubCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    PublishCommands publishCommands =
        new PublishCommands(engine.pubsub(), server.cluster(), server.replication().feeds());
    ChannelQueries channelQueries = new ChannelQueries(engine.pubsub());
    return List.of(
        command(SubscriptionUpdate.PSUBSCRIBE, SubscriptionUpdate::psubscribe),
        command(SubscriptionUpdate.PUNSUBSCRIBE, SubscriptionUpdate::punsubscribe),
        container(
            CommandGroup.PUBSUB,
            "PUBSUB",
            "2.8.0",
            "Commands about channels and their subscribers.",
            command(ChannelQueries.PUBSUB_CHANNELS, channelQueries::pubsubChannels),
            help(CommandSpec.pubsub("PUBSUB HELP", 2, "").acl(), "6.2.0"),
            command(PublishCommands.PUBSUB_NUMPAT, publishCommands::countPatterns),
            command(ChannelQueries.PUBSUB_NUMSUB, channelQueries::pubsubNumsub),
            command(ChannelQueries.PUBSUB_SHARDCHANNELS, channelQueries::pubsubShardchannels),
            command(ChannelQueries.PUBSUB_SHARDNUMSUB, channelQueries::pubsubShardnumsub)),
        command(PublishCommands.PUBLISH, publishCommands::publish),
        command(PublishCommands.SPUBLISH, publishCommands::publishToShard),
        command(SubscriptionUpdate.SSUBSCRIBE, SubscriptionUpdate::ssubscribe),
        command(SubscriptionUpdate.SUNSUBSCRIBE, SubscriptionUpdate::sunsubscribe),
        command(SubscriptionUpdate.SUBSCRIBE, SubscriptionUpdate::subscribe),
        command(SubscriptionUpdate.UNSUBSCRIBE, SubscriptionUpdate::unsubscribe));
  }
}
