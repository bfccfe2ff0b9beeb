package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SyncBackoffTest {
  private final SyncBackoff backoff = new SyncBackoff();

  private int delayAfterFailure(int unused) {
    backoff.failed("a:1", 0);
    return backoff.delaySeconds("a:1", 0);
  }

  @Test
  void theDelayOfOneReplicaDoublesUpToALimitAndEndsWithASuccessOrAQuietMinute() {
    assertThat(IntStream.range(0, 8).map(this::delayAfterFailure).toArray())
        .containsExactly(0, 0, 1, 2, 4, 8, 16, 16);
    assertThat(backoff.delaySeconds("a:2", 0)).isZero();
    assertThat(backoff.delaySeconds("a:1", TimeUnit.SECONDS.toNanos(61))).isZero();

    backoff.succeeded("a:1");

    assertThat(backoff.delaySeconds("a:1", 0)).isZero();
  }
}
