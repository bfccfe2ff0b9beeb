package io.miniredis.server.pubsub;

import io.miniredis.server.pubsub.LoopSubscribers.PendingMessage;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Channels, patterns and shard channels with their subscribers. Thread-safe, also with shard locks
 * held: publishing waits for no subscriber.
 *
 * <p>A message goes into the mailbox of every event loop with subscribers, and each loop delivers
 * it to its own. So the cost of publishing depends on the number of loops, not of subscribers, and
 * all subscribers receive their messages in {@linkplain Outbox one order}.
 */
public final class PubSub {
  private final Topics channels = new Topics();
  private final Topics patterns = new Topics();
  private final Topics shardChannels = new Topics();
  private final Backpressure backpressure = new Backpressure();
  private final List<Mailbox> mailboxes;
  private volatile MessageGate eventGate = MessageGate.OPEN;
  private volatile Runnable changed = () -> {};
  private final AtomicInteger subscribers = new AtomicInteger();
  private final AtomicLong subscriptionBytes = new AtomicLong();

  /** Weak: a thread of the embedding program must not keep the server's class loader. */
  private final ThreadLocal<Reference<Search>> searches =
      ThreadLocal.withInitial(() -> new WeakReference<>(new Search()));

  public PubSub(int eventLoops) {
    Object orderLock = new Object();
    Mailbox[] all = new Mailbox[eventLoops];
    for (int i = 0; i < eventLoops; i++) {
      all[i] = new Mailbox(i, backpressure, orderLock);
    }
    mailboxes = List.of(all);
  }

  /** The mailbox of an event loop, by its index. */
  public Mailbox mailbox(int loop) {
    return mailboxes.get(loop);
  }

  /** The heap of the messages that are on their way to an event loop. */
  public long undeliveredBytes() {
    long bytes = 0;
    for (int i = 0; i < mailboxes.size(); i++) { // no iterator: this runs for commands
      bytes += mailboxes.get(i).heapBytes();
    }
    return bytes;
  }

  /** The heap of the subscriptions of all clients. */
  public long subscriptionBytes() {
    return subscriptionBytes.get();
  }

  void countSubscription(long bytes) {
    subscriptionBytes.addAndGet(bytes);
  }

  /** Creates the subscriptions of a new client. */
  public Subscriptions subscriptions(Subscriber subscriber, Mailbox loop) {
    return new Subscriptions(this, subscriber, loop);
  }

  /** Whether event loops lag so far behind that publishers should pause. */
  public boolean isOverloaded() {
    return backpressure.isOn();
  }

  /**
   * Registers an action that runs on any thread when {@link #isOverloaded} has changed, the first
   * subscriber has come, or the last has gone.
   */
  public void onChange(Runnable action) {
    changed = action;
    backpressure.onChange(action);
  }

  /** Sets the gate for messages that report a change, such as keyspace notifications. */
  public void eventGate(MessageGate gate) {
    eventGate = gate;
  }

  /** Reports that a gate holds enough data that publishers should pause, or that this has ended. */
  public void gateCongested(boolean congested) {
    if (congested) {
      backpressure.loopCongested();
    } else {
      backpressure.loopRelieved();
    }
  }

  /** Whether any channel or pattern has subscribers. */
  public boolean isListenedTo() {
    return !channels.isEmpty() || !patterns.isEmpty();
  }

  /**
   * Publishes a message to a channel. A client receives it once for the channel and once for each
   * matching pattern that it is subscribed to.
   *
   * @return the number of deliveries
   */
  public int publish(Slice channel, Slice payload, MessageGate gate) {
    return send(ChannelKind.CHANNEL, channel, payload, gate);
  }

  /**
   * Publishes a message that reports a change, through the {@linkplain #eventGate gate of events}.
   */
  public int publish(Slice channel, Slice payload) {
    return publish(channel, payload, eventGate);
  }

