package io.miniredis.spring.queue;

import io.miniredis.client.MiniRedisQueues;
import io.miniredis.spring.queue.OutboxConnection.Cleanup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Stores the puts that are made after the commit, as by a {@code @TransactionalEventListener}.
 *
 * <p>The thread still holds its connection then. It must not wait for a second one, or for the
 * relay, which could deadlock the pool. So it commits the row on its own connection, in a way that
 * leaves the fate of the callbacks' other statements as it is without the outbox:
 *
 * <ul>
 *   <li>If the callbacks have begun no work on the connection, the row is committed at once.
 *   <li>Otherwise that would commit their work halfway, and release their locks. So the row waits
 *       for the last callback, after which their work is committed or rolled back, as the pool
 *       would do. A put that has no order to keep does not wait for this: it is sent directly, if
 *       the server takes it promptly.
 * </ul>
 *
 * <p>After a transaction in another database, a put is also sent directly. If that fails, it is
 * stored with a connection of the outbox's pool.
 */
final class OutboxLatePuts {
  private static final Logger LOG = LoggerFactory.getLogger(OutboxLatePuts.class);

  private static final Duration PROMPT = Duration.ofMillis(200);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_PENDING_ROWS = 1000;
  private static final long MAX_PENDING_BYTES = 4 << 20;
  private static final String ROLLBACK_ON_RETURN = "rollbackOnReturn";

  private final DataSource dataSource;
  private final boolean poolCommits;
  private final OutboxTable table;
  private final OutboxLocation location;
  private final OutboxRelay relay;
  private final MiniRedisQueues client;
  private final AtomicInteger pending = new AtomicInteger();
  private volatile long silentUntil = System.nanoTime();

  OutboxLatePuts(
      DataSource dataSource,
      boolean autoCommits,
      OutboxTable table,
      OutboxLocation location,
      OutboxRelay relay,
      MiniRedisQueues client) {
    this.dataSource = dataSource;
    this.poolCommits = autoCommits || !rollsBackOnReturn(dataSource);
    this.table = table;
    this.location = location;
    this.relay = relay;
    this.client = client;
  }

  /**
   * Whether a pool rolls back what is uncommitted on a returned connection. Tomcat's pool and DBCP
   * have a property for that, which is off by default in Tomcat's. Other pools always do.
   */
  private static boolean rollsBackOnReturn(DataSource pool) {
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(pool);
    if (properties.isReadableProperty(ROLLBACK_ON_RETURN)) {
      return !Boolean.FALSE.equals(properties.getPropertyValue(ROLLBACK_ON_RETURN));
    }
    DataSource target =
        pool instanceof DelegatingDataSource wrapper ? wrapper.getTargetDataSource() : null;
    return target == null || rollsBackOnReturn(target);
  }

  /** The number of rows that wait in memory for the end of their transaction's callbacks. */
  int pending() {
    return pending.get();
  }

  /**
   * Stores or sends a row. Returns false if the caller has to send it as without the outbox.
   *
   * @param isOrdered whether it must not overtake earlier rows of its job group or job
   * @param limit how long to try the server if the row cannot be stored after the callbacks
   */
  boolean add(Supplier<OutboxRow> encoder, boolean isOrdered, Duration limit) {
    TransactionState state = TransactionState.ended();
    ConnectionHolder holder = state == null ? null : Outbox.connectionOf(state);
    try {
      OutboxRow row = encoder.get();
      Use use = state == null || holder == null ? Use.ELSEWHERE : useOf(holder, state);
      if (state == null || holder == null || use == Use.ELSEWHERE) {
        return sendPromptly(row) || storeWithOtherConnection(row);
      }
      Pending waiting = state.attachment(this, Pending.class, () -> new Pending(state, holder));
      if (use == Use.IDLE && waiting.rows.isEmpty()) {
        store(holder, List.of(row), false);
      } else if (isOrdered || !sendPromptly(row)) {
        waiting.add(row, limit);
      }
      return true;
    } catch (SQLException | RuntimeException e) {
      LOG.warn("Cannot store a put that was made after a commit: it is sent without the outbox", e);
      return false;
    }
  }

  /** The state of the connection of a transaction that has ended. */
  private enum Use {
    IDLE,
    BUSY,
    /** It leads to another database than the outbox's. */
    ELSEWHERE
  }

  private Use useOf(ConnectionHolder holder, TransactionState state) throws SQLException {
    boolean isKnownBusy = holder.isOpen() || state.hasLateTransaction();
    holder.requested();
    try (Cleanup restore = OutboxConnection.limitSilence(holder.getConnection(), 0)) {
      Connection connection = holder.getConnection();
      // Asked first, since the check of the location may itself begin a transaction.
      boolean isBusy =
          isKnownBusy
              || (location.isSameProduct(connection)
                  && table.dialect().isInTransaction(connection));
      return !location.isReachedBy(connection) ? Use.ELSEWHERE : isBusy ? Use.BUSY : Use.IDLE;
    } finally {
      holder.released();
    }
  }

