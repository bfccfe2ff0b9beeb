package io.miniredis.server.pubsub;

import io.miniredis.server.value.bytes.Slice;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** All topics of one kind that have subscribers. Thread-safe. */
final class Topics {
  private final ConcurrentHashMap<ChannelName, Topic> byName = new ConcurrentHashMap<>();
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable Listing listing;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Listing(long changes, Topic[] topics) {}

  boolean isEmpty() {
    return byName.isEmpty();
  }

  int size() {
    return byName.size();
  }

  /** All topics. Iteration is weakly consistent. */
  Collection<Topic> all() {
    return byName.values();
  }

  /**
   * All topics in an array, which must not be changed: each message is compared with all patterns.
   */
  Topic[] listed() {
    long now = changes.get();
    Listing known = listing;
    if (known == null || known.changes != now) {
      known = new Listing(now, byName.values().toArray(new Topic[0]));
      listing = known;
    }
    return known.topics;
  }

  private void changed() {
    changes.incrementAndGet();
    listing = null; // it would keep topics alive that have ended
  }

  @Nullable Topic find(ChannelName name) {
    return byName.get(name);
  }

  Subscription join(Slice name, Subscriber subscriber, Mailbox loop) {
    Subscription[] made = new Subscription[1];
    byName.compute(
        ChannelName.copyOf(name),
        (key, old) -> {
          Topic topic = old == null ? new Topic(key) : old;
          made[0] = topic.join(subscriber, loop);
          return topic;
        });
    changed();
    return made[0];
  }

  void leave(Subscription subscription) {
    byName.computeIfPresent(
        subscription.topic.name,
        (key, topic) -> {
          topic.leave(subscription);
          return topic.isEmpty() ? null : topic;
        });
    changed();
  }
}
