package io.miniredis.server.command.pubsub;

import static io.miniredis.server.engine.spec.KeySpec.notKey;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.pubsub.ChannelKind;
import io.miniredis.server.pubsub.Subscriptions;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to channels, patterns or shard channels, or unsubscribes: from all if none is given.
 * Each name has its own confirmation with the client's number of subscriptions, also while CLIENT
 * REPLY is off. SSUBSCRIBE is an error in a transaction, as in Redis.
 *
 * <p>They lock all shards, so no message is between its count and its mailbox meanwhile: a
 * subscriber gets every message that has counted it, without a gap.
 */
final class SubscriptionUpdate {
  private static final int SUBSCRIPTION_BYTES = 400; // with its confirmation
  private static final CommandError NOT_HERE =
      CommandError.of("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");

  private SubscriptionUpdate() {}

  static final CommandSpec SUBSCRIBE =
      CommandSpec.pubsub("SUBSCRIBE", -2, "channel [channel ...]")
          .denyOom()
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .allowedToListeners()
          .channels(CommandSpec.Channels.ALL)
          .locksAll()
          .perConnection()
          .docs("2.0.0", "O(N) for N channels", "Subscribes to channels.");

  static void subscribe(Call call) {
    update(call, ChannelKind.CHANNEL, /* subscribes= */ true);
  }

  static final CommandSpec PSUBSCRIBE =
      CommandSpec.pubsub("PSUBSCRIBE", -2, "pattern [pattern ...]")
          .denyOom()
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .allowedToListeners()
          .channels(CommandSpec.Channels.PATTERNS)
          .locksAll()
          .perConnection()
          .docs("2.0.0", "O(N) for N patterns", "Subscribes to channels that match patterns.");

  static void psubscribe(Call call) {
    update(call, ChannelKind.PATTERN, /* subscribes= */ true);
  }

  static final CommandSpec SSUBSCRIBE =
      CommandSpec.pubsub("SSUBSCRIBE", -2, "shardchannel [shardchannel ...]")
          .denyOom()
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .keys(notKey(1).range(-1, 1, 0))
          .allowedToListeners()
          .channels(CommandSpec.Channels.ALL)
          .locksAll()
          .perConnection()
          .docs("7.0.0", "O(N) for N shard channels", "Subscribes to shard channels.");

  static void ssubscribe(Call call) {
    update(call, ChannelKind.SHARD, /* subscribes= */ true);
  }

  static final CommandSpec UNSUBSCRIBE =
      CommandSpec.pubsub("UNSUBSCRIBE", -1, "[channel [channel ...]]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .allowedToListeners()
          .locksAll()
          .perConnection()
          .docs("2.0.0", "O(N) for N channels", "Unsubscribes from channels.");

  static void unsubscribe(Call call) {
    update(call, ChannelKind.CHANNEL, /* subscribes= */ false);
  }

  static final CommandSpec PUNSUBSCRIBE =
      CommandSpec.pubsub("PUNSUBSCRIBE", -1, "[pattern [pattern ...]]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .allowedToListeners()
          .locksAll()
          .perConnection()
          .docs("2.0.0", "O(N) for N patterns", "Unsubscribes from patterns.");

  static void punsubscribe(Call call) {
    update(call, ChannelKind.PATTERN, /* subscribes= */ false);
  }

  static final CommandSpec SUNSUBSCRIBE =
      CommandSpec.pubsub("SUNSUBSCRIBE", -1, "[shardchannel [shardchannel ...]]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.PUBSUB, CommandFlag.STALE)
          .keys(notKey(1).range(-1, 1, 0))
          .allowedToListeners()
          .locksAll()
          .perConnection()
          .docs("7.0.0", "O(N) for N shard channels", "Unsubscribes from shard channels.");

  static void sunsubscribe(Call call) {
    update(call, ChannelKind.SHARD, /* subscribes= */ false);
  }

  private static void update(Call call, ChannelKind kind, boolean subscribes) {
    if (subscribes) {
      subscribe(call, kind);
    } else {
      unsubscribe(call, kind);
    }
  }

  private static void subscribe(Call call, ChannelKind kind) {
    if (kind == ChannelKind.SHARD && call.isNested()) {
      throw NOT_HERE;
    }
    call.memory().admitClientState(SUBSCRIPTION_BYTES);
    Subscriptions subscriptions = call.messages().subscriptions();
    for (int i = 1; i < call.argc(); i++) {
      subscriptions.add(kind, call.arg(i));
      confirm(call, kind.subscribed(), call.arg(i), kind);
    }
  }

  private static void unsubscribe(Call call, ChannelKind kind) {
    call.messages().deliverMail(); // messages that have counted this client come before the reply
    Subscriptions subscriptions = call.messages().subscriptions();
    for (int i = 1; i < call.argc(); i++) {
      subscriptions.remove(kind, call.arg(i));
      confirm(call, kind.unsubscribed(), call.arg(i), kind);
    }
    if (call.argc() == 1 && subscriptions.count(kind) == 0) {
      confirm(call, kind.unsubscribed(), null, kind);
    } else if (call.argc() == 1) {
      subscriptions.removeAll(kind, name -> confirm(call, kind.unsubscribed(), name, kind));
    }
  }

  private static void confirm(Call call, String word, @Nullable Slice name, ChannelKind kind) {
    ReplyWriter out = call.messages().pushes();
    out.push(3);
    out.bulk(word);
    if (name == null) {
      out.nil();
    } else {
      out.bulk(name.array(), name.offset(), name.length());
    }
    out.integer(call.messages().subscriptions().replyCount(kind));
  }
}
