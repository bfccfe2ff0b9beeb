package io.miniredis.server.engine.tracking;

import io.miniredis.server.acl.User;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.client.TrackingState;
import io.miniredis.server.engine.tracking.PendingInvalidations.Change;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The clients that track keys by prefix (CLIENT TRACKING with BCAST). Each gets one message for
 * each of its prefixes, with all changed keys in the order of their bytes. Safe for use by all
 * event loops, and with shards locked.
 *
 * <p>A message names only keys that the client's user may read when it is sent. If it is redirected
 * to a user who may not read them all, it invalidates everything instead, so no cache goes stale.
 */
final class BroadcastTracking {
  private final ConcurrentSkipListMap<byte[], Session[]> prefixes =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private final ClientSideCaching clientSideCaching;
  private final SessionRegistry sessionRegistry;
  private final Supplier<int[]> keyReaders;

  BroadcastTracking(
      ClientSideCaching clientSideCaching,
      SessionRegistry sessionRegistry,
      Supplier<int[]> keyReaders) {
    this.sessionRegistry = sessionRegistry;
    this.keyReaders = keyReaders;
    this.clientSideCaching = clientSideCaching;
  }

  /** The number of prefixes. */
  int count() {
    return prefixes.size();
  }

  boolean isEmpty() {
    return prefixes.isEmpty();
  }

  void add(byte[] prefix, Session session) {
    prefixes.merge(prefix, new Session[] {session}, BroadcastTracking::union);
  }

  private static Session[] union(Session[] old, Session[] one) {
    if (Arrays.asList(old).contains(one[0])) {
      return old;
    }
    Session[] more = Arrays.copyOf(old, old.length + 1);
    more[old.length] = one[0];
    return more;
  }

  void remove(byte[] prefix, Session session) {
    prefixes.computeIfPresent(
        prefix,
        (key, old) -> {
          Session[] rest = Arrays.stream(old).filter(s -> s != session).toArray(Session[]::new);
          return rest.length == 0 ? null : rest;
        });
  }

  /** Whether a key has a prefix that a client tracks. */
  boolean concerns(byte[] a, int offset, int length) {
    for (byte[] prefix : prefixes.keySet()) {
      if (startsWith(a, offset, length, prefix)) {
        return true;
      }
    }
    return false;
  }

  private static boolean startsWith(byte[] a, int offset, int length, byte[] prefix) {
    int n = prefix.length;
    return length >= n && Arrays.equals(a, offset, offset + n, prefix, 0, n);
  }

  /** Sends invalidation messages for changed keys. */
  void send(TreeMap<byte[], Change> byKey) {
    prefixes.forEach((prefix, sessions) -> send(beginningWith(prefix, byKey), sessions));
  }

  private static List<Change> beginningWith(byte[] prefix, TreeMap<byte[], Change> byKey) {
    List<Change> some = new ArrayList<>();
    for (Change change : byKey.tailMap(prefix).values()) {
      if (!startsWith(change.key(), 0, change.key().length, prefix)) {
        break;
      }
      some.add(change);
    }
    return some;
  }

  private void send(List<Change> some, Session[] sessions) {
    if (some.isEmpty()) {
      return;
    }
    InvalidationMessage all = message(some);
    for (Session session : sessions) {
      TrackingState state = session.tracking();
      if (state == null) {
        continue;
      }
      List<Change> its = readableBy(session.user(), some);
      if (state.mode().noLoop() && its.stream().anyMatch(c -> c.by() == session)) {
        its = its.stream().filter(c -> c.by() != session).toList();
      }
      if (its.isEmpty()) {
        continue;
      }
      long redirect = state.mode().redirect();
      Session target = redirect == 0 ? null : sessionRegistry.find(redirect);
      if (target != null && readableBy(target.user(), its).size() < its.size()) {
        clientSideCaching.send(session, state, InvalidationMessage.all(target.protocol()));
      } else {
        clientSideCaching.send(session, state, its.size() == some.size() ? all : message(its));
      }
    }
  }

  private List<Change> readableBy(User user, List<Change> changes) {
    if (user.isUnlimited()) {
      return changes;
    }
    int[] readers = keyReaders.get();
    return changes.stream().filter(c -> user.hasPatternToRead(Slice.of(c.key()), readers)).toList();
  }

  private static InvalidationMessage message(Collection<Change> some) {
    return InvalidationMessage.of(some.stream().map(Change::key).toList());
  }
}
