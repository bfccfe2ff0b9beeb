package io.miniredis.server.testserver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.StreamHooks;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.StreamId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the XREAD loops of clients working across the resets of a test server. Thread-safe.
 *
 * <p>A reset removes entries and turns the clock back, so a listener's position may be above the
 * IDs of all new entries. Such a position is <i>stale</i>: a generated ID that ended an XREAD reply
 * before the reset, or any ID after which the client was waiting at the reset.
 *
 * <p>At the reset, a listener between two reads looks like a client that never reads again, and its
 * next read may use another connection. So nothing changes until a client reads from a stale
 * position, or stays blocked at one. That read gets the entries that were added since the reset,
 * whatever their IDs, and until the next reset, the stream's generated IDs are above that position.
 */
public final class StreamListeners implements StreamHooks {
  private static final int MAX_REMEMBERED = 4096;
  private static final int MAX_KEY_BYTES = 256; // a longer key is known by its start and its hash

  private record Key(int database, String start, int hash) {
    static Key of(int database, Slice name) {
      String text = new String(name.array(), name.offset(), name.length(), ISO_8859_1);
      return new Key(
          database, text.substring(0, Math.min(text.length(), MAX_KEY_BYTES)), text.hashCode());
    }
  }

  private record Position(Key key, StreamId id) {}

  /** What has happened to a stream since the last reset. */
  private static final class History {
    @Nullable StreamId lastBeforeAdds;
    StreamId floor = StreamId.MIN;
    boolean generatesIds;

    void raiseFloor(StreamId id) {
      if (id.isAfter(floor) && !id.isMax()) {
        floor = id;
      }
    }
  }

  /** The stream positions from which one client reads. */
  private static final class Reader {
    final CommandSpec command; // the command with which it reads
    final List<Position> ofLastRead = new ArrayList<>();
    final List<Position> atReset = new ArrayList<>();

    Reader(CommandSpec command) {
      this.command = command;
    }
  }

  private final Map<Key, History> histories = new LinkedHashMap<>(16, 0.75f, true);
  // The positions at which replies have ended, each with the epoch of its reply.
  private final Map<Position, Long> delivered = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<Session, Reader> readers = new HashMap<>();
  private long epoch; // the number of resets

  /**
   * The ID that XADD must exceed when it generates one: the stream's last ID, or a listener's
   * position from before the reset if that is higher.
   */
  @Override
  public synchronized StreamId floor(int database, Slice name, StreamId last) {
    StreamId floor = history(Key.of(database, name)).floor;
    return floor.isAfter(last) ? floor : last;
  }

  @Override
  public synchronized void added(
      int database, Slice name, StreamId last, StreamId id, boolean isGenerated) {
    Key key = Key.of(database, name);
    History history = history(key);
    if (history.lastBeforeAdds == null) {
      history.lastBeforeAdds = last;
    }
    history.generatesIds = isGenerated;
    delivered.remove(new Position(key, id)); // a frozen clock repeats IDs
  }

  @Override
  public synchronized void beginRead(Session session, CommandSpec command) {
    Reader reader = readers.get(session);
    if (reader != null) {
      reader.ofLastRead.clear();
    } else if (session.id() != 0) {
      readers.put(session, new Reader(command));
    }
  }

  /**
   * Returns the ID after which XREAD should read, normally {@code requested}. If that ID dates from
   * before a test reset, returns an earlier one where needed, so that no new entry is missed.
   */
  @Override
  public synchronized StreamId resume(
      Session session, int database, Slice name, StreamId requested, StreamId last) {
    Position position = new Position(Key.of(database, name), requested);
    Reader reader = readers.get(session);
    boolean isStale = delivered.getOrDefault(position, epoch) < epoch;
    if (reader != null && reader.ofLastRead.size() < MAX_REMEMBERED) {
      reader.ofLastRead.add(position);
      isStale |= reader.atReset.contains(position);
    }
    if (!isStale) {
      return requested;
    }
    History history = history(position.key);
    StreamId start = history.lastBeforeAdds == null ? last : history.lastBeforeAdds;
    if (!requested.isAfter(start)) {
      return requested; // the entry is part of the data that the reset restored
    }
    history.raiseFloor(requested);
    return start;
  }

  @Override
  public synchronized void delivered(Session session, int database, Slice name, StreamId id) {
    Key key = Key.of(database, name);
    Reader reader = readers.get(session);
    if (reader != null) {
      reader.atReset.removeIf(position -> position.key.equals(key));
    }
    if (history(key).generatesIds) {
      delivered.put(new Position(key, id), epoch);
      trim(delivered);
    }
  }

  @Override
  public synchronized void ended(Session session) {
    readers.remove(session);
  }

  /** Begins a reset, before it unblocks any client. All shards are locked. */
  synchronized void reset() {
    epoch++;
    histories.clear();
    readers.forEach((session, reader) -> {
      if (isBlockedInRead(session, reader)) {
        reader.atReset.clear();
        reader.atReset.addAll(reader.ofLastRead);
      }
    });
  }

  /**
   * Handles an XREAD that stays blocked across the reset: new entries get IDs above its position,
   * so that it sees them.
   */
  synchronized void staysBlocked(Session session) {
    Reader reader = readers.get(session);
    if (reader != null && isBlockedInRead(session, reader)) {
      reader.atReset.forEach(position -> history(position.key).raiseFloor(position.id));
    }
  }

  private static boolean isBlockedInRead(Session session, Reader reader) {
    return session.waiter() instanceof BlockedClient client
        && !client.isCompleted()
        && client.command.spec() == reader.command;
  }

  private History history(Key key) {
    History history = histories.computeIfAbsent(key, absent -> new History());
    trim(histories);
    return history;
  }

  /** Drops the least recently used entry of a full map. */
  private static void trim(Map<?, ?> map) {
    if (map.size() > MAX_REMEMBERED) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
