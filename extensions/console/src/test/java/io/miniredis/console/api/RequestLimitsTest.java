package io.miniredis.console.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class RequestLimitsTest {
  private final RequestLimits limits = new RequestLimits();

  @Test
  void aUserAtTheLimitIsRefusedUntilARequestEnds() {
    fill(false, RequestLimits.MAX_REQUESTS_PER_USER);
    fill(true, RequestLimits.MAX_LARGE_REQUESTS_PER_USER);
  }

  private void fill(boolean isLarge, int limit) {
    RequestLimits.Permit first = limits.admit("clerk", isLarge);
    for (int i = 1; i < limit; i++) {
      limits.admit("clerk", isLarge);
    }

    assertThatThrownBy(() -> limits.admit("clerk", isLarge)).hasMessageContaining("too many");
    limits.admit("admin", isLarge);
    first.close();
    limits.admit("clerk", isLarge);
  }

  @Test
  void twoUsersLeaveThreadsForAThird() {
    RequestLimits shared = new RequestLimits();
    for (int i = 0; i < RequestLimits.MAX_REQUESTS_PER_USER; i++) {
      shared.admit("anna", false);
    }
    for (int i = 0; i < RequestLimits.MIN_REQUESTS_PER_USER; i++) {
      shared.admit("ben", false);
    }

    assertThatThrownBy(() -> shared.admit("ben", false)).hasMessageContaining("too many");
    shared.admit("admin", false).close();
  }
}
