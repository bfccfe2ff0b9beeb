package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

class ThreadsTest {
  @Test
  void platformThreadsAreNumberedDaemonsWithTheClassLoaderOfTheFactorysCreator() {
    Thread current = Thread.currentThread();
    ClassLoader before = current.getContextClassLoader();
    ClassLoader application = new ClassLoader(before) {};
    current.setContextClassLoader(application);
    ThreadFactory factory;
    try {
      factory = Threads.platform("worker-");
    } finally {
      current.setContextClassLoader(before);
    }

    Thread thread = factory.newThread(() -> {});

    assertThat(thread.getName()).isEqualTo("worker-0");
    assertThat(thread.isDaemon()).isTrue();
    assertThat(thread.getContextClassLoader()).isSameAs(application);
  }
}
