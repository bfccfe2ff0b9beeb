package io.miniredis.server.engine.tracking;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.KeyspaceEventMask;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace notifications ({@code notify-keyspace-events}): the event's name to the
 * channel of the key, and the key to the channel of the event. The key's shard is locked, so that
 * every subscriber gets a key's events in their order.
 *
 * <p>In a cluster, only the shard that serves a key announces its changes. A slot migration creates
 * and deletes copies of keys on other shards, which changes no data.
 */
public final class KeyspaceNotifications {
  private final PubSub pubsub;
  private final Supplier<@Nullable ClusterRouting> cluster;
  private volatile int wanted; // bits of KeyspaceEventMask; 0 if notifications are off

  public KeyspaceNotifications(
      Config config,
      PubSub pubsub,
      ServerConditions conditions,
      Supplier<@Nullable ClusterRouting> cluster) {
    this.pubsub = pubsub;
    this.cluster = cluster;
    config.follow(
        Settings.NOTIFY_KEYSPACE_EVENTS,
        events -> {
          wanted = bits(events);
          conditions.update(ServerConditions.NOTIFIED, () -> wanted != 0);
        });
  }

  private static int bits(KeyspaceEventMask events) {
    boolean anywhere = (events.bits() & KeyspaceEventMask.CHANNELS) != 0;
    return anywhere ? events.bits() : 0;
  }

  /** Whether events of this class are to be published. */
  boolean isEnabled(KeyspaceEvent.Type type) {
    return (wanted & type.bit()) != 0;
  }

  /** Publishes an event, if its class is enabled. */
  public void notifyKeyspaceEvent(
      byte[] a, int offset, int length, int database, KeyspaceEvent event) {
    if (isEnabled(event.type())
        && !event.name().isEmpty()
        && pubsub.isListenedTo()
        && !isCopy(a, offset, length)) {
      publish(new Slice().wrap(a, offset, length), database, event);
    }
  }

  private boolean isCopy(byte[] key, int offset, int length) {
    ClusterRouting routing = cluster.get();
    return routing != null && routing.hides(key, offset, length);
  }

  private void publish(Slice key, int database, KeyspaceEvent event) {
    Slice name = Slice.of(event.name().getBytes(US_ASCII));
    if ((wanted & KeyspaceEventMask.KEYSPACE) != 0) {
      pubsub.publish(channel("__keyspace@", database, key), name);
    }
    if ((wanted & KeyspaceEventMask.KEYEVENT) != 0) {
      pubsub.publish(channel("__keyevent@", database, name), key);
    }
  }

  /**
   * Returns a collector for the hash fields or set members that a command changes. If no subkey
   * notification would be published, returns a shared instance that ignores them.
   */
  public Subkeys subkeys() {
    return (wanted & KeyspaceEventMask.SUBKEY_CHANNELS) != 0 && pubsub.isListenedTo()
        ? new Subkeys()
        : Subkeys.IGNORED;
  }

  /** Publishes the subkey notifications of an event. */
  public void notifySubkeyEvent(Slice key, int database, KeyspaceEvent event, Subkeys subkeys) {
    if (!isEnabled(event.type())
        || subkeys.names().isEmpty()
        || isCopy(key.array(), key.offset(), key.length())) {
      return;
    }
    // Latin-1 keeps every byte, and lengths in bytes.
    String name = new String(key.toBytes(), ISO_8859_1);
    List<String> fields = subkeys.names().stream().map(f -> new String(f, ISO_8859_1)).toList();
    String list = fields.stream().map(f -> f.length() + ":" + f).collect(Collectors.joining(","));
    String place = "@" + database + "__:";
    if ((wanted & KeyspaceEventMask.SUBKEYSPACE) != 0) {
      publishText("__subkeyspace" + place + name, event.name() + "|" + list);
    }
    if ((wanted & KeyspaceEventMask.SUBKEYEVENT) != 0) {
      publishText("__subkeyevent" + place + event.name(), name.length() + ":" + name + "|" + list);
    }
    if ((wanted & KeyspaceEventMask.SUBKEYSPACE_ITEM) != 0 && !name.contains("\n")) {
      fields.forEach(f -> publishText("__subkeyspaceitem" + place + name + "\n" + f, event.name()));
    }
    if ((wanted & KeyspaceEventMask.SUBKEYSPACE_EVENT) != 0) {
      publishText("__subkeyspaceevent" + place + event.name() + "|" + name, list);
    }
  }

  private void publishText(String channel, String message) {
    pubsub.publish(Slice.of(channel.getBytes(ISO_8859_1)), Slice.of(message.getBytes(ISO_8859_1)));
  }

  private static Slice channel(String kind, int database, Slice name) {
    byte[] head = (kind + database + "__:").getBytes(US_ASCII);
    byte[] all = new byte[head.length + name.length()];
    System.arraycopy(head, 0, all, 0, head.length);
    name.copyTo(all, head.length);
    return Slice.of(all);
  }
}
