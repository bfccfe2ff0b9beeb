package io.miniredis.server.engine.cron;

import static io.miniredis.testkit.ReplyText.delivery;
import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.LocalEngine.Client;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leases that end while the process is stopped. */
class DowntimeDetectorTest {
  private final LocalEngine server = new LocalEngine();
  private final DowntimeDetector detector =
      new DowntimeDetector(() -> 0, server.engine.monotonicMillis(), server.engine.downtime());
  private final Client worker = server.client();
  private final Client other = server.client();
  private String delivery = "";

  @BeforeEach
  void aWorkerHasAJobAndAnotherWaits() {
    worker.send("Q.CREATE q LEASE 1000");
    worker.send("Q.PUT q a");
    delivery = delivery(worker.send("Q.GET q"));
    other.send("Q.GET q");
  }

  /** The event loop was to run a second ago, and the clock has moved on. */
  private void stop(Duration time) {
    detector.expect(-TimeUnit.SECONDS.toNanos(1));
    server.clock.advance(time);
    detector.check();
  }

  @Test
  void anAcknowledgementInTheSocketWinsOverTheNextWorker() {
    stop(Duration.ofSeconds(3));
    server.advance(Duration.ZERO);
    assertThat(other.hasAnswer()).isFalse();
    assertThat(worker.send("Q.DONE q 1 DELIVERY " + delivery)).isEqualTo(":1");
  }

  @Test
  void aWorkerThatDoesNotReportLosesItsJobALeaseLater() {
    stop(Duration.ofSeconds(3));
    server.advance(Duration.ofMillis(999));
    assertThat(other.hasAnswer()).isFalse();
    server.advance(Duration.ofMillis(1));
    assertThat(jobs(String.valueOf(other.receive()))).isEqualTo("[[q 1 a :2]]");
  }

  @Test
  void anAdvanceByATestIsNoDowntimeThoughTheLoopIsLate() {
    detector.expect(-TimeUnit.SECONDS.toNanos(1));
    server.engine.monotonicMillis().beginAdvance(TimeUnit.SECONDS.toNanos(1));
    server.clock.advance(Duration.ofSeconds(1));
    detector.check();
    server.advance(Duration.ZERO);
    assertThat(other.hasAnswer()).isTrue();
  }

  @Test
  void aClockThatIsMovedEndsLeasesAtTheirTime() {
    detector.expect(TimeUnit.SECONDS.toNanos(1));
    server.clock.advance(Duration.ofSeconds(1));
    detector.check();
    server.advance(Duration.ZERO);
    assertThat(other.hasAnswer()).isTrue();
  }
}
