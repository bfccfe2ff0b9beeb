package io.miniredis.server.engine.memory;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.client.ClientInfoLine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.stats.ServerStats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Client eviction: closes clients when all of them together use too much memory, the largest first,
 * and of about equal ones the oldest. A client's memory is its unexecuted input, its unread replies
 * and its state. The limit is {@code maxmemory-clients}; the heap and the direct memory are limits
 * too, also for clients with CLIENT NO-EVICT.
 */
public final class ClientEviction {
  private static final Logger LOG = LoggerFactory.getLogger(ClientEviction.class);
  private static final int MIN_SIZE = 15; // 32 KiB and less are about the same
  private static final double PERCENT = 100;
  private static final int MAX_TICKS_WITHOUT_ROOM = 10;

  private final Config config;
  private final Clock clock;
  private final MemoryBudget memory;
  private final SessionRegistry sessionRegistry;
  private final ServerStats stats;
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile long outside = Long.MAX_VALUE;
  private volatile long limit = Long.MAX_VALUE;
  private int ticksWithoutRoom;

  public ClientEviction(
      Config config,
      Clock clock,
      MemoryBudget memory,
      SessionRegistry sessionRegistry,
      ServerStats stats) {
    this.config = config;
    this.clock = clock;
    this.memory = memory;
    this.sessionRegistry = sessionRegistry;
    this.stats = stats;
  }

  /**
   * Reads {@code maxmemory-clients} from the configuration, and keeps the limit up to date when the
   * memory settings change.
   */
  public void follow() {
    Config.Listener<Object> changed = value -> configure();
    config.follow(Settings.MAXMEMORY_CLIENTS, changed);
    config.follow(Settings.MAXMEMORY, changed);
    config.follow(Settings.MAXMEMORY_POLICY, changed);
  }

  /**
   * Sets the limit for unread replies, which lie outside the heap.
   *
   * @param bytes for all clients together
   */
  public void setOffHeapLimit(long bytes) {
    outside = bytes;
  }

  /** The bytes of {@code maxmemory-clients}; {@link Long#MAX_VALUE} if it is not set. */
  public long limit() {
    return limit;
  }

  private void configure() {
    long share = config.number(Settings.MAXMEMORY_CLIENTS);
    long bytes = share >= 0 ? share : (long) (memory.maxmemory() * (-share / PERCENT));
    limit = bytes > 0 ? bytes : Long.MAX_VALUE;
    enforceLimit();
  }

  /**
   * Closes clients if all together exceed a limit. By any thread; never blocks. The hard limit of
   * the heap may be exceeded a little until {@link #tick} sees that this lasts.
   */
  public void enforceLimit() {
    long clients = memory.clients();
    if (clients > limit) {
      evict(Limit.SETTING, limit);
    }
    if (memory.unread() > outside) {
      evict(Limit.DIRECT_MEMORY, outside - memory.relayed());
    }
    if (areToBlame(clients)) {
      long beyond = -memory.room(MemoryPurpose.CLIENT_BUFFERS);
      if (beyond > 0) {
        evict(Limit.HEAP, clients - memory.unread() - beyond);
      }
    }
  }

  /**
   * Enforces the limits after a client's buffers have grown; called on its event loop. Evicted
   * clients free their memory only when their own loops close them. So if the heap is already far
   * beyond its limit, this client is closed too, even if it is not among the largest.
   */
  public void grown(Session session) {
    enforceLimit();
    long bytes = Limit.HEAP.bytesOf(session);
    if (bytes >= 2 << MIN_SIZE
        && bytes < MemoryBudget.LARGE
        && !session.closing()
        && areToBlame(memory.clients())
        && memory.room(MemoryPurpose.GROWING_BUFFERS) < 0) {
      close(session, Limit.HEAP);
    }
  }

  /**
   * Whether clients use enough memory to be the cause of a full heap: more than half of the working
   * memory.
   */
  private boolean areToBlame(long clientBytes) {
    return clientBytes > memory.leftBy(MemoryPurpose.SPARE);
  }

