package io.miniredis.orders;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {
  private final JdbcTemplate database;
  private final ApplicationEventPublisher events;

  OrderService(JdbcTemplate database, ApplicationEventPublisher events) {
    this.database = database;
    this.events = events;
  }

  @Transactional
  void place(int id) {
    database.update("INSERT INTO orders VALUES (?)", id);
    events.publishEvent(new OrderPlaced(id)); // stored in the same transaction
  }
}
