package io.miniredis.orders;

import io.miniredis.spring.queue.QueueTemplate;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Overloads the pool: 200 threads record visits on its ten connections, in transactions of 20 ms.
 * An even visit gets its job in the transaction, and an odd one from an event listener. Nobody
 * takes these jobs.
 */
@Component
class Rush {
  static final int CONNECTIONS = 10;
  static final int THREADS = 200;

  private final JdbcTemplate database;
  private final TransactionTemplate transactions;
  private final ApplicationEventPublisher events;
  private final QueueTemplate jobs;
  private final AtomicInteger running = new AtomicInteger();
  private volatile boolean isOn;

  record Visited(long id) {}

  Rush(
      JdbcTemplate database,
      TransactionTemplate transactions,
      ApplicationEventPublisher events,
      QueueTemplate jobs) {
    this.database = database;
    this.transactions = transactions;
    this.events = events;
    this.jobs = jobs;
  }

  void set(boolean on) {
    isOn = on;
    while (on && running.get() < THREADS) {
      running.incrementAndGet();
      new Thread(this::visitWhileOn).start();
    }
  }

  private void visitWhileOn() {
    try {
      while (isOn) {
        transactions.executeWithoutResult(transaction -> visit());
      }
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(Rush.class).warn("A visit has failed: {}", e.toString());
    } finally {
      running.decrementAndGet();
    }
  }

  private void visit() {
    String insert = "INSERT INTO visits SELECT FROM pg_sleep(0.02) RETURNING id";
    Visited visited = new Visited(database.queryForObject(insert, Long.class));
    if (visited.id % 2 == 0) {
      put(visited);
    } else {
      events.publishEvent(visited);
    }
  }

  @TransactionalEventListener
  void put(Visited visited) {
    jobs.put("visits", Long.toString(visited.id));
  }
}
