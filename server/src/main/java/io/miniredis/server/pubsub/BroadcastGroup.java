package io.miniredis.server.pubsub;

import io.miniredis.server.pubsub.LoopSubscribers.PendingMessage;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that all receive the same bytes, in either protocol. Thread-safe, also with shard locks
 * held; the bytes go through the event loops' mailboxes, as messages do.
 */
public final class BroadcastGroup {
  private final Topics topics = new Topics(); // at most one, with an empty name
  private final AtomicInteger members = new AtomicInteger();
  private final Runnable changed;

  /**
   * @param changed runs after a client has come or gone, on its event loop
   */
  public BroadcastGroup(Runnable changed) {
    this.changed = changed;
  }

  /** The membership of one client. Belongs to its event loop. */
  public final class Membership {
    private final Subscription subscription;

    private Membership(Subscription subscription) {
      this.subscription = subscription;
    }

    /** Ends the membership. Must be called once only. */
    public void end() {
      members.decrementAndGet();
      topics.leave(subscription);
      changed.run();
    }
  }

  /** Adds a client, which receives everything sent from now on. Runs on the client's event loop. */
  public Membership join(Subscriber subscriber, Mailbox loop) {
    Subscription subscription = topics.join(new Slice(), subscriber, loop);
    members.incrementAndGet();
    changed.run();
    return new Membership(subscription);
  }

  public boolean hasMembers() {
    return members.get() > 0;
  }

  /**
   * Sends bytes to all members.
   *
   * @param frame must not be changed afterwards
   */
  public void send(byte[] frame) {
    ChannelMessage message = ChannelMessage.of(frame);
    List<PendingMessage> copies = new ArrayList<>();
    for (Topic topic : topics.all()) {
      topic.address(message, copies);
    }
    Outbox.post(copies);
  }
}
