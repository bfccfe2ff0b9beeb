package io.miniredis.server.cluster.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.gossip.Announcement;
import io.miniredis.server.cluster.sentinel.Sentinel.Instances;
import io.miniredis.server.cluster.sentinel.Sentinel.Node;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Sentinel events to which one client has subscribed. They are separate from the server's
 * channels, on which any client could publish a false event.
 *
 * <p>Some clients look for the master only after an event, and a member without a quorum keeps no
 * subscribers. So a new subscriber first gets the state of each replica, as all subscribers do
 * after an election. It gets {@code +switch-master} only for a change that this connection has
 * witnessed, because clients reconnect at that event.
 */
final class SentinelSubscriptions {
  private static final int MAX_NAMES = 64;
  private static final int MAX_NAME_LENGTH = 256;
  private static final CommandError TOO_MANY =
      CommandError.of(
          String.format(
              Locale.ROOT,
              "ERR A Sentinel client has at most %s subscriptions, of %s characters each",
              MAX_NAMES,
              MAX_NAME_LENGTH));

  private final Sentinel sentinel;
  private final ReplyWriter out;
  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();
  // The delivered events that still describe the group. A client that subscribes again at each
  // event would never stop if they were repeated.
  private final Set<Event> delivered = new HashSet<>();
  private final Set<String> downReplicas = new HashSet<>();
  private Set<Announcement> replicas = Set.of();
  private @Nullable Announcement master;
  private boolean masterServes;

  private record Event(String channel, String message) {}

  SentinelSubscriptions(Sentinel sentinel, ReplyWriter out) {
    this.sentinel = sentinel;
    this.out = out;
  }

  int count() {
    return channels.size() + patterns.size();
  }

  int patterns() {
    return patterns.size();
  }

  void subscribe(boolean byPattern, List<String> names) {
    if (count() + names.size() > MAX_NAMES
        || names.stream().anyMatch(name -> name.length() > MAX_NAME_LENGTH)) {
      throw TOO_MANY;
    }
    if (master == null) {
      learned(sentinel.lastMaster());
    }
    for (String name : names) {
      (byPattern ? patterns : channels).add(name);
      confirm(byPattern ? "psubscribe" : "subscribe", name);
    }
    publishChanges();
  }

  /** Ends these subscriptions, or all of their kind if there are no names. */
  void unsubscribe(boolean byPattern, List<String> names) {
    Set<String> own = byPattern ? patterns : channels;
    String kind = byPattern ? "punsubscribe" : "unsubscribe";
    if (names.isEmpty() && own.isEmpty()) {
      confirm(kind, null);
    }
    for (String name : names.isEmpty() ? List.copyOf(own) : names) {
      own.remove(name);
      confirm(kind, name);
    }
  }

  private void confirm(String kind, @Nullable String name) {
    out.push(3);
    out.bulk(kind);
    if (name == null) {
      out.nil();
    } else {
      out.bulk(name);
    }
    out.integer(count());
  }

  /** Notes the master that the client knows, so that it misses no switch until it subscribes. */
  void learned(@Nullable Node known) {
    if (known != null && count() == 0) {
      master = known.announced();
    }
  }

  /** Publishes what the client does not know yet about the master and the replicas. */
  void publishChanges() {
    Instances now = sentinel.instances();
    if (now == null || (now.masterServes() && !masterServes)) {
      delivered.clear(); // a client may have found no usable master meanwhile
    }
    if (now == null || count() == 0) {
      return;
    }
    if (!now.replicas().keySet().containsAll(replicas)) {
      delivered.clear(); // no event names a removed replica, but its clients must look for another
    }
    replicas = now.replicas().keySet();
    String name = sentinel.masterName();
    if (master != null && !master.endpoint().equals(now.master().endpoint())) {
      deliver("+switch-master", name + " " + words(master) + " " + words(now.master()));
    }
    master = now.master();
    masterServes = now.masterServes();
    String ofMaster = name + " " + words(master);
    List<Event> state = new ArrayList<>();
    now.replicas()
        .forEach((replica, isUp) -> {
          String text = "slave " + replica.endpoint() + " " + words(replica) + " @ " + ofMaster;
          if (!isUp) {
            downReplicas.add(replica.endpoint());
          } else if (downReplicas.remove(replica.endpoint())) {
            deliver("-sdown", text);
          }
          state.add(new Event(isUp ? "+slave" : "+sdown", text));
        });
    downReplicas.remove(master.endpoint());
    if (!now.hasReplicas()) {
      state.add(new Event("+elected-leader", "master " + ofMaster));
    }
    delivered.retainAll(state);
    for (Event event : state) {
      if (!delivered.contains(event) && deliver(event.channel, event.message)) {
        delivered.add(event);
      }
    }
  }

  private static String words(Announcement address) {
    return address.host() + " " + address.port();
  }

  /** Returns whether the client has subscribed to the channel. */
  private boolean deliver(String channel, String message) {
    long before = out.size();
    if (channels.contains(channel)) {
      push(List.of("message", channel, message));
    }
    for (String pattern : patterns) {
      if (GlobPattern.matches(
          Slice.of(pattern.getBytes(UTF_8)), Slice.of(channel.getBytes(UTF_8)))) {
        push(List.of("pmessage", pattern, channel, message));
      }
    }
    return out.size() > before;
  }

  private void push(List<String> words) {
    out.push(words.size());
    words.forEach(out::bulk);
  }
}
