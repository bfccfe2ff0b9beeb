package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatScheduleTest {
  /** RESTORE and imports ask a value for its version. */
  @ParameterizedTest
  @CsvSource({
    "*/59 */23 * * SUN-SAT, 1",
    "0 */60 */24 * * SAT-SUN, 1",
    "*/60 * * * *, 3",
    "0 */24 * * *, 3",
    "CRON_TZ=Asia/Tokyo 0 9 * * SAT-SUN, 3",
  })
  void aQueueHasTheFeatureVersionOfItsCronExpressions(String cron, int version) {
    QueueValue queue = new QueueValue(QueueOptions.DEFAULT);
    queue.repeats().put(Slice.of("a"), Slice.of("p"), QueueSamples.EVERY);
    queue.repeats().put(Slice.of("b"), Slice.of("p"), new RepeatSchedule(0, cron, true, "", 0));

    assertThat(queue.featureVersion()).isEqualTo(version);
  }
}