  /** Sends a row without storing it, and returns whether the server has taken it in time. */
  boolean trySend(Supplier<OutboxRow> encoder, Duration limit) {
    try {
      encoder.get().decode().send(client, limit, true).join();
      return true;
    } catch (RuntimeException e) {
      LOG.debug("Cannot send a put after the shutdown, so it is stored", e);
      return false;
    }
  }

  /** After a silence, it tries only once a second, so that an outage does not drain the pool. */
  private boolean sendPromptly(OutboxRow row) {
    if (System.nanoTime() - silentUntil < 0) {
      return false;
    }
    CompletableFuture<?> reply = row.decode().send(client, PROMPT.multipliedBy(2), false);
    try {
      reply.orTimeout(PROMPT.toNanos(), TimeUnit.NANOSECONDS).join();
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        silentUntil = System.nanoTime() + SILENCE_NANOS;
      }
      return false;
    }
  }

  private boolean storeWithOtherConnection(OutboxRow row) throws SQLException {
    if (TransactionSynchronizationManager.hasResource(dataSource)) {
      return false; // this thread holds a connection of that pool already
    }
    try (OutboxConnection db = new OutboxConnection(dataSource, table.dialect())) {
      if (!location.isReachedBy(db.jdbc())) {
        return false;
      }
      table.insert(db.jdbc(), row, OutboxConnection.timeoutSeconds(row.bytes()));
    }
    relay.wake(row.queue());
    return true;
  }

  /**
   * Commits rows on the connection of a transaction that has ended.
   *
   * @param rollsBack whether what the callbacks have left uncommitted is rolled back, or committed
   */
  private void store(ConnectionHolder holder, List<OutboxRow> rows, boolean rollsBack)
      throws SQLException {
    long bytes = rows.stream().mapToLong(OutboxRow::bytes).sum();
    holder.requested();
    try (Cleanup restore = OutboxConnection.limitSilence(holder.getConnection(), bytes)) {
      Connection connection = holder.getConnection();
      end(connection, rollsBack);
      try {
        for (OutboxRow row : rows) {
          table.insert(connection, row, OutboxConnection.timeoutSeconds(row.bytes()));
        }
        end(connection, false);
      } catch (SQLException e) {
        end(connection, true);
        throw e;
      }
    } finally {
      holder.released();
    }
    rows.forEach(row -> relay.wake(row.queue()));
  }

  private static void end(Connection connection, boolean rollsBack) throws SQLException {
    if (connection.getAutoCommit()) {
      return;
    }
    if (rollsBack) {
      connection.rollback();
    } else {
      connection.commit();
    }
  }

  /** The rows of one transaction that wait for the end of its callbacks. */
  private final class Pending {
    final List<OutboxRow> rows = new ArrayList<>();
    private final TransactionState state;
    private final ConnectionHolder holder;
    private long bytes;

    Pending(TransactionState state, ConnectionHolder holder) {
      this.state = state;
      this.holder = holder;
    }

    void add(OutboxRow row, Duration limit) {
      if (rows.isEmpty()) {
        // Only the outbox's own pool is known to roll back the callbacks' statements.
        boolean isOwnPool = TransactionSynchronizationManager.getResource(dataSource) == holder;
        state.afterCallbacks(() -> storeOrSend(isOwnPool && !poolCommits, limit));
      }
      rows.add(row);
      bytes += row.bytes();
      pending.incrementAndGet();
      if (rows.size() >= MAX_PENDING_ROWS || bytes >= MAX_PENDING_BYTES) {
        if (holder.isOpen()) {
          send(limit); // a commit would close the cursor of the query that makes these puts
          clear();
        } else {
          storeOrSend(false, limit);
        }
      }
    }

    private void storeOrSend(boolean rollsBack, Duration limit) {
      try {
        if (!rows.isEmpty()) {
          store(holder, rows, rollsBack);
        }
      } catch (SQLException | RuntimeException e) {
        LOG.warn("Cannot store the puts made after a commit: they are sent without the outbox", e);
        send(limit);
      } finally {
        clear();
      }
    }

    private void send(Duration limit) {
      long deadline = System.nanoTime() + limit.toNanos();
      rows.forEach(row -> sendOrLog(row, deadline));
    }

    private void clear() {
      pending.addAndGet(-rows.size());
      rows.clear();
      bytes = 0;
    }

    private void sendOrLog(OutboxRow row, long deadline) {
      long left = deadline - System.nanoTime();
      Throwable problem =
          left <= 0
              ? new TimeoutException("the server has not answered")
              : row.decode()
                  .send(client, Duration.ofNanos(left), true)
                  .handle((reply, failure) -> failure)
                  .join();
      if (problem != null) {
        LOG.error("Neither the outbox nor the server has taken {}: put it again", row, problem);
      }
    }
  }
}
