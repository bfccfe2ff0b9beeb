package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadsTest {
  @Test
  void threadsAreVirtualWhereTheJvmHasThem() {
    Thread thread = Threads.virtual("worker-").newThread(() -> {});

    assertThat(thread.getClass().getSimpleName())
        .isEqualTo(Runtime.version().feature() >= 21 ? "VirtualThread" : "Thread");
    assertThat(thread.getName()).isEqualTo("worker-0");
    assertThat(thread.isDaemon()).isTrue();
  }
}
