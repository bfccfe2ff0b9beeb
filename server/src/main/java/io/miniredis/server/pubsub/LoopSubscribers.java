package io.miniredis.server.pubsub;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A topic's subscribers on one event loop.
 *
 * <p>One atomic counter holds the number of messages and of subscribers. So a new subscriber
 * receives exactly the messages that were counted after its subscription, although their delivery
 * comes later. The list of subscribers belongs to the loop.
 */
final class LoopSubscribers {
  private static final long ONE_MESSAGE = 1L << 32;
  private static final int MESSAGE_OVERHEAD = 128; // including the node in the mailbox
  private static final int MAX_IN_FLIGHT = 1 << 30; // far more than the messages in flight

  private final Mailbox mailbox;
  // message count in the upper half, subscriber count in the lower half
  private final AtomicLong state;
  private final List<Subscription> subscriptions = new ArrayList<>(1);
  private int deliveries; // in progress
  private boolean hasVacancies;

  LoopSubscribers(Mailbox mailbox) {
    this(mailbox, new AtomicLong());
  }

  LoopSubscribers(Mailbox mailbox, AtomicLong state) {
    this.mailbox = mailbox;
    this.state = state;
  }

  boolean isOf(Mailbox loop) {
    return mailbox == loop;
  }

  int subscribers() {
    return (int) state.get();
  }

  /** Adds a copy of a message for the subscribers to a list. Returns their number. */
  int address(ChannelMessage message, List<PendingMessage> copies) {
    long before = state.getAndAdd(ONE_MESSAGE);
    int subscribers = (int) before;
    if (subscribers > 0) {
      copies.add(new PendingMessage(this, (int) (before >>> 32), message));
    }
    return subscribers;
  }

  /**
   * A message in a mailbox.
   *
   * @param number the message's number in this topic and loop
   */
  record PendingMessage(LoopSubscribers part, int number, ChannelMessage message)
      implements Mailbox.Mail {
    Mailbox mailbox() {
      return part.mailbox;
    }

    @Override
    public void deliver() {
      part.deliver(number, message);
    }

    @Override
    public long heapBytes() {
      return (long) MESSAGE_OVERHEAD + message.length();
    }
  }

  /**
   * Delivers a message. A push may evict any subscribers of this loop, so those that leave
   * meanwhile keep their places until the end.
   */
  private void deliver(int number, ChannelMessage message) {
    deliveries++;
    try {
      for (int i = subscriptions.size() - 1; i >= 0; i--) {
        deliver(number, message, subscriptions.get(i));
      }
    } finally {
      if (--deliveries == 0 && hasVacancies) {
        removeLeft();
      }
    }
  }

  private static void deliver(int number, ChannelMessage message, Subscription subscription) {
    int ahead = number - subscription.since;
    if (ahead >= 0 && !subscription.hasLeft) {
      if (ahead > MAX_IN_FLIGHT) { // keeps the difference valid when the counter wraps around
        subscription.since = number - MAX_IN_FLIGHT;
      }
      Subscriber subscriber = subscription.subscriber;
      subscriber.push(message.frame(subscriber.protocol()));
    }
  }

  private void removeLeft() {
    hasVacancies = false;
    for (int i = subscriptions.size() - 1; i >= 0; i--) {
      if (subscriptions.get(i).hasLeft) {
        remove(subscriptions.get(i));
      }
    }
  }

  /** Adds a subscriber. Runs on its event loop. */
  Subscription join(Subscriber subscriber, Topic topic) {
    int since = (int) (state.getAndIncrement() >>> 32);
    Subscription subscription = new Subscription(subscriber, topic, this, since);
    subscription.index = subscriptions.size();
    subscriptions.add(subscription);
    return subscription;
  }

  /** Removes a subscriber. Runs on its event loop. */
  void leave(Subscription subscription) {
    state.getAndDecrement();
    subscription.hasLeft = true;
    if (deliveries > 0) {
      hasVacancies = true;
    } else {
      remove(subscription);
    }
  }

  private void remove(Subscription subscription) {
    Subscription last = subscriptions.removeLast();
    if (last != subscription) {
      last.index = subscription.index;
      subscriptions.set(subscription.index, last);
    }
  }
}
