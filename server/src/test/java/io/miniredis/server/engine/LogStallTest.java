package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.HeapLimits;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leases outlast a log that keeps workers from renewing them, but not a dead worker. */
class LogStallTest {
  private final LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(64 << 20));
  private final LocalEngine.Client worker = local.client();
  private final Log log = new Log();

  private enum Cause {
    BACKLOG,
    FSYNC,
    DISK_SPACE
  }

  private static final class Log implements ChangeLog.Follower {
    boolean isOverloaded;
    long repliesWaitAt = -1;

    @Override
    public void append(byte[] changes, int offset, int length) {}

    @Override
    public void missed() {
      throw new AssertionError("a change was lost");
    }

    @Override
    public boolean isOverloaded() {
      return isOverloaded;
    }

    @Override
    public long repliesWaitAt() {
      return repliesWaitAt;
    }
  }

  @BeforeEach
  void leaseAJob() {
    local.engine.follow(log);
    worker.send("Q.PUT jobs mail");
    worker.send("Q.GET jobs LEASE 6000");
  }

  @AfterEach
  void close() {
    local.close();
  }

  private void stall(Cause cause, boolean isOn) {
    switch (cause) {
      case BACKLOG -> log.isOverloaded = isOn;
      case FSYNC -> log.repliesWaitAt = isOn ? 0 : -1;
      case DISK_SPACE -> {
        var grant =
            isOn ? new DiskQuota.Grant(0, 0, false, true) : DiskQuota.Grant.unlimited(false);
        local.engine.memory().disk().grant(grant, 0, 0);
      }
    }
  }

  private void pass(int millis) {
    for (int passed = 0; passed < millis; passed += 100) {
      local.advance(Duration.ofMillis(100));
      local.engine.serverCron().tick();
    }
  }

  private boolean isLeased() {
    return worker.send("Q.INFO jobs").contains(" leased :1 ");
  }

  @ParameterizedTest
  @EnumSource
  void aLeaseExpiresOnlyAfterTheStallAndAGracePeriod(Cause cause) {
    stall(cause, true);
    pass(10_000);
    stall(cause, false);
    pass(4900);
    assertThat(isLeased()).isTrue();
    pass(200);
    assertThat(isLeased()).isFalse();
  }

  @Test
  void aStallThatEndedLongBeforeChangesNoLease() {
    stall(Cause.FSYNC, true);
    pass(2000);
    stall(Cause.FSYNC, false);
    pass(4100);
    assertThat(isLeased()).isFalse();
  }

  @Test
  void onADiskThatStaysSlowOnlyARenewedLeaseLasts() {
    for (int renewal = 0; renewal < 10; renewal++) {
      assertThat(worker.send("Q.EXTEND jobs 1 1000")).isEqualTo(":1000");
      runSlowFsyncs(3);
      assertThat(isLeased()).isTrue();
    }
    runSlowFsyncs(3);
    assertThat(isLeased()).isFalse();
  }

  private void runSlowFsyncs(int count) {
    for (int fsync = 0; fsync < count; fsync++) {
      log.repliesWaitAt++;
      pass(3000);
    }
  }
}