  /** The heap that {@link #publish} takes at most: each pattern has a message of its own. */
  public long bytesToPublish(Slice channel, Slice payload) {
    long each = 2L * (channel.length() + payload.length()); // in both protocols
    long bytes = each;
    if (each * count(ChannelKind.PATTERN) >= HeapMeter.STEP) {
      Slice pattern = new Slice();
      for (Topic topic : patterns.listed()) {
        bytes += matches(topic.name.show(pattern), channel) ? each : 0;
      }
    }
    return bytes;
  }

  /** Publishes a message to a shard channel. Returns the number of receivers. */
  public int publishToShard(Slice channel, Slice payload, MessageGate gate) {
    return send(ChannelKind.SHARD, channel, payload, gate);
  }

  private int send(ChannelKind kind, Slice channel, Slice payload, MessageGate gate) {
    Topic topic = find(kind, channel);
    boolean hasPatterns = kind == ChannelKind.CHANNEL && !patterns.isEmpty();
    if (topic == null && !hasPatterns) {
      return 0;
    }
    List<PendingMessage> copies = new ArrayList<>();
    int receivers =
        topic == null ? 0 : topic.address(ChannelMessage.of(kind, channel, payload), copies);
    if (hasPatterns) {
      receivers += addressByPattern(channel, payload, copies);
    }
    if (receivers > 0) {
      gate.pass(() -> Outbox.post(copies), heapBytes(copies));
    }
    return receivers;
  }

  private static long heapBytes(List<PendingMessage> copies) {
    long bytes = 0;
    for (int i = 0; i < copies.size(); i++) {
      bytes += copies.get(i).heapBytes();
    }
    return bytes;
  }

  private int addressByPattern(Slice channel, Slice payload, List<PendingMessage> copies) {
    int receivers = 0;
    Slice pattern = new Slice();
    for (Topic topic : patterns.listed()) {
      if (matches(topic.name.show(pattern), channel)) {
        receivers += topic.address(ChannelMessage.of(pattern, channel, payload), copies);
      }
    }
    return receivers;
  }

  /** Whether a channel matches a pattern. The empty name matches only the empty pattern. */
  private static boolean matches(Slice pattern, Slice name) {
    return name.isEmpty() ? pattern.isEmpty() : GlobPattern.matches(pattern, name);
  }

  /** The number of channels or patterns with subscribers. */
  public int count(ChannelKind kind) {
    return topics(kind).size();
  }

  /** The number of subscribers of exactly this channel. */
  public int subscribers(ChannelKind kind, Slice name) {
    Topic topic = find(kind, name);
    return topic == null ? 0 : topic.subscribers();
  }

  /** The number of clients with subscriptions. */
  public int subscribers() {
    return subscribers.get();
  }

  /**
   * Visits the names of the channels or patterns with subscribers, unordered.
   *
   * @param pattern a filter; null for all
   */
  public void forEachName(ChannelKind kind, @Nullable Slice pattern, Consumer<Slice> visitor) {
    Slice name = new Slice();
    for (Topic topic : topics(kind).all()) {
      if (pattern == null || matches(pattern, topic.name.show(name))) {
        visitor.accept(topic.name.show(name));
      }
    }
  }

  private @Nullable Topic find(ChannelKind kind, Slice name) {
    Topics topics = topics(kind);
    return topics.isEmpty() ? null : search().find(topics, name);
  }

  private Search search() {
    Search search = searches.get().get();
    if (search == null) {
      search = new Search();
      searches.set(new WeakReference<>(search));
    }
    return search;
  }

  Topics topics(ChannelKind kind) {
    return switch (kind) {
      case CHANNEL -> channels;
      case PATTERN -> patterns;
      case SHARD -> shardChannels;
    };
  }

  void subscriberAdded() {
    if (subscribers.incrementAndGet() == 1) {
      changed.run();
    }
  }

  void subscriberRemoved() {
    if (subscribers.decrementAndGet() == 0) {
      changed.run();
    }
  }

  /** Reusable lookup keys of one thread, so that publishing allocates none. */
  private static final class Search {
    private final ChannelName name = new ChannelName();

    @Nullable Topic find(Topics topics, Slice channel) {
      Topic found = topics.find(name.wrap(channel));
      name.clear();
      return found;
    }
  }
}
