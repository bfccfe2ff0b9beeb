package io.miniredis.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.console.api.UserClient.Credentials;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SignInsTest {
  private long nanos;
  private final SignIns signIns = new SignIns(() -> nanos);

  @Test
  void aTokenEndsAfterEightIdleHours() {
    String idle = signIns.add(new Credentials("admin", "a"));
    String busy = signIns.add(new Credentials("clerk", "c"));
    nanos += TimeUnit.HOURS.toNanos(8);
    signIns.use(busy);
    nanos++;

    assertThat(signIns.use(busy).user()).isEqualTo("clerk");
    assertThatThrownBy(() -> signIns.use(idle)).hasMessage("Sign in first.");
  }

  @Test
  void aUserWhoSignsInTooOftenEndsNoTokenOfAnotherUser() {
    String admin = signIns.add(new Credentials("admin", "a"));
    String first = signIns.add(new Credentials("clerk", "c"));

    for (int i = 0; i < SignIns.MAX_TOKENS; i++) {
      signIns.add(new Credentials("clerk", "c"));
    }

    assertThat(signIns.use(admin).user()).isEqualTo("admin");
    assertThatThrownBy(() -> signIns.use(first)).hasMessage("Sign in first.");
  }
}
