package io.miniredis.spring.queue;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A JDBC transaction manager that restores auto-commit, but has no getter that tells so. */
final class OtherSpringVersion extends AbstractPlatformTransactionManager {
  private final DataSource pool;

  private static final class Transaction extends JdbcTransactionObjectSupport {
    @SuppressWarnings({"unused", "EffectivelyPrivate"}) // the outbox reads it by its name
    public boolean isNewConnectionHolder() {
      return true;
    }
  }

  private interface Step {
    void run(Connection connection) throws SQLException;
  }

  OtherSpringVersion(DataSource pool) {
    this.pool = pool;
  }

  private static void run(Object transaction, Step step) {
    try {
      step.run(((Transaction) transaction).getConnectionHolder().getConnection());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected Object doGetTransaction() {
    return new Transaction();
  }

  @Override
  protected void doBegin(Object transaction, TransactionDefinition definition) {
    try {
      ConnectionHolder holder = new ConnectionHolder(pool.getConnection());
      holder.setSynchronizedWithTransaction(true);
      holder.getConnection().setAutoCommit(false);
      ((Transaction) transaction).setConnectionHolder(holder);
      TransactionSynchronizationManager.bindResource(pool, holder);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    run(status.getTransaction(), Connection::commit);
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    run(status.getTransaction(), Connection::rollback);
  }

  @Override
  protected void doCleanupAfterCompletion(Object transaction) {
    TransactionSynchronizationManager.unbindResource(pool);
    run(transaction, connection -> connection.setAutoCommit(true));
    run(transaction, Connection::close);
  }
}
