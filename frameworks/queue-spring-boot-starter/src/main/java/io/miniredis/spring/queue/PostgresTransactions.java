package io.miniredis.spring.queue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Asks PostgreSQL's driver for the state of a transaction, which costs no round trip. After a
 * failed statement, the database answers COMMIT with a rollback, and the driver reports success.
 */
final class PostgresTransactions {
  static final String DRIVER = "org.postgresql.core.BaseConnection";

  private PostgresTransactions() {}

  /** Returns IDLE, OPEN or FAILED; null if it is another driver, or a wrapper hides it. */
  static @Nullable String state(Connection connection) {
    try {
      Class<?> driver = ClassUtils.forName(DRIVER, null);
      return driver.getMethod("getTransactionState").invoke(connection.unwrap(driver)).toString();
    } catch (SQLException | ReflectiveOperationException e) {
      return null;
    }
  }

  /** Whether the thread's transaction will certainly be rolled back by its commit. */
  static boolean hasFailed(TransactionState state) {
    ConnectionHolder holder = connectionOf(state);
    if (holder == null) {
      return false;
    }
    holder.requested();
    try {
      Connection connection = holder.getConnection();
      return !isUnused(connection) && "FAILED".equals(state(connection));
    } catch (RuntimeException e) {
      return false; // a connection that cannot be had has run no statement
    } finally {
      holder.released();
    }
  }

  /** The transaction of a manager that is not a bean is known only if there is no other. */
  private static @Nullable ConnectionHolder connectionOf(TransactionState state) {
    if (state.isWatched()) {
      return state.transaction() instanceof JdbcTransactionObjectSupport transaction
              && transaction.hasConnectionHolder()
          ? transaction.getConnectionHolder()
          : null;
    }
    List<Object> holders =
        TransactionSynchronizationManager.getResourceMap().values().stream()
            .filter(ConnectionHolder.class::isInstance)
            .toList();
    return holders.size() == 1 ? (ConnectionHolder) holders.get(0) : null;
  }

  /** Unwrapping a lazy connection would borrow one. Only its text tells that it has none yet. */
  private static boolean isUnused(Connection connection) {
    return connection instanceof ConnectionProxy
        && connection.toString().startsWith("Lazy Connection proxy");
  }
}
