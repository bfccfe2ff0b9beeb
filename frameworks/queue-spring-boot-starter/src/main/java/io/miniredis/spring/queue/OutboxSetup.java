package io.miniredis.spring.queue;

import io.miniredis.client.MiniRedisQueues;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.util.ClassUtils;

/** Decides whether an application has the outbox, and says what to do if that cannot start. */
final class OutboxSetup {
  private OutboxSetup() {}

  /** Whether the properties and the class path allow it. The beans are not known this early. */
  static boolean isPossible(Environment environment) {
    boolean hasJdbc = isPresent("org.springframework.jdbc.core.JdbcTemplate");
    boolean byDefault = hasJdbc && PutSender.joinsTransactions(environment);
    boolean enabled = QueueSettings.get(environment, "outbox.enabled", Boolean.class, byDefault);
    if (enabled && !hasJdbc) {
      throw new IllegalStateException(
          QueueSettings.PREFIX + ".outbox.enabled needs spring-jdbc: add spring-boot-starter-jdbc");
    }
    return enabled;
  }

  /**
   * Returns the outbox; null if it is not required, and no bean manages JDBC or JPA transactions.
   * Only the instances tell that, since a manager's bean is often declared by its interface.
   */
  static @Nullable Outbox open(MiniRedisQueues client, Environment environment, BeanFactory beans) {
    if (!QueueSettings.requiresOutbox(environment)
        && beans.getBeanProvider(TransactionManager.class).stream()
            .noneMatch(OutboxSetup::isJdbcOrJpa)) {
      return null;
    }
    try {
      return new Outbox(client, environment, beans);
    } catch (SQLException | IOException e) {
      throw cannotStart("the outbox needs its database at startup: " + e.getMessage(), e);
    } catch (IllegalStateException e) {
      throw cannotStart(String.valueOf(e.getMessage()), e.getCause());
    }
  }

  private static IllegalStateException cannotStart(String reason, @Nullable Throwable cause) {
    return new IllegalStateException(
        reason
            + ". An application that never puts a job in a transaction loses nothing by "
            + QueueSettings.PREFIX
            + ".outbox.enabled=false",
        cause);
  }

  private static boolean isJdbcOrJpa(TransactionManager manager) {
    return Jdbc.isManager(manager) || TransactionState.isJpaManager(manager);
  }

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, OutboxSetup.class.getClassLoader());
  }

  /** Is loaded only if spring-jdbc is on the class path. */
  private static final class Jdbc {
    static boolean isManager(Object bean) {
      return bean instanceof DataSourceTransactionManager;
    }
  }
}