  /**
   * Enforces the limits, and closes the largest client if the heap has had no room for a second.
   */
  public void tick() {
    enforceLimit();
    ticksWithoutRoom = memory.room(MemoryPurpose.WORKING) < 0 ? ticksWithoutRoom + 1 : 0;
    if (ticksWithoutRoom >= MAX_TICKS_WITHOUT_ROOM) {
      sessionRegistry.all().stream()
          .map(session ->
              new Share(session, false, session.buffers().total() + session.buffers().borrowed()))
          .filter(share -> share.bytes >= MemoryBudget.LARGE)
          .max(Comparator.comparingLong(Share::bytes))
          .ifPresentOrElse(share -> close(share.session, Limit.HEAP), this::closeSlowReaders);
    }
  }

  /**
   * Closes clients that have unread replies, largest first, until the heap is within its hard
   * limit. Many small backlogs can fill the heap together.
   */
  private void closeSlowReaders() {
    List<Share> readers =
        sessionRegistry.all().stream()
            .filter(session -> session.buffers().unread() > 0)
            .map(session -> new Share(session, false, Limit.HEAP.bytesOf(session)))
            .filter(share -> share.bytes >= 1 << MIN_SIZE)
            .sorted(Comparator.comparingLong(Share::bytes).reversed())
            .toList();
    long missing = -memory.room(MemoryPurpose.WORKING);
    for (int i = 0; i < readers.size() && missing > 0; i++) {
      missing -= readers.get(i).bytes;
      close(readers.get(i).session, Limit.HEAP);
    }
  }

  private void evict(Limit exceeded, long max) {
    if (looking.compareAndSet(false, true)) {
      try {
        closeLargest(exceeded, max);
      } finally {
        looking.set(false);
      }
    }
  }

  private void closeLargest(Limit exceeded, long max) {
    long sum = 0; // without the clients that were evicted before, and are still closing
    List<Share> shares = new ArrayList<>();
    for (Session session : sessionRegistry.all()) {
      Share share = new Share(session, session.noEvict(), exceeded.bytesOf(session));
      sum += share.bytes;
      shares.add(share);
    }
    shares.sort(
        Comparator.comparing(Share::isSpared)
            .thenComparing(Comparator.comparingInt(Share::size).reversed()));
    for (Share share : shares) {
      if (sum <= max || (share.isSpared && exceeded == Limit.SETTING)) {
        return;
      }
      if (exceeded == Limit.SETTING || share.bytes > 2 * Session.IDLE_BYTES) {
        sum -= share.bytes;
        close(share.session, exceeded);
      }
    }
  }

  private void close(Session session, Limit exceeded) {
    String line = ClientInfoLine.of(session, clock.millis());
    LOG.info(
        "Evicting client: {}",
        config.isOn(Settings.HIDE_USER_DATA_FROM_LOG)
            ? line.replaceAll(" (name|user)=\\S+", " $1=*redacted*")
            : line);
    stats.evictedClients.increment();
    if (exceeded == Limit.HEAP) {
      session.clientConnection().lastError(memory.error("the client's buffers are too large"));
    } else if (exceeded == Limit.DIRECT_MEMORY) {
      LOG.warn(
          "Unread replies exceed {} bytes; raise {}",
          outside,
          memory.ownLimits().directMemorySetting());
    }
    sessionRegistry.kill(session);
  }

  private enum Limit {
    SETTING,
    DIRECT_MEMORY,
    HEAP;

    long bytesOf(Session session) {
      return switch (this) {
        case SETTING -> Session.IDLE_BYTES + session.buffers().total();
        case DIRECT_MEMORY -> session.buffers().unread();
        case HEAP -> Session.IDLE_BYTES + session.buffers().total() - session.buffers().unread();
      };
    }
  }

  /**
   * A client with its memory usage at one moment. The value is captured because the client's event
   * loop keeps changing it.
   */
  private record Share(Session session, boolean isSpared, long bytes) {
    /**
     * Returns the client's size class: the base-2 logarithm of its bytes, rounded down, but at
     * least 15 (32 KiB). Eviction treats clients of the same class as equally large.
     */
    int size() {
      return Math.max(MIN_SIZE, Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes));
    }
  }
}
