package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class FuturesTest {
  @Test
  void aJobThatArrivesDuringAnInterruptIsReturnedAndTheFlagStays() throws Exception {
    CompletableFuture<String> get =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            complete("job"); // after get() has thrown, and before it is cancelled
            return super.cancel(mayInterrupt);
          }
        };
    Thread.currentThread().interrupt();
    assertThat(Futures.awaitInterruptibly(get)).isEqualTo("job");
    assertThat(Thread.interrupted()).isTrue();
  }
}
