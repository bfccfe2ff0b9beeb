package io.miniredis.server.pubsub;

import io.miniredis.server.pubsub.LoopSubscribers.PendingMessage;
import java.util.Arrays;
import java.util.List;

/**
 * One channel, pattern or shard channel with subscribers: a {@link LoopSubscribers} for each event
 * loop that has some. A concurrent reader sees each change of the array completely or not at all.
 */
final class Topic {
  private static final LoopSubscribers[] NONE = {};

  final ChannelName name;
  private volatile LoopSubscribers[] loops = NONE;

  Topic(ChannelName name) {
    this.name = name;
  }

  /** Adds a copy of a message for each event loop to a list. Returns the number of subscribers. */
  int address(ChannelMessage message, List<PendingMessage> copies) {
    int receivers = 0;
    for (LoopSubscribers loopSubscribers : loops) {
      receivers += loopSubscribers.address(message, copies);
    }
    return receivers;
  }

  int subscribers() {
    int n = 0;
    for (LoopSubscribers loopSubscribers : loops) {
      n += loopSubscribers.subscribers();
    }
    return n;
  }

  boolean isEmpty() {
    return loops.length == 0;
  }

  /** Adds a subscriber. Calls must not overlap with another {@code join} or {@code leave}. */
  Subscription join(Subscriber subscriber, Mailbox loop) {
    for (LoopSubscribers loopSubscribers : loops) {
      if (loopSubscribers.isOf(loop)) {
        return loopSubscribers.join(subscriber, this);
      }
    }
    LoopSubscribers loopSubscribers = new LoopSubscribers(loop);
    Subscription subscription = loopSubscribers.join(subscriber, this);
    LoopSubscribers[] more = Arrays.copyOf(loops, loops.length + 1);
    more[loops.length] = loopSubscribers;
    loops = more;
    return subscription;
  }

  /** Removes a subscriber. Calls must not overlap with another {@code join} or {@code leave}. */
  void leave(Subscription subscription) {
    LoopSubscribers loopSubscribers = subscription.loopSubscribers;
    loopSubscribers.leave(subscription);
    if (loopSubscribers.subscribers() == 0) {
      loops =
          Arrays.stream(loops).filter(p -> p != loopSubscribers).toArray(LoopSubscribers[]::new);
    }
  }
}
