package io.miniredis.orders;

import java.util.Map;
import java.util.Objects;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * An instance of the application. It places the orders of its {@code share}, 0 or 1, as far as the
 * table {@code demand} asks for them, and starts the {@link Rush} if that table says so.
 */
@SpringBootApplication(proxyBeanMethods = false)
class OrderApplication {
  /** The order whose instance dies between the commit and the put. */
  static final int INTERRUPTED = 1;

  static final int INTERRUPTED_STATUS = 65;

  public static void main(String[] args) throws InterruptedException {
    ApplicationContext context = SpringApplication.run(OrderApplication.class, args);
    int share = context.getEnvironment().getRequiredProperty("share", Integer.class);
    while (true) {
      try {
        placeShare(context, share);
      } catch (RuntimeException e) {
        LoggerFactory.getLogger(OrderApplication.class)
            .warn("An order has failed: {}", e.toString());
        Thread.sleep(200);
      }
    }
  }

  /** Continues after the last order that has committed. */
  private static void placeShare(ApplicationContext context, int share)
      throws InterruptedException {
    JdbcTemplate database = context.getBean(JdbcTemplate.class);
    int last = number(database, "SELECT MAX(id) FROM orders WHERE MOD(id / 10, 2) = " + share);
    for (int id = last + 1; ; id++) {
      if (id / 10 % 2 == share) {
        Map<String, Object> demand;
        do {
          Thread.sleep(20);
          demand = database.queryForMap("SELECT orders, rush FROM demand");
          context.getBean(Rush.class).set((Boolean) demand.get("rush"));
        } while (id > (Integer) demand.get("orders"));
        place(context, id);
      }
    }
  }

  static boolean isRolledBack(int id) {
    return id % 10 == 0;
  }

  private static void place(ApplicationContext context, int id) {
    context
        .getBean(TransactionTemplate.class)
        .executeWithoutResult(transaction -> {
          context.getBean(OrderService.class).place(id);
          if (isRolledBack(id)) {
            transaction.setRollbackOnly();
          } else if (id == INTERRUPTED) {
            haltAfterCommit();
          }
        });
  }

  /** Nothing is sent before this callback has returned. */
  private static void haltAfterCommit() {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            Runtime.getRuntime().halt(INTERRUPTED_STATUS);
          }
        });
  }

  private static int number(JdbcTemplate database, String query) {
    return Objects.requireNonNullElse(database.queryForObject(query, Integer.class), 0);
  }
}
