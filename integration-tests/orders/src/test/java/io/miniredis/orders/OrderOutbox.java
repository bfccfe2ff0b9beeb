package io.miniredis.orders;

import io.miniredis.client.PutOptions;
import io.miniredis.spring.queue.QueueTemplate;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Turns the events of Spring Modulith's registry into jobs. */
@Component
class OrderOutbox {
  private final QueueTemplate jobs;
  private final IncompleteEventPublications incomplete;
  private final Duration age;

  OrderOutbox(
      QueueTemplate jobs,
      IncompleteEventPublications incomplete,
      @Value("${outbox.resubmit:1m}") Duration age) {
    this.jobs = jobs;
    this.incomplete = incomplete;
    this.age = age;
  }

  @ApplicationModuleListener // the event stays in the database until this method has succeeded
  void putJob(OrderPlaced order) {
    jobs.put("orders", order, PutOptions.defaults().withId("order-" + order.id()).withImmediate());
  }

  @Scheduled(fixedDelayString = "${outbox.resubmit:1m}")
  void resubmit() {
    incomplete.resubmitIncompletePublicationsOlderThan(age);
  }
}
