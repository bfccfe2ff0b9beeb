package io.miniredis.spring.boot;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/** Lets {@code reset()} keep the data and settings of the application's start. */
record StartBaseline(ContextServer server, BeanFactory beans)
    implements ApplicationListener<ApplicationEvent> {
  /** By name, since a context may be without Spring Boot. Such a context has only the refresh. */
  private static final String READY =
      "org.springframework.boot.context.event.ApplicationReadyEvent";

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event.getClass().getName().equals(READY)
        || (event instanceof ContextRefreshedEvent refreshed
            && refreshed.getApplicationContext().getAutowireCapableBeanFactory().equals(beans))) {
      server.takeBaseline();
    }
  }
}
