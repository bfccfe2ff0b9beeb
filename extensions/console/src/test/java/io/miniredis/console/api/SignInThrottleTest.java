package io.miniredis.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SignInThrottleTest {
  private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

  private final AtomicLong nanos = new AtomicLong();
  private final SignInThrottle throttle = new SignInThrottle(nanos::get);

  @Test
  void afterFiveAttemptsThereIsOneInFiveSeconds() {
    IntStream.range(0, 5).forEach(i -> attempt());
    assertThatThrownBy(this::attempt).hasMessageContaining("Too many");

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
    attempt();
    assertThatThrownBy(this::attempt).hasMessageContaining("Too many");
  }

  @Test
  void rightPasswordsAreNotCountedAndForgiveNoWrongOnes() {
    IntStream.range(0, 4).forEach(i -> attempt());
    for (int i = 0; i < 20; i++) {
      attempt();
      throttle.succeeded(ADDRESS, "anna", "");
    }
    attempt();
    assertThatThrownBy(this::attempt).hasMessageContaining("Too many");
  }

  @Test
  void aGuesserOfManyNamesIsSlowedAndLocksOutNoOtherAddress() throws Exception {
    int admitted = 0;
    for (int i = 0; i < 11_000; i++) {
      InetAddress sameNetwork = InetAddress.getByName("2001:db8::" + Integer.toHexString(i));
      String user = "user" + i;
      admitted += catchThrowable(() -> throttle.attempt(sameNetwork, user, "")) == null ? 1 : 0;
    }

    assertThat(admitted).isLessThan(400);
    attempt();
  }

  @Test
  void aKnownBrowserHasItsOwnAttemptsForItsUserOnly() {
    String anna = throttle.succeeded(ADDRESS, "anna", "");
    String ben = throttle.succeeded(ADDRESS, "ben", "");
    IntStream.range(0, 5).forEach(i -> attempt());

    assertThatThrownBy(() -> throttle.attempt(ADDRESS, "anna", ben))
        .hasMessageContaining("Too many");
    IntStream.range(0, 5).forEach(i -> throttle.attempt(ADDRESS, "anna", anna));
    assertThatThrownBy(() -> throttle.attempt(ADDRESS, "anna", anna))
        .hasMessageContaining("Too many");
  }

  private void attempt() {
    throttle.attempt(ADDRESS, "anna", "");
  }
}
