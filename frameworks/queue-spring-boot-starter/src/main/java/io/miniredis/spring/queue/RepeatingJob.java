package io.miniredis.spring.queue;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets the server put a job periodically into the queue of a {@link QueueListener} method. Each
 * time has one job, however many instances of the application run.
 *
 * <p>Exactly one of {@link #cron} and {@link #every} is needed. All texts may have placeholders.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(RepeatingJob.List.class)
public @interface RepeatingJob {
  /**
   * Six fields or a macro as for {@code @Scheduled}, or five fields as in crontab(5). The value
   * {@code -} turns the schedule off. Unlike with {@code @Scheduled}, a daily time runs once on the
   * days when the clocks change.
   */
  String cron() default "";

  /** The interval, such as {@code 10m}. */
  String every() default "";

  /**
   * The time zone of {@link #cron}. The default is UTC, not that of the JVM as for
   * {@code @Scheduled}.
   */
  String zone() default "UTC";

  /** The payload as the listener reads it: text for a {@code String}, else JSON. */
  String payload() default "";

  /** The name of the schedule; by default that of the method. */
  String name() default "";

  /**
   * Whether one job is put for the times that were missed while the server was down. If not, that
   * job is put only if the latest time is at most ten minutes ago.
   */
  boolean runMissed() default true;

  /** The job group of the jobs; none by default. */
  String group() default "";

  /** The priority of the jobs, for a listener with {@code order = "priority"}. The default is 0. */
  String priority() default "";

  /** Several schedules of one method. */
  @Documented
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  @interface List {
    /** The schedules, with different names. */
    RepeatingJob[] value();
  }
}
