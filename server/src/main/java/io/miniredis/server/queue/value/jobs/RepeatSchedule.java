package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;

/**
 * The schedule of a repeating job.
 *
 * @param every the interval in milliseconds, or 0 if {@code cron} has the schedule
 * @param cron the text of a {@link CronExpression}; empty if there is an interval
 * @param runsMissed whether a job is put late for times that were missed
 * @param group the group of its jobs, one character per byte; empty for none
 * @param priority that of its jobs
 */
public record RepeatSchedule(
    long every, String cron, boolean runsMissed, String group, long priority) {
  public RepeatSchedule withRunsMissed(boolean runs) {
    return new RepeatSchedule(every, cron, runs, group, priority);
  }

  /** The {@link FeatureVersion} that a server needs to read this schedule. */
  public int featureVersion() {
    CronExpression expression = every == 0 ? CronExpression.parse(cron) : null;
    return expression != null && expression.hasExtendedSyntax()
        ? FeatureVersion.EXTENDED_CRON
        : FeatureVersion.FIRST;
  }

  public Slice groupName() {
    return Slice.of(group.getBytes(StandardCharsets.ISO_8859_1));
  }
}
